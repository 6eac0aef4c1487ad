#include "protocols/http/early_server.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/http/core/core_fixture.hpp"

namespace http_tests {

using namespace bv;
using namespace bv::http;
using namespace bv::http::test;

TEST_CASE("early server: it lives, says what it waits for, and then serves on the same connection") {
  auto started = early_server::start({"127.0.0.1:0", 1, {}}, [] {
    return error{error_kind::unavailable, "waits_for_seeds", "b is missing", {}, 1000};
  });
  REQUIRE(started);
  raw_client client((*started)->sockets().port(), 0);
  client.send(get("/healthz"));
  CHECK(client.answer().status == 200);
  for (const auto* const path : {"/readyz", "/api/cart"}) {
    client.send(get(path));
    const auto told = client.answer();
    CHECK(told.status == 503);
    CHECK(told.has("Retry-After: 1"));
    CHECK(told.body.find("waits_for_seeds") != std::string::npos);
  }
  echo_handler app;
  (*started)->open(app);
  client.send(get("/readyz"));
  CHECK(client.answer().body == "GET /readyz ");
  started->reset();
}

}  // namespace http_tests
