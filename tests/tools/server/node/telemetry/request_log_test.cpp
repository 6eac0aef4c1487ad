#include "tools/server/node/telemetry/request_log.hpp"

#include <algorithm>

#include "tests/tools/server/node/kept_log.hpp"

namespace node_tests {

using namespace bv::tools;
using namespace std::chrono_literals;

namespace {

request_log::clock::time_point now_in_test{1h};
request_log::clock::time_point test_clock() { return now_in_test; }

constexpr bv::edge::answered_request timed_out{"POST", "/api/cart/items", 504, "deadline_passed",
                                               "c-17", 10'012'340us,      true};
constexpr bv::edge::answered_request fine{"GET", "/api/cart", 200, "", "c-18", 400us, false};

std::size_t lines_in(const std::string& text) { return static_cast<std::size_t>(std::ranges::count(text, '\n')); }

}  // namespace

TEST_CASE("request log: a request that failed is found by its correlation id, others are not written") {
  kept_log kept;
  request_log requests(kept.log(), "http", test_clock);
  requests.answered(fine);
  requests.answered(timed_out);
  CHECK(kept.text() ==
        "warning http: request failed method=POST path=/api/cart/items status=504 code=deadline_passed took_ms=10012.3 "
        "correlation_id=c-17\n");
}

TEST_CASE("request log: at level debug every request is written") {
  kept_log kept(log_level::debug);
  request_log requests(kept.log(), "http", test_clock);
  requests.answered(fine);
  for (unsigned i = 0; i < 2 * request_log::lines_per_second_max; ++i) requests.answered(timed_out);
  const auto text = kept.text();
  CHECK(text.starts_with("debug http: request method=GET path=/api/cart status=200 took_ms=0.4 correlation_id=c-18\n"));
  CHECK(lines_in(text) == 1 + 2 * request_log::lines_per_second_max);
}

TEST_CASE("request log: an outage writes so many lines a second, and tells how many it left out") {
  kept_log kept;
  request_log requests(kept.log(), "http", test_clock);
  for (unsigned i = 0; i < request_log::lines_per_second_max + 7; ++i) requests.answered(timed_out);
  now_in_test += 1s;
  requests.answered(timed_out);
  const auto text = kept.text();
  CHECK(lines_in(text) == request_log::lines_per_second_max + 2);
  CHECK(text.find("warning http: more requests failed than were logged left_out=7\n") != text.npos);
}

TEST_CASE("request log: that no descriptor is left is told once a minute") {
  kept_log kept;
  request_log requests(kept.log(), "http", test_clock);
  for (int i = 0; i < 5; ++i) requests.out_of_descriptors();
  now_in_test += 59s;
  requests.out_of_descriptors();
  now_in_test += 1s;
  requests.out_of_descriptors();
  CHECK(lines_in(kept.text()) == 2);
}

TEST_CASE("request log: a long path is cut between two characters") {
  kept_log kept(log_level::debug);
  const std::string start(1023, 'x'), path = start + "é" + std::string(1'000'000, 'y');
  request_log(kept.log(), "caf", test_clock).answered({.method = "read", .path = path});
  CHECK(kept.text() == "debug caf: request method=read path=" + start + "... took_ms=0.0\n");
}

TEST_CASE("request log: a line has the request's trace ID") {
  kept_log kept;
  auto request = timed_out;
  request.trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  request_log(kept.log(), "http", test_clock).answered(request);
  CHECK(kept.text().ends_with(" trace_id=4bf92f3577b34da6a3ce929d0e0e4736 correlation_id=c-17\n"));
}

}  // namespace node_tests
