#include "protocols/connector/delivery/start_points.hpp"

#include <algorithm>

#include "protocols/connector/domain/contracts/positions.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::connector {
namespace {

void combine_cursors(runtime::log_cursor& cursor, const runtime::log_cursor& other, auto choose) {
  std::ranges::transform(cursor.offsets, other.offsets, cursor.offsets.begin(), choose);
}

runtime::log_cursor log_beginning(const runtime::event_log& log) {
  return {std::vector<storage::event_offset>(log.shard_count())};
}

tl::unexpected<error> node_behind_cursor() {
  return failure(error_kind::unavailable, "log_behind", "this node does not have the events up to the cursor yet");
}

result<runtime::log_cursor> stored_cursor(runtime::event_log& log, std::string_view text, bool tracks_epoch) {
  BV_ASSIGN(auto cursor, runtime::parse_cursor(text, log.shard_count()));
  if (!tracks_epoch) return cursor;
  if (cursor.epoch > log.epoch()) return node_behind_cursor();
  return runtime::resume_cursor(log, text);
}

result<lane_position> stored_position(runtime::event_log& log, const model::progress& stored, bool tracks_epoch) {
  lane_position position{.retries = stored.retries};
  BV_ASSIGN(position.cursor, stored_cursor(log, stored.cursor, tracks_epoch));
  if (!stored.end_cursor.empty()) {
    BV_ASSIGN(position.end, stored_cursor(log, stored.end_cursor, tracks_epoch));
  }
  return position;
}

/// Narrows a replay to the part of each shard from its first dead letter to its last.
void narrow_to_dead_letters(const model::state& state, runtime::log_cursor& begin, runtime::log_cursor& end) {
  auto before_first = end, last = begin;
  for (const auto& letter : state.dead_letters) {
    const auto position = model::position_of(letter.id);
    if (position.shard.value >= last.offsets.size()) continue;
    model::move_before(before_first, position);
    last.offsets[position.shard.value] = std::max(last.offsets[position.shard.value], position.offset);
  }
  combine_cursors(begin, before_first, std::ranges::max);
  combine_cursors(end, last, std::ranges::min);
}

}  // namespace

result<lane_position> live_position(const event_source& source, const model::state& state, bool tracks_epoch) {
  if (!state.live.cursor.empty()) return stored_position(source.log(), state.live, tracks_epoch);
  if (state.start_at == timestamp{}) return lane_position{log_beginning(source.log())};
  BV_ASSIGN(auto cursor, source.cursor_at(state.start_at, event_source::dropped_as::older));
  return lane_position{std::move(cursor)};
}

result<lane_position> replay_position(const event_source& source, const model::state& state,
                                      const runtime::log_cursor& live, bool tracks_epoch) {
  if (!state.replayed.cursor.empty()) return stored_position(source.log(), state.replayed, tracks_epoch);
  return replay_range(source, state, live);
}

result<lane_position> replay_range(const event_source& source, const model::state& state,
                                   const runtime::log_cursor& live) {
  auto& log = source.log();
  const auto& window = *state.replay;
  auto begin = log_beginning(log), end = live;
  // A cursor of another log replays nothing. It must not stop the live lane.
  if (!window.after.empty()) {
    const auto after = runtime::resume_cursor(log, window.after);
    if (runtime::is_deferred(after)) return failure(after.error());
    begin = after.value_or(live);
  }
  if (window.only_dead_letters) narrow_to_dead_letters(state, begin, end);
  if (window.since != timestamp{}) {
    BV_ASSIGN(const auto since, source.cursor_at(window.since, event_source::dropped_as::newer));
    combine_cursors(begin, since, std::ranges::max);
  }
  if (window.before != timestamp{}) {
    if (!std::ranges::equal(ends_of(log).offsets, live.offsets, std::ranges::greater_equal{}))
      return node_behind_cursor();
    BV_ASSIGN(const auto before, source.cursor_at(window.before, event_source::dropped_as::newer));
    combine_cursors(end, before, std::ranges::min);
  }
  return lane_position{std::move(begin), std::move(end)};
}

}  // namespace bv::connector
