// covers: protocols/http/packing/snappy.cpp
// covers: protocols/http/route_table.cpp
// covers: protocols/http/origin.cpp
// covers: protocols/http/packing/packed_body.cpp
// covers: protocols/http/reply.cpp
#include "protocols/http/front.hpp"

#include "protocols/http/packing/gzip.hpp"
#include "protocols/http/packing/snappy.hpp"
#include "tests/protocols/rest/coupon_fixture.hpp"

namespace http_tests {

using namespace bv;
using namespace bv::http;
using namespace bv::http::test;
using namespace bv::rest::test;

namespace {

struct named_endpoint final : endpoint {
  void serve(const call&) const override {}
};

settings with_origins(std::vector<std::string> allowed) {
  settings how;
  how.cors_origins = std::move(allowed);
  return how;
}

}  // namespace

TEST_CASE("routes: a literal segment wins over a parameter") {
  route_table routes;
  REQUIRE(routes.add(method::get, "/api/orders/{id}", std::make_unique<named_endpoint>()));
  REQUIRE(routes.add(method::get, "/api/orders/me", std::make_unique<named_endpoint>()));
  REQUIRE(routes.add(method::get, "/api/orders/{id}/lines/{sku}", std::make_unique<named_endpoint>()));
  std::vector<std::string_view> values;
  const auto* mine = routes.find({"api", "orders", "me"}, values);
  REQUIRE(mine);
  CHECK(values.empty());
  const auto* one = routes.find({"api", "orders", "o1"}, values);
  REQUIRE(one);
  CHECK(one != mine);
  CHECK(values == std::vector<std::string_view>{"o1"});
  REQUIRE(routes.find({"api", "orders", "me", "lines", "s"}, values));
  CHECK(values == std::vector<std::string_view>{"me", "s"});
  CHECK_FALSE(routes.find({"api", "orders"}, values));
  CHECK_FALSE(routes.find({"api", "orders", ""}, values));
  // A way that turns out wrong leaves nothing behind.
  REQUIRE(routes.add(method::get, "/lit/{a}/y", std::make_unique<named_endpoint>()));
  REQUIRE(routes.add(method::get, "/{p}/{q}/x", std::make_unique<named_endpoint>()));
  REQUIRE(routes.find({"lit", "5", "x"}, values));
  CHECK(values == std::vector<std::string_view>{"lit", "5"});
  const auto taken = routes.add(method::get, "/api/orders/{order}", std::make_unique<named_endpoint>());
  REQUIRE_FALSE(taken);
  CHECK(taken.error().code == "route_taken");
}

TEST_CASE("routes: a route has precedence over a default route, in either order") {
  route_table routes;
  auto own = std::make_unique<named_endpoint>();
  const endpoint* const expected = own.get();
  REQUIRE(routes.add_default(method::post, "/write", std::make_unique<named_endpoint>()));
  REQUIRE(routes.add(method::post, "/write", std::move(own)));
  REQUIRE(routes.add_default(method::post, "/write", std::make_unique<named_endpoint>()));
  std::vector<std::string_view> values;
  CHECK(routes.find({"write"}, values)->find(method::post) == expected);
  CHECK_FALSE(routes.add(method::post, "/write", std::make_unique<named_endpoint>()));
}

TEST_CASE("routes: /api/v1 is an alias of /api, except where a route has that path") {
  route_table routes;
  for (const auto* path : {"/api", "/api/orders/{id}", "/api/own", "/api/v1/own", "/docs"})
    REQUIRE(routes.add(method::get, path, std::make_unique<named_endpoint>()));
  std::vector<std::string_view> values;
  const auto pattern_of = [&](const std::vector<std::string_view>& segments) {
    const auto* found = routes.find(segments, values);
    return found ? found->pattern : "none";
  };
  CHECK(pattern_of({"api", "v1", "orders", "o1"}) == "/api/orders/{id}");
  CHECK(values == std::vector<std::string_view>{"o1"});
  CHECK(pattern_of({"api", "v1", ""}) == "/api");
  CHECK(pattern_of({"api", "v1", "own"}) == "/api/v1/own");
  CHECK(pattern_of({"api", "v2", "orders", "o1"}) == "none");
  CHECK(pattern_of({"api", "v1", "v1", "orders", "o1"}) == "none");
  CHECK(pattern_of({"api", "v1", "docs"}) == "none");
}

TEST_CASE("front: what is nowhere is a 404, what is otherwise is a 405 with Allow") {
  coupon_server s;
  const auto none = s.ask("GET", "/api/nothing");
  CHECK(none.status == 404);
  CHECK(holds(none, R"("code":"no_such_route")"));
  const auto wrong = s.ask("PATCH", "/api/coupons/c1");
  CHECK(wrong.status == 405);
  CHECK(wrong.field("Allow") == "GET, HEAD, DELETE, OPTIONS");
  CHECK(s.ask("BREW", "/api/coupons/c1").status == 501);
  CHECK(s.ask("POST", "/healthz").field("Allow") == "GET, HEAD, OPTIONS");
}

TEST_CASE("front: a slash at the end changes nothing, but for a DELETE") {
  coupon_server s;
  const auto id = s.issue();
  CHECK(s.ask("GET", "/api/coupons/" + id + "/").status == 200);
  CHECK(s.ask("GET", "/api/coupons/").status == 200);
  CHECK(s.ask("POST", "/api/coupons/", "", R"({"percent":10})").status == 201);
  CHECK(s.ask("GET", "/api/coupons//").status == 404);
  // A client that has lost the last id of a path must not delete what is above.
  const auto lost = s.ask("DELETE", "/api/coupons/" + id + "/");
  CHECK(lost.status == 404);
  CHECK(holds(lost, "an id may be missing"));
  CHECK(s.ask("GET", "/api/coupons/" + id).status == 200);
}

TEST_CASE("front: a packed body is unpacked, within the limit of a plain one") {
  settings how;
  how.bounds.body_size_bytes_max = 10'000;
  coupon_server s(how);
  const std::string packed = "Content-Encoding: gzip\r\n", body = R"({"percent":10,"text":"ten"})";
  CHECK(s.ask("POST", "/api/coupons", packed, gzip(body)).status == 201);
  CHECK(s.ask("POST", "/api/coupons?x=1", "Content-Encoding: identity\r\n", body).status == 201);
  CHECK(s.ask("POST", "/api/commands", packed + "Content-Type: application/x-ndjson\r\n",
              gzip(R"({"entity":"coupon/c1","command":"issue","body":{"percent":10}})"))
            .status == 200);
  CHECK(holds(s.ask("GET", "/api/coupons/c1"), R"("percent":10)"));
  CHECK(holds(s.ask("POST", "/api/coupons", packed, body), "malformed_gzip"));
  CHECK(s.ask("POST", "/api/coupons", packed, gzip(std::string(10'001, ' '))).status == 413);
  const std::string snappy = "Content-Encoding: snappy\r\n";
  CHECK(s.ask("POST", "/api/coupons", snappy, snappy_compress(body)).status == 201);
  CHECK(holds(s.ask("POST", "/api/coupons", snappy, body), "malformed_snappy"));
  CHECK(s.ask("POST", "/api/coupons", snappy, snappy_compress(std::string(10'001, ' '))).status == 413);
  const auto other = s.ask("POST", "/api/coupons", "Content-Encoding: br\r\n", body);
  CHECK(other.status == 415);
  CHECK(other.field("Accept-Encoding") == "gzip");
}

TEST_CASE("front: HEAD is GET without the body") {
  coupon_server s;
  const auto path = "/api/coupons/" + s.issue();
  auto client = s.connect();
  client.send(coupon_server::text("HEAD", path));
  const auto head = client.answer(true);
  CHECK(head.status == 200);
  CHECK(head.field("ETag") == "\"1\"");
  const auto get = client.ask(coupon_server::text("GET", path));
  CHECK(head.field("Content-Length") == std::to_string(get.body.size()));
}

TEST_CASE("front: OPTIONS tells what may be done") {
  coupon_server s;
  const auto answer = s.ask("OPTIONS", "/api/coupons");
  CHECK(answer.status == 204);
  CHECK(answer.field("Allow") == "GET, HEAD, POST, OPTIONS");
  CHECK(s.ask("OPTIONS", "*").field("Allow").find("PATCH") != std::string::npos);
  CHECK(s.ask("OPTIONS", "/api/nothing").status == 404);
}

TEST_CASE("front: only allowed origins get CORS fields") {
  coupon_server s(with_origins({"https://shop.example"}));
  const std::string preflight = "Access-Control-Request-Method: POST\r\n";
  auto answer = s.ask("OPTIONS", "/api/coupons", "Origin: https://shop.example\r\n" + preflight);
  CHECK(answer.field("Access-Control-Allow-Origin") == "https://shop.example");
  CHECK(answer.field("Access-Control-Allow-Methods").find("POST") != std::string::npos);
  CHECK(answer.field("Access-Control-Allow-Headers").find("Idempotency-Key") != std::string::npos);
  CHECK(answer.field("Access-Control-Allow-Headers").find("X-Requested-With") != std::string::npos);
  answer = s.ask("OPTIONS", "/api/coupons",
                 "Origin: https://shop.example\r\nAccess-Control-Request-Headers: baggage\r\n" + preflight);
  CHECK(answer.field("Access-Control-Allow-Headers").ends_with(", baggage"));
  answer = s.ask("OPTIONS", "/api/coupons", "Origin: https://evil.example\r\n" + preflight);
  CHECK(answer.field("Access-Control-Allow-Origin").empty());
  CHECK(answer.field("Access-Control-Allow-Methods").empty());
  answer = s.ask("GET", "/api/coupons", "Origin: https://shop.example\r\n");
  CHECK(answer.field("Access-Control-Allow-Origin") == "https://shop.example");
  CHECK(answer.field("Access-Control-Expose-Headers").find("ETag") != std::string::npos);
  CHECK(answer.field("Vary").find("Origin") != std::string::npos);
  coupon_server typed(with_origins({"https://Shop.example:443", "http://localhost:080", "http://Localhost:5173"}));
  for (const std::string page : {"https://shop.example", "http://localhost", "http://localhost:5173"})
    CHECK(typed.ask("GET", "/api/coupons", "Origin: " + page + "\r\n").field("Access-Control-Allow-Origin") == page);
  CHECK(
      typed.ask("GET", "/api/coupons", "Origin: http://shop.example\r\n").field("Access-Control-Allow-Origin").empty());
  coupon_server open(with_origins({"*"}));
  CHECK(open.ask("GET", "/api/coupons", "Origin: https://any.example\r\n").field("Access-Control-Allow-Origin") == "*");
  coupon_server closed;
  CHECK(closed.ask("GET", "/api/coupons", "Origin: null\r\n").field("Access-Control-Allow-Origin").empty());
}

TEST_CASE("front: who does not take JSON gets a 406") {
  coupon_server s;
  CHECK(s.ask("GET", "/api/coupons", "Accept: text/html\r\n").status == 406);
  CHECK(s.ask("GET", "/api/coupons", "Accept: text/html, */*;q=0.1\r\n").status == 200);
  CHECK(s.ask("GET", "/api/coupons", "Accept: application/*\r\n").status == 200);
  CHECK(s.ask("GET", "/api/events/stream", "Accept: application/json\r\n").status == 406);
}

}  // namespace http_tests
