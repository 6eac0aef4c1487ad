#include "protocols/connector/outbound/stored_position.hpp"

#include <algorithm>

#include "base/schema/json/envelope.hpp"
#include "protocols/connector/domain/contracts/positions.hpp"

namespace bv::connector {
namespace {

tl::unexpected<error> position_is_ahead() {
  return failure(error_kind::unavailable, "position_ahead",
                 "the database has events that this node does not have; another region or deployment has written them");
}

tl::unexpected<error> position_is_foreign() {
  return failure(error_kind::conflict, "position_foreign",
                 "the database was filled from another event log; choose another schema, or drop this one (a refill "
                 "lacks the events that retention has dropped)");
}

result<runtime::log_cursor> in_current_epoch(runtime::event_log& log, const runtime::log_cursor& stored) {
  if (stored.epoch > log.epoch()) return position_is_ahead();
  auto resumed = runtime::resume_cursor(log, to_text(stored));
  if (!resumed && resumed.error().code == "bad_cursor") return position_is_foreign();
  return resumed;
}

/// An event that retention has dropped, or that a restore has undone, proves nothing.
result<void> check_same_log(runtime::event_log& log, const sink_position& stored) {
  const auto place = connectors::connector::position_of(stored.event_id);
  if (place.shard.value >= log.shard_count() || place.offset.value == 0 || place.offset > log.end(place.shard))
    return {};
  BV_ASSIGN(const auto page, log.read_kept(place.shard, storage::event_offset{place.offset.value - 1}, 1, {}));
  if (page.events.empty()) return {};
  const auto& found = page.events.front();
  const bool has_same_id = schema::event_id(found.shard.value, found.offset.value, found.epoch) == stored.event_id;
  if (has_same_id && found.at != stored.event_time) return position_is_foreign();
  return {};
}

}  // namespace

result<sink_position> resume_position(const event_source& source, const sink_position& stored, timestamp start_at) {
  auto& log = source.log();
  if (stored.cursor.offsets.empty()) {
    runtime::log_cursor start{std::vector<storage::event_offset>(log.shard_count())};
    if (start_at != timestamp{}) {
      BV_ASSIGN(start, source.cursor_at(start_at, event_source::dropped_as::older));
    }
    start.epoch = log.epoch();
    return sink_position{start, start};
  }
  auto resumed = stored;
  BV_ASSIGN(resumed.cursor, in_current_epoch(log, stored.cursor));
  BV_ASSIGN(resumed.written, in_current_epoch(log, stored.written));
  BV_TRY(check_same_log(log, stored));
  if (!std::ranges::equal(ends_of(log).offsets, resumed.written.offsets, std::ranges::greater_equal{}))
    return position_is_ahead();
  return resumed;
}

bool advance_position(sink_position& position, const runtime::log_cursor& sent, std::span<const message* const> batch) {
  if (batch.empty() && sent.offsets == position.cursor.offsets) return false;
  position.cursor.offsets = sent.offsets;
  auto& written = position.written.offsets;
  for (std::size_t shard = 0; shard < written.size(); ++shard)
    written[shard] = std::max(written[shard], sent.offsets[shard]);
  for (const auto* const event : batch)
    written[event->shard.value] = std::max(written[event->shard.value], event->offset);
  if (batch.empty()) return true;
  position.event_id = batch.back()->id;
  position.event_time = batch.back()->time;
  return true;
}

}  // namespace bv::connector
