// What the checkers must forget after a rolled-back voter has lost batches, and the checks against true time.
#include <algorithm>
#include <iterator>
#include <map>

#include "sim/checkers/read_events.hpp"
#include "sim/observe/breach.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"
#include "sim/run/runner.hpp"

namespace bv::sim {

void runner::lose_batches(storage::shard_id shard, storage::log_index from) {
  outcome_.what_happened.add(now(), trace_kind::fault, "world",
                             "shard " + std::to_string(shard.value) + " has lost its committed batches from " +
                                 std::to_string(from.value) + " on, because a voter was rolled back");
  operator_.audit().restart_deadlines();
  const auto lost = [&](const observed_record& record) { return record.shard == shard && record.index >= from; };
  std::map<entity_key, timestamp> first_lost;
  for (const auto& record : records_) {
    if (!lost(record)) continue;
    ++outcome_.records_lost;
    first_lost.emplace(record.entity, record.committed_at);
    if (record.entity.type() == "saga") seen_.lost_records.push_back(record);
  }
  for (auto& request : seen_.history)
    if (const auto since = first_lost.find(request.entity); since != first_lost.end())
      if (request.returned == timestamp{} || request.returned >= since->second) request.rolled_back = true;
  allow_for_lost_sagas(records_, lost);
  discard_records(lost);
}

/// The checkers judge timers and idempotency keys by the times in the log, so these must be close to true time.
void runner::audit_true_time() {
  if (!has_fault<wrong_clock_fault>(what_)) return;
  const duration margin = runtime::default_clock_tolerance + ordinary_clock_skew(what_, now());
  // A node without peers must believe the clock that it boots with.
  const auto earliest = tolerates_one_failure(what_.where) ? world_begin_of(what_) - margin : timestamp{};
  const auto untimely = std::ranges::find_if(records_, [&](const observed_record& record) {
    return std::max(record.decided_at, record.stamp) > record.committed_at + margin || record.decided_at < earliest;
  });
  if (untimely != records_.end())
    breached(breach::timers_fire, place_of(*untimely) + " was decided at " + to_rfc3339(untimely->decided_at) +
                                      " and stamped " + to_rfc3339(untimely->stamp) + ", but the true time was " +
                                      to_rfc3339(untimely->committed_at));
  for (const auto& node : world_.nodes()) {
    if (!node->up() || !world_.belongs(*node)) continue;
    const auto dropped = std::ranges::find_if(records_, [&](const observed_record& record) {
      return record.node == what_.where.system_of(node->number()) && record.entity.type() == what_.ends.type &&
             now() - record.decided_at + margin < what_.ends.keep &&
             record.index <= node->dropped_through(what_.ends.type, record.shard);
    });
    if (dropped != records_.end())
      breached(breach::log_sound, place_of(*dropped) + ": retention on " + node->name() + " has dropped it too early");
  }
}

}  // namespace bv::sim
