// covers: protocols/http/static_endpoint.cpp
#include "protocols/http/server.hpp"

#include "tests/protocols/rest/coupon_fixture.hpp"

namespace http_tests {

using namespace bv;
using namespace bv::http;
using namespace bv::rest::test;

TEST_CASE("server: health, readiness and metrics") {
  std::atomic<bool> recovering{true};
  coupon_server s({}, [&]() -> result<void> {
    // A probe gets 503 whatever the kind is.
    if (recovering) return failure(error_kind::forbidden, "recovering", "the node is reading its journal");
    return {};
  });
  CHECK(s.ask("GET", "/healthz").body == R"({"status":"ok"})");
  auto answer = s.ask("GET", "/readyz");
  CHECK(answer.status == 503);
  CHECK(holds(answer, R"("code":"recovering")"));
  recovering = false;
  CHECK(s.ask("GET", "/readyz").body == R"({"status":"ready"})");
  s.http->announce_stop();
  CHECK(s.ask("GET", "/readyz").status == 503);
  answer = s.ask("GET", "/metrics", "Accept: text/plain\r\n");
  CHECK(answer.field("Content-Type") == "text/plain; version=0.0.4; charset=utf-8");
  CHECK(holds(answer, "up 1\n"));
}

TEST_CASE("server: /metrics is OpenMetrics only for a client that prefers it by name") {
  coupon_server server;
  const auto is_openmetrics = [&](const std::string& accept) {
    const auto response = server.ask("GET", "/metrics", accept.empty() ? "" : "Accept: " + accept + "\r\n");
    const bool has_end = holds(response, "# EOF\n");
    CHECK(response.field("Content-Type") == (has_end ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                                                     : "text/plain; version=0.0.4; charset=utf-8"));
    return has_end;
  };
  CHECK(is_openmetrics("application/openmetrics-text"));
  CHECK(is_openmetrics("application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2"));
  CHECK_FALSE(is_openmetrics(""));
  CHECK_FALSE(is_openmetrics("*/*"));
  CHECK_FALSE(is_openmetrics("application/json"));
  CHECK_FALSE(is_openmetrics("application/openmetrics-text;q=0"));
  CHECK_FALSE(is_openmetrics("application/openmetrics-text;q=0.3, text/plain"));
}

TEST_CASE("server: stops twice, and with answers still to come") {
  coupon_server s;
  auto client = s.connect();
  client.send(coupon_server::text("POST", "/api/coupons", "", R"({"percent":10})"));
  CHECK(client.answer().status == 201);
  s.stop();
  s.stop();
  CHECK(client.closed());
}

}  // namespace http_tests
