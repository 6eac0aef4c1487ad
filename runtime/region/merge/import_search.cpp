#include "runtime/region/merge/import_search.hpp"

#include <algorithm>
#include <vector>

#include "base/hash.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/shard_of.hpp"
#include "storage/batch.hpp"
#include "storage/coding.hpp"
#include "storage/journal.hpp"

namespace bv::runtime::region {
namespace {

/// The request is the entity, the version and a wanted_import. The response is empty unless the import was found.
constexpr const char* import_search_service = "region/import_search";

}  // namespace

void import_search::serve(shard_calls& calls, event_log& events, storage::journal& journal) {
  const auto search = [&events, &journal](bytes_view request) -> result<bytes> {
    storage::decoder in(request);
    BV_ASSIGN(const auto entity, entity_key::parse(in.prefixed()));
    const auto version = in.varint();
    const wanted_import wanted{{in.fixed<std::int64_t>()}, in.prefixed(), std::string(in.prefixed())};
    const auto found = import_search(events, journal).find(entity, wanted, std::nullopt, version);
    if (!found && found.error().kind == error_kind::timeout) return failure(found.error());
    return bytes(found.value_or(std::nullopt) ? "found" : "");
  };
  calls.serve(import_search_service, [search](storage::shard_id, const bytes& request,
                                              const shard_calls::responder& done) { done(search(request)); });
}

void import_search::ask_replica(shard_calls& calls, const entity_key& entity, const import_record& record,
                                std::uint64_t version, std::function<void(result<bool>)> done) const {
  bytes request;
  storage::put_prefixed(request, entity.text());
  storage::put_varint(request, version);
  storage::put_fixed(request, record.at.ns);
  storage::put_prefixed(request, record.events.front().payload);
  storage::put_prefixed(request, import_id(record));
  calls.call(shard_of(entity, events_.shard_count()), import_search_service, std::move(request),
             [done = std::move(done)](const result<bytes>& response) {
               done(response.map([](const bytes& found) { return !found.empty(); }));
             });
}

result<bool> import_search::contains(const entity_key& entity, const import_record& record, std::uint64_t version,
                                     std::optional<std::uint64_t>& searched) {
  if (const auto previous = searched_.find(entity); !searched && previous != searched_.end())
    searched = previous->second;
  const auto found = find(entity, {record.at, record.events.front().payload, import_id(record)}, searched, version);
  if (const auto shard = shard_of(entity, events_.shard_count()); !events_.holds(shard))
    return failure(shard_unavailable(shard));  // its files may have been removed during the search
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
result<std::optional<std::uint64_t>> import_search::find(const entity_key& entity, const wanted_import& wanted,
                                                         std::optional<std::uint64_t> after, std::uint64_t version) {
  BV_ASSIGN(auto position,
            after ? result<std::uint64_t>(*after) : version_before(entity, wanted.at - clock_offset_max, version));
  for (const auto last = std::min(version, position + events_max); position < last;) {
    BV_ASSIGN(const auto page, read(entity, position, last));
    for (const auto& event : page) {
      if (event.payload != wanted.first_payload) continue;
      BV_ASSIGN(const bool is_import, has_command(event, wanted.command_id));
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
