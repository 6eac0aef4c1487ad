#include "runtime/region/merge/import_search.hpp"

#include <algorithm>
#include <vector>

#include "base/hash.hpp"
#include "runtime/shard_of.hpp"
#include "storage/batch.hpp"
#include "storage/journal.hpp"

namespace bv::runtime::region {

result<bool> import_search::contains(const entity_key& entity, const import_record& record, std::uint64_t version,
                                     std::optional<std::uint64_t>& searched) {
  if (!events_.holds(shard_of(entity, events_.shard_count()))) return false;  // the command IDs are on its replicas
  if (const auto previous = searched_.find(entity); !searched && previous != searched_.end())
    searched = previous->second;
  const auto found = find(entity, record, searched, version);
  if (!found && found.error().kind == error_kind::timeout) return failure(found.error());
  const auto imported_at = found.value_or(std::nullopt);
  searched = searched_[entity] = imported_at.value_or(version);
  return imported_at.has_value();
}

/// At least one event.
result<std::vector<logged_event>> import_search::read(const entity_key& entity, std::uint64_t after,
                                                      std::uint64_t through) {
  auto page = events_.history(entity, after, std::min(through - after, page_events_max));
  if (!page || !page->empty()) return page;
  return failure(error_kind::timeout, "mirror_behind", "this node does not have the entity's latest events yet");
}

/// Events that retention has dropped count as earlier.
result<std::uint64_t> import_search::version_before(const entity_key& entity, timestamp time, std::uint64_t version) {
  std::uint64_t low = 0;
  for (auto high = version; low < high;) {
    const auto middle = low + (high - low) / 2;
    const auto next = read(entity, middle, middle + 1);
    if (!next && next.error().code != "offset_dropped") return failure(next.error());
    if (!next || next->front().at < time)
      low = middle + 1;
    else
      high = middle;
  }
  return low;
}

/// The version of the import's first event.
result<std::optional<std::uint64_t>> import_search::find(const entity_key& entity, const import_record& record,
                                                         std::optional<std::uint64_t> after, std::uint64_t version) {
  BV_ASSIGN(auto position,
            after ? result<std::uint64_t>(*after) : version_before(entity, record.at - clock_offset_max, version));
  for (const auto last = std::min(version, position + events_max); position < last;) {
    BV_ASSIGN(const auto page, read(entity, position, last));
    for (const auto& event : page) {
      if (event.payload != record.events.front().payload) continue;
      BV_ASSIGN(const bool is_import, has_command(event, import_id(record)));
      if (is_import) return event.version;
    }
    position = page.back().version;
  }
  return std::nullopt;
}

/// Whether the event's batch has a record with this command ID. Another command may have produced an equal event.
result<bool> import_search::has_command(const logged_event& event, const std::string& command_id) {
  BV_ASSIGN(const auto index, journal_.find(event.shard, event.offset));
  BV_ASSIGN(const auto entries, journal_.read(event.shard, index, 1));
  if (entries.empty()) return false;
  BV_ASSIGN(auto batch, storage::batch_reader::open(entries.front().data));
  const auto wanted_id = hash128(command_id);
  storage::record_view record;
  for (std::vector<storage::event_view> events;;) {
    BV_ASSIGN(const bool more, batch.next(record, events));
    if (!more || record.command_id == wanted_id) return more;
  }
}

}  // namespace bv::runtime::region
