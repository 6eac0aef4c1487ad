#include "tools/chaos/policy_run.hpp"

#include <algorithm>
#include <utility>

#include "tools/chaos/traffic/asker.hpp"

namespace bv::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

/// Shorter than an election timeout, so that the policy sees elections.
constexpr milliseconds observation_interval{100};
/// The policy is asked when the state changes, and this often while it does not.
constexpr milliseconds decision_interval{500};
/// Enough for a connection and a response from a node whose packets are delayed.
constexpr milliseconds observation_timeout{1000};
/// Before each round, for the clients to progress.
constexpr milliseconds round_quiet_time{1000};

milliseconds elapsed_since(steady_clock::time_point start) {
  return std::chrono::duration_cast<milliseconds>(steady_clock::now() - start);
}

}  // namespace

policy_run::policy_run(const sim::policy& table, const schedule_options& options, const stop_limits& limits,
                       policy_lab lab)
    : limits_(limits), shards_(options.shards), lab_(std::move(lab)), chooser_(table, options), condition_(limits) {}

std::optional<policy_violation> policy_run::run_round(milliseconds ready_within) {
  round_.clear();
  decided_state_.clear();
  lab_.signals.wait(round_quiet_time);
  const auto injected = inject_faults(ready_within);
  auto recovered = heal(time_point::max());
  if (injected && recovered)
    recovered = lab_.injector.wait_until_well(round_.empty() ? ready_within : ready_within - elapsed_since(healed_at_));
  if (!injected || !recovered) {
    stopped_by_ = stop_reason::failure;
    return injected ? policy_violation{"recovers", recovered.error().message}
                    : policy_violation{"runs", injected.error().message};
  }
  for (auto& fault : round_) fault.well = wall_now();
  if (stopped_by_ != stop_reason::outage) return std::nullopt;
  return policy_violation{
      "available", "no client got a response for " + std::to_string(limits_.outage.count()) + " ms (--max-outage-ms)"};
}

result<void> policy_run::inject_faults(milliseconds ready_within) {
  while (!must_stop()) {
    BV_TRY(heal(steady_clock::now()));
    BV_TRY(observe());
    if (!round_.empty() && active_.empty() &&
        (std::ranges::all_of(nodes_, &node_observation::ready) || elapsed_since(healed_at_) >= ready_within))
      break;
    if (round_.size() < round_faults_max && healed_faults_ + active_.size() < limits_.faults) BV_TRY(decide());
    lab_.signals.wait(observation_interval);
  }
  return {};
}

bool policy_run::must_stop() {
  stopped_by_ = lab_.signals.came() ? stop_reason::interrupted
                                    : condition_.check(elapsed_since(began_), healed_faults_, lab_.responses());
  return stopped_by_ != stop_reason::none;
}

result<void> policy_run::observe() {
  nodes_.resize(lab_.nodes.size());
  for (auto& node : nodes_) node.fault.reset();
  for (const auto& active : active_) {
    const auto& planned = round_[active.index].planned;
    nodes_[planned.node].fault = planned.kind;
  }
  for (std::size_t index = 0; index < nodes_.size(); ++index) {
    auto& process = lab_.nodes[index];
    auto& node = nodes_[index];
    node.name = process.name();
    node.ready = false;
    if (node.fault != fault_kind::pause) node.view.shards.clear();
    if (node.fault == fault_kind::kill) continue;
    BV_TRY(process.still_runs());
    if (node.fault == fault_kind::pause) continue;
    const auto readiness = http_client::get(process.address(), "/readyz", {.within = observation_timeout});
    if (!readiness) continue;
    node.ready = readiness->status == 200;
    // A node that is starting has no status yet.
    if (auto view = process.look_at_cluster(observation_timeout)) node.view = *std::move(view);
  }
  return {};
}

result<void> policy_run::decide() {
  const auto state = sim::abstract_state(cluster_state_of(nodes_, shards_));
  if (state == decided_state_ && elapsed_since(decided_at_) < decision_interval) return {};
  decided_state_ = state;
  decided_at_ = steady_clock::now();
  const auto chosen = chooser_.choose(nodes_);
  if (!chosen) return {};
  BV_ASSIGN(auto fault, lab_.injector.strike_node(chosen->planned, shards_led_by(nodes_, chosen->planned.node)));
  fault.state = state;
  fault.action = chosen->action;
  // A full disk is healed last: its node is then stopped in order, for which it may need the other nodes.
  const auto position = chosen->planned.kind == fault_kind::disk_full ? active_.end() : active_.begin();
  active_.insert(position, active_fault{round_.size(), steady_clock::now() + chosen->planned.lasts});
  round_.push_back(std::move(fault));
  return {};
}

result<void> policy_run::heal(time_point until) {
  result<void> outcome;
  for (auto active = active_.begin(); active != active_.end();) {
    auto& fault = round_[active->index];
    if (active->ends > until || (fault.planned.kind == fault_kind::disk_full && active_.size() > 1)) {
      ++active;
      continue;
    }
    if (const auto undone = lab_.injector.undo(fault); !undone && outcome) outcome = undone;
    healed_at_ = steady_clock::now();
    ++healed_faults_;
    active = active_.erase(active);
  }
  return outcome;
}

}  // namespace bv::chaos
