#include <doctest/doctest.h>

#include "tests/sim/checkers/history.hpp"

namespace bv::sim::testing {
namespace {

std::vector<violation> judge_states(const history& h) { return h.judge_by("one_state_a_version"); }

/// Of a type that no checker knows.
void show_last(history& h, const std::string& entity, std::uint64_t version, bytes state) {
  h.seen.states.push_back({0, entity_key::trusted("default", "coupon", entity), version, std::move(state), ms(90)});
}

TEST_CASE("one state: a version looks the same to everybody, another version may differ") {
  history h;
  h.look("coupon/A", ms(1), ms(2), 3, "ten left");
  h.look("coupon/A", ms(3), ms(4), 3, "ten left").stale = true;
  h.look("coupon/A", ms(5), ms(6), 4, "nine left");
  h.look("coupon/B", ms(5), ms(6), 4, "no such");
  h.look("coupon/A", ms(5), ms(6), 4, "that of another shop").node = 1;
  show_last(h, "A", 4, "nine left");
  CHECK_MESSAGE(judge_states(h).empty(), text_of(judge_states(h)));
}

TEST_CASE("one state: who reads an entity back otherwise than it was is found") {
  history h;
  h.look("coupon/A", ms(1), ms(2), 3, "ten left");
  h.look("coupon/A", ms(3), ms(4), 3, "nine left");
  CHECK(says(judge_states(h),
             "n1 coupon/A has two states at version 3: that shown to ada at 1970-01-01T00:00:00.002Z, and that shown "
             "to ada at"));
  history last;
  last.look("coupon/A", ms(1), ms(2), 3, "ten left");
  show_last(last, "A", 3, "nine left");
  CHECK(says(judge_states(last), "after the final restart"));
}

}  // namespace
}  // namespace bv::sim::testing
