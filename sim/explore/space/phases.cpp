#include "sim/explore/space/phases.hpp"

#include <algorithm>

#include "sim/explore/space/faults.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

/// Over a longer time, drift would move the clocks apart by more than any clock fault does.
constexpr duration drift_time_max = 1h;
/// In an outage of one node, no idle time is skipped until the node counts as lost.
constexpr duration outage_lost_after_max = 30s;
constexpr std::uint32_t usual_step_calls = 8;

void stop_drift_in_long_plans(plan& target) {
  auto longest = std::max({target.time.chaos, target.time.settle_max, target.time.linger});
  for (const auto& candidate : target.faults)
    if (const auto* outage = std::get_if<outage_fault>(&candidate.what)) longest = std::max(longest, outage->lasts);
  if (longest <= drift_time_max) return;
  for (auto& setting : target.clocks) setting.drift_ppm = 0;
  for (auto& candidate : target.faults)
    if (auto* jump = std::get_if<clock_fault>(&candidate.what)) jump->to.drift_ppm = 0;
}

void shorten_lost_after(plan& target) {
  for (const auto& candidate : target.faults) {
    const auto* outage = std::get_if<outage_fault>(&candidate.what);
    if (outage != nullptr && outage->target == outage_fault::one_node)
      target.where.lost_after = std::min(target.where.lost_after, outage_lost_after_max);
  }
}

/// After many failures, a saga's attempts are minutes apart. A step still needs several in the settle phase if its shard
/// admits only some of its calls, or if calls fail at a rate that is a condition of the plan and not a fault.
void allow_for_slow_retries(plan& target) {
  const auto is_unreliable = [](const service_response& response) {
    return response.fail_percent > 0 || response.lost_percent > 0;
  };
  if (target.bounds.in_flight_per_shard_max < usual_step_calls || target.network.loss_percent > 0 ||
      std::ranges::any_of(target.responses, is_unreliable))
    target.time.settle_max = std::max(target.time.settle_max, slow_retries_time);
}

}  // namespace

plan completed(plan target) {
  auto& chaos = target.time.chaos;
  // Without any fault, the invariant `undisturbed` forbids retries, which small limits can cause. This one sets the
  // first node's clock to what it is.
  if (target.faults.empty())
    target.faults.push_back({at_time({}), 0, clock_fault{target.clocks.empty() ? clock_setting{} : target.clocks[0]}});
  for (const auto& candidate : target.faults)
    if (candidate.when.at) chaos = std::max(chaos, *candidate.when.at + chaos_margin);
  for (const auto& client : target.clients) chaos = std::max(chaos, client.start + chaos_margin);
  allow_for_slow_retries(target);
  stop_drift_in_long_plans(target);
  shorten_lost_after(target);
  return target;
}

bool is_placeholder(const fault& candidate) {
  return candidate.when.at == duration{} && std::holds_alternative<clock_fault>(candidate.what);
}

}  // namespace bv::sim::space
