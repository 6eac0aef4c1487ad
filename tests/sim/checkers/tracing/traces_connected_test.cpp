#include <doctest/doctest.h>

#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {

TEST_CASE("traces_connected: a parent may be missing only after an interruption, or while its saga runs") {
  history past;
  auto& traces = past.seen.traces;
  traces.collected_at = ms(1'000);
  traces.spans = {{"t", 1, 0, "request", ms(10)},
                  {"t", 3, 2, "step a", ms(11), "run", 0, true},
                  {"t", 4, 2, "step b", ms(12), "run", 0, true}};
  const auto problems = [&] { return past.judge_by("traces_connected"); };
  REQUIRE(says(problems(), "the parent 0000000000000002 of 'step a' is missing"));

  SUBCASE("the parent is reported") {
    traces.spans.push_back({"t", 2, 1, "saga", ms(11), "run"});
    CHECK(problems().empty());
  }
  SUBCASE("the saga still runs") {
    past.log<run::contract>("run", {run::started{}});
    CHECK(problems().empty());
  }
  SUBCASE("the interruption was before the request") {
    traces.last_interruption = ms(9);
    CHECK(says(problems(), "is missing"));
  }
  SUBCASE("the interruption was after the request") {
    traces.last_interruption = ms(11);
    CHECK(problems().empty());
    traces.spans.back().parent_id = 9;
    CHECK(says(problems(), "'step a' and 'step b' of saga/run have different parents"));
  }
}

}  // namespace bv::sim::testing
