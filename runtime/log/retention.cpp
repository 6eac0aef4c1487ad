// Why records may go although the log is the database: ADR 0015. In short: what an entity is, and which
// commands it remembers, is written into the log once more, behind its old records, by the same way as every
// record. From then on nobody needs those, wherever the log goes: a new member that is sent it, a restored
// backup, a node that lost what it had derived. Nor does it matter which of them a copy of the log still has.
#include "runtime/log/retention.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/projection.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {

std::string states_cursor(std::string_view type) { return "retention/states/" + std::string(type); }
std::string dropped_cursor(std::string_view type) { return "retention/dropped/" + std::string(type); }

result<storage::event_offset> passed_by_followers(storage::journal& log, storage::shard_id shard,
                                                  std::span<const log_follower> followers, std::string_view type) {
  storage::event_offset passed{~std::uint64_t{0}};
  for (const auto& one : followers) {
    if (!wanted(one.wanted, type)) continue;
    BV_ASSIGN(const auto cursor, one.passed.empty() ? log.read_cursor(one.name, shard) : one.passed[shard.value]);
    passed = std::min(passed, cursor);
  }
  return passed;
}

result<log_follower> follower_of(const retention_hold& hold, event_log& log) {
  constexpr std::size_t searched_bytes_max = std::size_t{64} << 20;
  // Not resume_cursor(), which would ask other nodes about their shards.
  BV_ASSIGN(auto cursor, hold.after.empty() ? resume_cursor(log, {}) : parse_cursor(hold.after, log.shard_count()));
  for (storage::shard_id shard{0}; shard.value < log.shard_count(); shard = shard.next()) {
    auto& offset = cursor.offsets[shard.value];
    if (!log.holds(shard)) {
      offset = {};
      continue;
    }
    if (cursor.epoch != log.epoch()) {
      BV_ASSIGN(const auto end, log.end_of_epoch(shard, cursor.epoch));
      offset = std::min(offset, end);
    }
    BV_ASSIGN(const auto start, find_selected(log, shard, offset, hold.events, searched_bytes_max));
    offset = start.after;
  }
  return log_follower{{}, hold.events.interests, std::move(cursor.offsets)};
}

result<void> check_retention(std::span<const retention_rule> rules,
                             std::span<const std::shared_ptr<const aggregate_type>> types,
                             std::span<const std::shared_ptr<const projection>> projections, duration remember_for) {
  for (const auto& rule : rules) {
    if (rule.type == storage::expiring_type && rule.keep < remember_for)
      return failure(error_kind::invalid, "retention_impossible",
                     "finished saga runs must be kept for as long as idempotency keys are remembered (" +
                         std::to_string(remember_for / std::chrono::seconds{1}) +
                         "s), or a client's retry could start a run twice",
                     "[retention] keep");
    if (std::ranges::none_of(types, [&](const auto& one) { return one->contract().name() == rule.type; }))
      return failure(error_kind::invalid, "unknown_type", "there is no aggregate type '" + rule.type + "'",
                     "[retention] keep");
    const auto is_built_in = [&](const retention_rule& other) { return other.built_in && other.type == rule.type; };
    if (!rule.built_in && std::ranges::any_of(rules, is_built_in))
      return failure(error_kind::invalid, "retention_impossible",
                     "the retention of '" + rule.type + "' is set in the configuration table of its domain",
                     "[retention] keep");
    for (const auto& one : projections) {
      // A read model of all events predates the built-in types that expire, and skips their dropped events.
      const bool tolerated = one->tolerates_retention() || (rule.built_in && one->interests().empty());
      if (!tolerated && wanted(one->interests(), rule.type))
        return failure(error_kind::invalid, "retention_impossible",
                       "events of '" + rule.type + "' must be kept forever: the read model '" + one->name() +
                           "' is rebuilt from all of them whenever its definition changes",
                       "[retention] keep");
    }
  }
  return {};
}

}  // namespace bv::runtime
