#include "runtime/region/merge/backlog.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/schema/contract.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/merge/outbox_types.hpp"
#include "storage/journal.hpp"

namespace bv::runtime::region {
namespace {

import_record to_import_record(const storage::record_view& record, std::span<const storage::event_view> events) {
  import_record copy{.entity = std::string(record.entity),
                     .at = record.at,
                     .principal = std::string(record.principal),
                     .trace = std::string(record.trace),
                     .correlation = std::string(record.correlation)};
  copy.events.reserve(events.size());
  for (const auto& event : events) copy.events.push_back({event.ordinal, bytes(event.payload)});
  return copy;
}

/// Reads the outbox from its end, back to the last confirmation that the cut contains.
struct outbox_scan {
  timestamp cut;
  std::uint64_t confirmed = 0;
  std::map<std::uint64_t, import_record> by_last_offset = {};

  result<void> add(storage::batch_reader& batch) {
    storage::record_view record;
    std::vector<storage::event_view> events;
    for (auto next_offset = batch.first_offset().value;;) {
      BV_ASSIGN(const bool found, batch.next(record, events));
      if (!found) return {};
      next_offset += record.event_count;
      if (record.dropped || events.empty()) continue;
      if (record.entity == outbox_progress_key().text()) {
        BV_TRY(add_progress(events.back().payload));
      } else if (const auto seen = parse_outbox_correlation(record.correlation)) {
        auto& copy = by_last_offset[next_offset - 1] = to_import_record(record, events);
        copy.correlation = seen->correlation;
      }
    }
  }

  result<void> add_progress(bytes_view payload) {
    outbox::event event;
    BV_TRY(outbox::contract::decode(payload, event));
    const auto* const progress = std::get_if<outbox::confirmed>(&event);
    if (progress && progress->mirror_time <= cut) confirmed = std::max(confirmed, progress->through);
    return {};
  }
};

}  // namespace

result<std::vector<import_record>> read_backlog(durable_cell& backlog) {
  BV_ASSIGN(const auto stored, backlog.read());
  outbox::backlog content;
  if (stored) BV_TRY(decode(*stored, content));
  return std::move(content.records);
}

result<void> write_backlog(durable_cell& backlog, std::vector<import_record> records) {
  return backlog.write(encode(outbox::backlog{std::move(records)}));
}

result<void> add_to_backlog(durable_cell& backlog, std::vector<import_record> records) {
  if (records.empty()) return {};
  BV_ASSIGN(auto all, read_backlog(backlog));
  std::set<std::string> ids;
  for (const auto& record : all) ids.insert(import_id(record));
  for (auto& record : records)
    if (ids.insert(import_id(record)).second) all.push_back(std::move(record));
  return write_backlog(backlog, std::move(all));
}

result<std::vector<import_record>> read_outbox(storage::journal& local, timestamp cut) {
  outbox_scan scan{cut};
  const auto bounds = local.bounds(outbox_shard);
  for (auto index = bounds.last; index >= bounds.first && index.value > 0; --index.value) {
    BV_ASSIGN(const auto entries, local.read(outbox_shard, index, 1));
    if (entries.empty()) continue;
    BV_ASSIGN(auto batch, storage::batch_reader::open(entries.front().data));
    if (batch.next_offset().value <= scan.confirmed + 1) break;
    BV_TRY(scan.add(batch));
  }
  std::vector<import_record> records;
  for (auto& [last_offset, record] : scan.by_last_offset)
    if (last_offset > scan.confirmed) records.push_back(std::move(record));
  return records;
}

bool is_outbox_import(const storage::record_view& record) {
  return record.body_hash == static_cast<std::uint64_t>(import_source::outbox);
}

/// If an entity's creation is lost, another user may have created one with the same ID. It must not get these events.
bool lost_tail::add(const schema::aggregate_contract* contract, const storage::record_view& record,
                    std::span<const storage::event_view> events) {
  if (!contract || events.empty() || is_outbox_import(record) || lost_entities_.contains(record.entity)) return false;
  const auto is_mergeable = [&](const storage::event_view& event) {
    const auto* const type = contract->find_event(event.ordinal);
    return type != nullptr && type->mergeable;
  };
  if (!std::ranges::all_of(events, is_mergeable)) {
    if (record.version == events.size()) lost_entities_.emplace(record.entity);
    return false;
  }
  auto copy = to_import_record(record, events);
  std::erase_if(copy.events, [&](const auto& event) { return contract->events()[event.ordinal].notifies; });
  if (copy.events.empty()) return false;
  records_.push_back(std::move(copy));
  return true;
}

}  // namespace bv::runtime::region
