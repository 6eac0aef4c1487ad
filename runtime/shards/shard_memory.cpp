// The part of the shard that keeps its entities within its share of the node's memory budget.
//
//   loaded, or changed → update_size → over the share? → passivate → start the loads that wait
//
// Passivation is safe at any time for an entity without uncommitted records, running work or an open question to a
// remote handler: the store has all that it needs. The others must stay. While they alone exceed the share, the shard
// loads one entity at a time, and only one per commit, so that a slow disk cannot fill the memory. Every request still
// makes progress: an entity executes the requests that wait for it before it can be passivated, and a shard that
// writes nothing does not wait for a commit.
#include <algorithm>
#include <utility>

#include "base/heap_size.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

/// Without its state and its companion.
std::size_t bookkeeping_size_bytes(const entity& who) {
  constexpr std::size_t place_in_shard_bytes = 96;  // an entry in each of the two containers of live_entities
  return allocation_size(sizeof who) + place_in_shard_bytes + heap_size(who.key.text()) + who.remembered.size_bytes();
}

}  // namespace

void shard::update_size(entity& who) {
  if (who.state->half_evolved) return;  // discarded, and no longer counted
  if (who.state_size.needs_measurement()) who.state_size.on_measured(who.type->size_bytes(*who.state));
  const auto state_bytes = who.state_size.size_bytes();
  live_.resize(who, bookkeeping_size_bytes(who) + state_bytes + (who.acting ? who.acting->size_bytes(state_bytes) : 0));
  auto& largest = around_.measured.entity_bytes_peak;
  largest.set(std::max(largest.value(), static_cast<std::int64_t>(who.size_bytes)));
  report_live_entities();
  if (live_.exceeds_share()) free_memory_soon();
}

void shard::report_live_entities() {
  around_.measured.entities_live.set(static_cast<std::int64_t>(live_.size()));
  around_.measured.entities_live_bytes.set(static_cast<std::int64_t>(live_.size_bytes()));
}

/// Not at once, because the callers still use their entities.
void shard::free_memory_soon() {
  if (std::exchange(freeing_posted_, true)) return;
  around_.host.post([this] {
    freeing_posted_ = false;
    passivate_idle(around_.time.now());
    start_loads();
  });
}

bool shard::may_start_load() const {
  if (live_.exceeds_share())
    return loads_.under_way == 0 && (pipeline_.idle() || pipeline_.committed_index() > loads_.last_started_at);
  return loads_.under_way == 0 || (loads_.under_way + 1) * loads_.expected_size_bytes <= live_.share_bytes() / 4;
}

void shard::start_loads() {
  while (!loads_.waiting.empty() && may_start_load()) {
    const auto who = std::move(loads_.waiting.front());
    loads_.waiting.pop_front();
    start_load(who);
  }
}

void shard::start_load(const entity_key& who) {
  ++loads_.under_way;
  loads_.last_started_at = pipeline_.committed_index();
  around_.host.recover(who, tenure_);
}

void shard::on_recovered(const entity_key& who, std::uint64_t tenure, result<recovered_entity> found) {
  if (tenure != tenure_) return;  // others may have changed it since
  --loads_.under_way;
  // It rises at once and falls slowly, because large and small entities may alternate.
  auto& expected = loads_.expected_size_bytes;
  expected -= expected / 8;
  if (found) expected = std::max<std::size_t>(expected, found->snapshot_size_bytes + found->bytes_since_snapshot);
  host_entity(who, std::move(found));
  start_loads();
}

/// A load may wait for a commit, which a stalled disk delays beyond any deadline.
void shard::time_out_waiting_loads(timestamp now) {
  const error late{error_kind::timeout, "deadline_passed",
                   "the entity was not loaded before the deadline; retrying with the same command id is safe"};
  const auto is_on_time = [now](const stashed& request) {
    if (const auto* command = std::get_if<admitted_command>(&request)) return command->request.deadline > now;
    const auto* view = std::get_if<admitted_view>(&request);
    return view == nullptr || view->request.deadline > now;
  };
  std::vector<std::pair<entity_key, stashed>> expired;
  for (auto& who : std::exchange(loads_.waiting, {})) {
    auto& requests = recovering_.at(who);
    for (auto& request : std::exchange(requests, {})) {
      if (is_on_time(request))
        requests.push_back(std::move(request));
      else
        expired.emplace_back(who, std::move(request));
    }
    if (requests.empty())
      recovering_.erase(who);
    else
      loads_.waiting.push_back(std::move(who));
  }
  for (auto& [who, request] : expired) refuse(who, request, late);
  if (!expired.empty()) stop_if_idle();
}

}  // namespace bv::runtime
