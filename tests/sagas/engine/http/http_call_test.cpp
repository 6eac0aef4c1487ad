// covers: sagas/engine/http/request.cpp, sagas/engine/http/response.cpp
#include "sagas/engine/http/http_call.hpp"

#include <doctest/doctest.h>

#include "runtime/random.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/http/service_limits.hpp"
#include "tests/sagas/engine/saga_world.hpp"

namespace bv::sagas::testing {
namespace {

bool is_valid_path(const std::string& path) { return check_request({.method = "GET", .path = path}).has_value(); }

result<bytes> classified(http_response response, bool earlier_outcome_unknown = false) {
  return classify_response("locks", {.method = "POST", .path = "/unlock?token=x"}, std::move(response),
                           earlier_outcome_unknown);
}

TEST_CASE("http: segments and query parameters are escaped") {
  CHECK(http_path({"locks", "a/b c", "ü"}, {{"q", "1&2=3"}, {"r", ""}}) == "/locks/a%2Fb%20c/%C3%BC?q=1%262%3D3&r=");
  CHECK(http_path({}) == "/");
  CHECK(with_query("/a?b=1", {{"c", "#"}}) == "/a?b=1&c=%23");
}

TEST_CASE("http: faults and notes do not show a callback's secret") {
  const auto url = "/api/bv/callbacks/default/w-1/" + std::string(callback_secret_size, 'f');
  for (const std::size_t before : {0U, 160U})
    CHECK(classified({.status = 500, .body = std::string(before, ' ') + url}).error().message.find("fff") ==
          std::string::npos);
  std::string logged;
  make_engine({{}, {}, [&](const runtime::note& note) { logged = note.message; }})->notes({.message = url});
  CHECK(logged.ends_with("/w-1/" + std::string(callback_secret_size, '0')));
}

TEST_CASE("http: a path cannot leave the base URL") {
  for (const auto* path : {"", "a", "//other.example/a", "/..", "/a/../b", "/%2e%2E/b", "/a/..%2Fb", "/..;x/b",
                           "/a%5C..%5Cb", "/a\\b", "/a b", "/a#b", "/a\r\nX: 1", "/%", "/%zz", "/ü"})
    CHECK_MESSAGE(!is_valid_path(path), path);
  for (const auto* path : {"/", "/a/", "/a.b/...", "/a?next=../x//y", "/a%2Fb"})
    CHECK_MESSAGE(is_valid_path(path), path);
  for (const auto* segment : {"", ".", "..", "../x"}) CHECK_FALSE(is_valid_path(http_path({"users", segment})));
}

TEST_CASE("http: any text is one segment of a built path, or the path is rejected") {
  constexpr std::string_view letters{"a./\\%2eF?#;& \r\n\0\xff", 17};
  runtime::random_source random(41);
  int accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string segment;
    for (auto size = random.below(6); size > 0; --size) segment += letters[random.below(letters.size())];
    const auto path = http_path({"users", segment});
    if (!is_valid_path(path)) continue;
    ++accepted;
    REQUIRE(path.size() > 7);
    REQUIRE(path.find_first_of("/\\?#; \r\n", 7) == std::string::npos);
    REQUIRE((segment != "." && segment != ".."));
  }
  CHECK(accepted > 3000);
}

TEST_CASE("http: a request cannot add lines, set connection headers or exceed its limits") {
  const auto accepts = [](std::vector<http_header> headers, bytes body = {}, const char* method = "POST") {
    return check_request({method, "/", std::move(headers), std::move(body)}).has_value();
  };
  CHECK(accepts({{"X-Order", "o 1"}}, bytes(std::size_t{1} << 20, 'x')));
  for (const auto& header : std::vector<http_header>{{"X", "1\r\nY: 2"},
                                                     {"X: 1", ""},
                                                     {"", ""},
                                                     {"HOST", "other"},
                                                     {"Content-Length", "0"},
                                                     {"X", std::string(http_headers_size_bytes_max, 'x')}})
    CHECK_FALSE(accepts({header}));
  CHECK_FALSE(accepts({}, "x", "GET"));
  CHECK_FALSE(accepts({}, {}, "CONNECT"));
}

TEST_CASE("http: the idempotency key is a fixed UUID for each tenant and call") {
  CHECK(http_idempotency_key("default", "rental-r1#0.0a") == "ac8a88c2-7d83-4dfd-8eec-4f23a98c73e0");
  CHECK(http_idempotency_key("acme", "rental-r1#0.0a") != http_idempotency_key("default", "rental-r1#0.0a"));
}

TEST_CASE("http: a status is a success, a rejection with its response, or retried") {
  for (const std::uint16_t status : {200, 201, 204})
    CHECK_FALSE(rejection_of("locks", classified({.status = status}).value()));
  for (const std::uint16_t status : {400, 402, 404, 409, 422})
    CHECK(rejection_of("locks", classified({.status = status}).value()).value().code ==
          "http_" + std::to_string(status));
  for (const std::uint16_t status : {301, 307, 401, 403, 407, 408, 425, 429, 500, 502, 503, 504}) {
    const auto outcome = classified({status, {{"Retry-After", "7"}}, "key sk_1 is wrong"});
    REQUIRE_FALSE(outcome.has_value());
    CHECK_FALSE(runtime::is_refusal(outcome.error().kind));
    CHECK(outcome.error().retry_after_ms == 7000);
    CHECK((outcome.error().message.find("sk_1") == std::string::npos) == needs_operator(status));
    CHECK(outcome.error().message.find("token") == std::string::npos);
  }
}

TEST_CASE("http: a 409 is not final while an earlier attempt may be in progress") {
  CHECK(classified({.status = 409}, true).error().kind == error_kind::timeout);
  CHECK_FALSE(classified({409, {{"Retry-After", "1"}}, {}}).has_value());
  CHECK(classified({409, {{"Idempotent-Replayed", "true"}}, {}}, true).has_value());
  CHECK(classified({.status = 422}, true).has_value());
}

TEST_CASE("http: a stored response is bounded, and a larger success is no rejection") {
  http_response response{
      200, {{"Set-Cookie", "a=1"}, {"X-Latin", "\xe9"}}, bytes(http_response_body_size_bytes_max, 'x')};
  response.headers.resize(100, {"X-Long", std::string(250, 'y')});
  const auto encoded = classified(response).value();
  CHECK(encoded.size() <= std::size_t{76} << 10);
  http_response stored;
  REQUIRE(decode(encoded, stored).has_value());
  CHECK(stored.headers.size() == http_headers_max);
  CHECK(stored.headers.front().name == "x-long");

  response.body += 'x';
  CHECK(classified(response).error().code == "http_response_too_large");
  CHECK_FALSE(runtime::is_refusal(classified(response).error().kind));
}

TEST_CASE("callback: a URL is found and redacted in plain text, JSON and forms") {
  const std::string secret = "0123456789abcdef0123456789abcdef";
  const auto run = entity_key::trusted("acme", "saga", "rental-r1");
  const auto url = callback_urls("https://bikes.example")(run, secret);
  CHECK(url == "https://bikes.example/api/bv/callbacks/acme/rental-r1/" + secret);
  for (const auto& text : {url, with_query("/a", {{"notify", url}, {"b", "c"}}),
                           R"({"u":"\/api\/bv\/callbacks\/acme\/rental-r1\/)" + secret + "\"}"}) {
    const auto target = find_callback(text);
    REQUIRE(target.has_value());
    CHECK(target->run == run);
    CHECK(target->secret == secret);
    CHECK(without_callback_secrets(text).find(secret) == std::string::npos);
  }
  CHECK_FALSE(find_callback(url.substr(0, url.size() - 1)).has_value());
}

TEST_CASE("downstream: calls wait for the rate limit without failing, also past their attempt timeout") {
  using namespace std::chrono_literals;
  saga_world world({});
  std::vector<timestamp> arrivals;
  world.participants = [&](const seen_call&) {
    arrivals.push_back(world.now());
    return reaction::ok();
  };
  world.add_service("locks",
                    http_service_limits{.timeout = 1s, .requests_per_second = 10, .max_concurrency = 4}.policy());
  int succeeded = 0;
  for (int i = 0; i < 100; ++i)
    world.service("locks").call({"", std::to_string(i), "", {}},
                                [&](const result<bytes>& response) { succeeded += response.has_value(); });
  world.run_until_quiet();
  CHECK(succeeded == 100);
  REQUIRE(arrivals.size() == 100);
  for (std::size_t i = 1; i < arrivals.size(); ++i) CHECK(arrivals[i] - arrivals[i - 1] == 100ms);
  CHECK(world.service("locks").breaker().opened_count() == 0);
}

TEST_CASE("bulkhead: a long queue whose calls all end at once does not grow the stack") {
  constexpr std::size_t queued = 200'000;
  bulkhead narrow({.at_once_max = 1, .waiting_max = queued});
  std::size_t ended = 0;
  narrow.enter([] {});
  for (std::size_t i = 0; i < queued; ++i)
    narrow.enter([&] {
      ++ended;
      narrow.leave();
    });
  narrow.leave();
  CHECK(ended == queued);
  CHECK(narrow.under_way() == 0);
}

}  // namespace
}  // namespace bv::sagas::testing
