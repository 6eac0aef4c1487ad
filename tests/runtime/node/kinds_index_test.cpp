#include "runtime/node/kinds_index.hpp"

#include <doctest/doctest.h>

#include "runtime/random.hpp"

namespace bv::runtime {
namespace {

event_kinds kinds_of_ordinal(std::uint16_t ordinal) {
  const event_interest one[] = {{"thing", {ordinal}}};
  return event_kinds::of(one);
}

/// Batches of 1 to 700 events, of which about one in fifty has the rare kind.
std::vector<committed_batch> drawn_log(random_source& lots) {
  std::vector<committed_batch> log;
  for (std::uint64_t index = 1, last = 0; index <= 400; ++index) {
    const auto first = last + 1;
    last += 1 + lots.below(lots.below(4) == 0 ? 700 : 5);
    log.push_back({storage::log_index{index},
                   storage::event_offset{first},
                   storage::event_offset{last},
                   {},
                   kinds_of_ordinal(lots.below(50) == 0 ? 1 : 0)});
  }
  return log;
}

}  // namespace

TEST_CASE("kinds index: whatever it has learnt, in whatever order, it skips nothing that is wanted") {
  REQUIRE_FALSE(kinds_of_ordinal(0).may_share(kinds_of_ordinal(1)));
  std::uint64_t skipped = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    random_source lots(seed);
    const auto log = drawn_log(lots);
    kinds_index index(1 + lots.below(200));
    for (int reader = 0; reader < 6; ++reader)
      for (auto at = lots.below(log.size()), left = lots.below(log.size()); at < log.size() && left > 0; ++at, --left)
        index.learn(log[at]);
    bool sound = true;
    for (int look = 0; look < 50; ++look) {
      const storage::event_offset after{lots.below(log.back().last_offset.value)};
      const auto to = index.skip(after, kinds_of_ordinal(1));
      sound = sound && to.after >= after && to.after <= log.back().last_offset;
      skipped += to.after.value - after.value;
      for (const auto& batch : log) {
        const bool passed = to.after > after && batch.last_offset > after && batch.first_offset <= to.after;
        sound = sound && !(passed && batch.kinds.may_share(kinds_of_ordinal(1)));
        if (batch.index == to.next)
          sound = sound && batch.first_offset <= to.after.next() && to.after < batch.last_offset;
      }
    }
    CHECK(sound);
  }
  CHECK(skipped > 1'000'000);
}

TEST_CASE(
    "kinds index: of a log that it has seen whole it skips all of which nothing is wanted, however few its stretches") {
  random_source lots(1);
  const auto log = drawn_log(lots);
  for (const std::size_t stretches_max : {1, 3, 1000}) {
    kinds_index index(stretches_max);
    for (const auto& batch : log) index.learn(batch);
    CHECK(index.skip({}, kinds_of_ordinal(2)).after == log.back().last_offset);
    CHECK(index.skip({}, event_kinds::all()).after.value == 0);
  }
}

}  // namespace bv::runtime
