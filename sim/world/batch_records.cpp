#include "sim/world/batch_records.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "runtime/entities/remembered.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shards/rule_revisions.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/batch.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/digest/same_batch.hpp"
#include "storage/expiry.hpp"

namespace bv::sim {
namespace {

bool refused_for_now(const storage::record_view& record) {
  if (record.event_count > 0 || record.command_id == hash128_value{}) return false;
  const auto said = runtime::decode_reply(record.reply);
  return !said && runtime::passes(said.error());
}

}  // namespace

const schema::aggregate_contract* find_contract(std::span<const schema::aggregate_contract* const> contracts,
                                                std::string_view type) {
  const auto found = std::ranges::find_if(contracts, [&](const auto* one) { return one->name() == type; });
  return found == contracts.end() ? nullptr : *found;
}

result<std::vector<observed_record>> batch_records(std::span<const schema::aggregate_contract* const> contracts,
                                                   const batch_place& where, bytes_view data) {
  BV_ASSIGN(auto batch, storage::batch_reader::open(data));
  std::vector<observed_record> all;
  auto offset = batch.first_offset();
  storage::record_view record;
  std::vector<storage::event_view> events;
  while (true) {
    BV_ASSIGN(const bool more, batch.next(record, events));
    if (!more) return all;
    if (record.dropped) {
      offset = storage::event_offset{offset.value + record.event_count};
      continue;
    }
    BV_ASSIGN(auto entity, entity_key::parse(record.entity));
    if (entity == runtime::rule_revisions::key() || entity == storage::horizon_key()) continue;
    const auto* const contract = find_contract(contracts, entity.type());
    if (!contract)
      return failure(error_kind::internal, "journal_corrupt", "a record of an unknown type", entity.text());
    observed_record seen{.node = where.node,
                         .shard = where.shard,
                         .index = where.index,
                         .first_offset = offset,
                         .entity = std::move(entity),
                         .version = record.version,
                         .decided_at = record.at,
                         .committed_at = where.committed_at,
                         .wake_before = record.wake_before,
                         .wake_after = record.wake_after,
                         .command_id = record.command_id,
                         .principal = std::string(record.principal),
                         .refused_for_now = refused_for_now(record),
                         .events = {},
                         .stamp = batch.written_at(),
                         .epoch = storage::epoch_of(batch.term()),
                         .trace = std::string(record.trace),
                         .correlation = std::string(record.correlation)};
    for (const auto& event : events) {
      const auto* const type = contract->find_event(event.ordinal);
      if (!type)
        return failure(error_kind::internal, "journal_corrupt", "an event of an unknown type", seen.entity.text());
      seen.events.push_back({event.ordinal, type->name, bytes(event.payload)});
      offset = offset.next();
    }
    all.push_back(std::move(seen));
  }
}

namespace {

/// All that the records and their events say, each with its place before it.
std::optional<std::vector<std::string>> texts_of(bytes_view data) {
  auto batch = storage::batch_reader::open(data);
  if (!batch) return std::nullopt;
  std::vector<std::string> all{std::to_string(batch->term().value) + " " + std::to_string(batch->written_at().ns) +
                               " " + std::to_string(batch->event_count())};
  auto offset = batch->first_offset().value;
  storage::record_view record;
  std::vector<storage::event_view> events;
  while (const auto more = batch->next(record, events)) {
    if (!*more) return all;
    auto event_offset = offset;
    offset += record.event_count;
    if (record.dropped) continue;
    std::string text = std::to_string(offset);  // its end, which stays when it loses leading events
    for (const auto part :
         {record.entity, record.reply, record.principal, record.trace, record.correlation, record.state})
      text.append("|").append(part);
    for (const auto number :
         {record.version, record.previous.value, static_cast<std::uint64_t>(record.at.ns),
          static_cast<std::uint64_t>(record.wake_before.ns), static_cast<std::uint64_t>(record.wake_after.ns),
          record.command_id.high, record.command_id.low, record.body_hash})
      text.append("|").append(std::to_string(number));
    all.push_back(std::move(text));
    for (const auto& event : events)
      all.push_back(std::to_string(event_offset++)
                        .append(":")
                        .append(std::to_string(event.ordinal))
                        .append(":")
                        .append(event.payload));
  }
  return std::nullopt;
}

}  // namespace

bool says_less(bytes_view less, bytes_view whole) {
  if (storage::is_range_record(less) || storage::is_range_record(whole))
    return storage::is_same_batch(less, whole).value_or(false);
  const auto left = texts_of(less), all = texts_of(whole);
  if (!left || !all || left->front() != all->front()) return false;
  auto at = all->begin();
  return std::ranges::all_of(*left, [&](const std::string& one) {
    at = std::find(at, all->end(), one);
    return at != all->end() && at++ != all->end();
  });
}

}  // namespace bv::sim
