// covers: protocols/http/core/request_note.cpp
// What a server tells whoever runs it, and how it gets by with few file descriptors.
#include "tests/protocols/edge/few_descriptors.hpp"
#include "tests/protocols/edge/kept_watch.hpp"
#include "tests/protocols/http/core/core_fixture.hpp"

namespace http_tests {

using namespace bv::http;
using namespace bv::http::test;
using bv::edge::test::few_descriptors;
using bv::edge::test::kept_watch;

namespace {

using lines = std::vector<std::string>;

}  // namespace

TEST_CASE("watch: every answer is told, with the path but not the query") {
  kept_watch watch;
  limits bounds;
  bounds.answer_timeout = milliseconds(50);
  fixture f(bounds, 1, &watch);
  CHECK(f.connect().ask(get("/a%20b?token=secret")).status == 200);
  CHECK(f.connect().ask(get("/wait")).status == 504);
  CHECK(f.connect().ask("NONSENSE\r\n\r\n").status == 400);
  CHECK(watch.lines() == lines{"GET /a%20b 200 ", "GET /wait 504 answer_timeout failed", "  400 malformed_request"});
}

TEST_CASE("watch: a client can ask about answers that the server makes itself") {
  limits bounds;
  bounds.answer_timeout = milliseconds(50);
  fixture f(bounds);
  const auto late = f.connect().ask(get("/wait", "X-Correlation-Id: c-17\r\n"));
  CHECK(late.field("X-Correlation-Id") == "c-17");
  CHECK(late.body.find("\"correlationId\":\"c-17\"") != late.body.npos);
  const auto dropped = f.connect().ask(get("/drop", "X-Correlation-Id: c-18\r\n"));
  CHECK(dropped.status == 500);
  CHECK(dropped.field("X-Correlation-Id") == "c-18");
  CHECK_FALSE(f.connect().ask(get("/drop", "X-Correlation-Id: a b\r\n")).has("X-Correlation-Id"));
}

TEST_CASE("watch: a request that never came whole is told when its time is up") {
  kept_watch watch;
  limits bounds;
  bounds.request_timeout = milliseconds(50);
  fixture f(bounds, 1, &watch);
  CHECK(f.connect().ask("GET /slow HTTP/1.1\r\n").status == 408);
  CHECK(watch.lines() == lines{"  408 request_timeout failed"});
}

TEST_CASE("watch: beyond the cap a probe is answered, anything else is told 503 at once") {
  kept_watch watch;
  limits bounds;
  bounds.connections_max = 1;
  bounds.refusal_timeout = milliseconds(60'000);
  fixture f(bounds, 1, &watch);
  auto first = f.connect();
  CHECK(first.ask(get("/1")).status == 200);
  auto probe = f.connect();
  const auto alive = probe.ask(get("/probe"));
  CHECK(alive.status == 200);
  CHECK(alive.field("Connection") == "close");
  CHECK(f.connect().ask(get("/2")).status == 503);
  CHECK(f.connect().ask("PUT /3 HTTP/1.1\r\nHost: h\r\nContent-Length: 100\r\n\r\n").status == 503);
  CHECK(watch.lines() == lines{"GET /1 200 ", "GET /probe 200 ", "GET /2 503 too_many_connections failed",
                               "  503 too_many_connections failed"});
}

TEST_CASE("watch: connections leave some of the process's descriptors to others") {
  kept_watch watch;
  limits bounds;
  bounds.descriptors_kept = 20;
  fixture f(bounds, 1, &watch);
  const few_descriptors few(30);  // a connection takes two of them here, one at each end
  std::vector<std::unique_ptr<raw_client>> clients;
  int status = 200;
  for (int i = 0; i < 10 && status == 200; ++i) {
    clients.push_back(std::make_unique<raw_client>(f.server->port()));
    status = clients.back()->ask(get("/x")).status;
  }
  CHECK(status == 503);
  CHECK(clients.size() == 6);
  CHECK(watch.wanting == 1);
  CHECK(clients.front()->ask(get("/x")).status == 200);
  CHECK(raw_client(f.server->port()).ask(get("/probe")).status == 200);
}

TEST_CASE("watch: without any descriptor left a client is told 503, and does not wait in silence") {
  kept_watch watch;
  fixture f({}, 1, &watch);
  {
    const few_descriptors few(1);
    CHECK(f.connect().ask(get("/x")).status == 503);
    CHECK(f.connect().ask(get("/probe")).status == 503);
  }
  CHECK(watch.wanting == 2);
  CHECK(f.server->counts().accept_failures == 2);
  CHECK(f.connect().ask(get("/x")).status == 200);
}

}  // namespace http_tests
