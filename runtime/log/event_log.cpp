#include "runtime/log/event_log.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace bv::runtime {

std::uint64_t total_of(const log_cursor& cursor) {
  return std::accumulate(cursor.offsets.begin(), cursor.offsets.end(), std::uint64_t{0},
                         [](std::uint64_t sum, storage::event_offset at) { return sum + at.value; });
}

borrowed_event borrowed_from(const logged_event& event) {
  return {.shard = event.shard,
          .offset = event.offset,
          .entity = event.entity.text(),
          .tenant = event.entity.tenant(),
          .type = event.entity.type(),
          .version = event.version,
          .ordinal = event.ordinal,
          .payload = event.payload,
          .at = event.at,
          .principal = event.principal,
          .trace = event.trace,
          .correlation = event.correlation,
          .stamp = event.stamp,
          .epoch = event.epoch,
          .upcast_fault = event.upcast_fault.get()};
}

result<void> copy_event(const borrowed_event& event, logged_event& copy) {
  BV_TRY(copy.entity.assign(event.entity));
  copy.shard = event.shard;
  copy.offset = event.offset;
  copy.version = event.version;
  copy.ordinal = event.ordinal;
  copy.payload = event.payload;
  copy.at = event.at;
  // These are often empty or repeated, and a comparison costs less than an assignment.
  if (copy.principal != event.principal) copy.principal = event.principal;
  if (copy.trace != event.trace) copy.trace = event.trace;
  if (copy.correlation != event.correlation) copy.correlation = event.correlation;
  copy.stamp = event.stamp;
  copy.epoch = event.epoch;
  copy.upcast_fault = event.upcast_fault ? std::make_shared<const error>(*event.upcast_fault) : nullptr;
  return {};
}

borrowed_page borrowed_from(event_page page) {
  const auto owner = std::make_shared<const std::vector<logged_event>>(std::move(page.events));
  borrowed_page borrowed{.events = {}, .through = page.through, .at_end = page.at_end, .owners = {owner}};
  borrowed.events.reserve(owner->size());
  for (const auto& event : *owner) borrowed.events.push_back(borrowed_from(event));
  return borrowed;
}

result<borrowed_page> event_log::borrow(storage::shard_id shard, storage::event_offset after,
                                        std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  BV_ASSIGN(auto page, read(shard, after, size_bytes_max, wanted));
  return borrowed_from(std::move(page));
}

result<borrowed_page> event_log::borrow_kept(storage::shard_id shard, storage::event_offset after,
                                             std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  BV_ASSIGN(auto page, read_kept(shard, after, size_bytes_max, wanted));
  return borrowed_from(std::move(page));
}

log_cursor ends_of(const event_log& log) {
  log_cursor all{{}, log.epoch()};
  all.offsets.reserve(log.shard_count());
  for (std::uint16_t i = 0; i < log.shard_count(); ++i) all.offsets.push_back(log.end(storage::shard_id{i}));
  return all;
}

result<log_cursor> resume_cursor(event_log& log, std::string_view text) {
  const auto epoch = log.epoch();
  const auto zeros = [](std::size_t count) { return std::vector<storage::event_offset>(count); };
  // A client that predates epochs takes the epoch for one more shard when it builds the cursor of the beginning.
  if (text.empty() || (epoch != 0 && text == to_text(log_cursor{zeros(log.shard_count() + std::size_t{1})})))
    return log_cursor{zeros(log.shard_count()), epoch};
  BV_ASSIGN(auto cursor, parse_cursor(text, log.shard_count()));
  if (cursor.epoch == epoch) return cursor;
  // All shards are asked at once. One at a time, the first responses could expire before the last one arrives.
  result<void> complete;
  for (std::uint16_t i = 0; i < log.shard_count(); ++i) {
    const auto end = log.end_of_epoch(storage::shard_id{i}, cursor.epoch);
    if (end)
      cursor.offsets[i] = std::min(cursor.offsets[i], *end);
    else if (is_pending(end.error()))
      complete = failure(end.error());
    else
      return failure(end.error());
  }
  BV_TRY(complete);
  cursor.epoch = epoch;
  return cursor;
}

result<bool> read_on(event_log& log, log_cursor& at, std::size_t size_bytes_max, std::span<const event_interest> wanted,
                     const std::function<result<void>(event_page&)>& take, bool skips_dropped) {
  bool more = false;
  for (std::uint16_t i = 0; i < at.offsets.size(); ++i) {
    const storage::shard_id shard{i};
    auto& offset = at.offsets[shard.value];
    if (offset >= log.end(shard)) continue;
    BV_ASSIGN(auto page, skips_dropped ? log.read_kept(shard, offset, size_bytes_max, wanted)
                                       : log.read(shard, offset, size_bytes_max, wanted));
    offset = page.through;
    more = more || !page.at_end;
    BV_TRY(take(page));
  }
  return more;
}

result<selection_start> find_selected(event_log& log, storage::shard_id shard, storage::event_offset after,
                                      const event_selection& selection, std::size_t size_bytes_max) {
  constexpr std::size_t page_bytes = 64 * 1024;
  const auto end = log.end(shard);
  for (std::size_t read_bytes = 0; read_bytes < size_bytes_max && after < end; read_bytes += page_bytes) {
    BV_ASSIGN(const auto page, log.read_kept(shard, after, page_bytes, selection.interests));
    for (const auto& event : page.events)
      if (selection.tenant.empty() || event.entity.tenant() == selection.tenant)
        return selection_start{storage::event_offset{event.offset.value - 1}, event.at};
    after = page.through;
  }
  return selection_start{after, std::nullopt};
}

}  // namespace bv::runtime
