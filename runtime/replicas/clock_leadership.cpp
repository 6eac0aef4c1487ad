// A node whose clock is skewed declines leadership. If no other voter can lead, it continues on node time.
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replicas/shard_member.hpp"
#include "runtime/time/clock_supervisor.hpp"

namespace bv::runtime {

void shard_member::check_clock() {
  constexpr std::uint64_t handover_interval_ms = 3'000;  // each attempt interrupts the shard
  const auto* const supervisor = place_.links.supervisor();
  if (supervisor == nullptr || stopping_) return;
  clock_trusted_ = supervisor->is_trusted();
  replica_.on_clock_trusted(clock_trusted_);
  const bool is_skewed = supervisor->is_skewed() && !mutated("skewed-node-leads");
  if (std::exchange(clock_skewed_, is_skewed) != is_skewed)
    for (const auto& [peer, told_at_ms] : told_able_at_ms_) tell_whether_able(peer, !is_skewed);
  if (!is_skewed || seats_.changing() || around_.host.now_ms() < clock_handover_at_ms_) return;
  const auto successor = replica_.heir();
  if (successor.value == 0) return;
  clock_handover_at_ms_ = around_.host.now_ms() + handover_interval_ms;
  expect_ticks();
  replica_.hand_over(successor);
}

}  // namespace bv::runtime
