#include "runtime/user_code.hpp"

#include <doctest/doctest.h>

#include <future>

#include "runtime/note_limiter.hpp"

using namespace bv;
using namespace std::chrono_literals;

TEST_CASE("user code: anything that is thrown becomes an error") {
  const auto outcome = runtime::run_user_code([] { return "step pay"; }, []() -> result<int> { throw 7; });
  CHECK(describe(outcome.error()) == "handler_failed: step pay threw an exception (not a std::exception)");
}

TEST_CASE("user code: another thread names a call that does not return") {
  runtime::hang_detector detector;
  runtime::hang_detector::instant now;
  const auto sample_after = [&](duration gap) {
    return std::async(std::launch::async, [&] { return detector.sample(now += gap); }).get();
  };
  const auto outer = [] { return "outer"; };
  const auto inner = [] { return "inner"; };
  for (int i = 0; i < 10; ++i) {
    const runtime::user_code_scope short_call(outer);
    CHECK(sample_after(1s).empty());
  }
  {
    const runtime::user_code_scope long_call(outer);
    CHECK(sample_after(1s).empty());
    CHECK_MESSAGE(sample_after(1h).empty(), "a suspended process is no hang");
    {
      const runtime::user_code_scope nested(inner);
      CHECK(sample_after(2s).empty());
    }
    CHECK(sample_after(1s) == std::vector<std::string>{"outer"});
  }
  CHECK(sample_after(1s).empty());
}

TEST_CASE("note limiter: repeated and excess notes are counted instead of written") {
  std::vector<std::string> lines;
  const runtime::note_handler log = [&](const runtime::note& entry) { lines.emplace_back(entry.message); };
  runtime::note_limiter limiter(log);
  for (int i = 0; i < 100; ++i) limiter.write({.message = "failed", .entity = std::to_string(i % 20)}, {});
  CHECK(lines.size() == 10);
  limiter.write({.message = "failed", .entity = "0"}, timestamp{} + 10s);
  CHECK(lines.back() == "failed (90 earlier lines suppressed)");
}
