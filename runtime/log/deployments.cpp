#include "runtime/log/deployments.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "runtime/limits.hpp"

namespace bv::runtime {
namespace {

std::string deployment_cursor(const std::string& suffix) { return std::string(deployment_cursor_prefix) + suffix; }
std::string time_cursor(const event_handler& handler) { return deployment_cursor("at/" + handler.name()); }
std::string tracked_cursor() { return deployment_cursor("tracked"); }

std::uint64_t encode_time(timestamp time) { return ~static_cast<std::uint64_t>(time.ns); }
/// A value that the restore of an earlier version has cut down like an offset gives a time before all events.
timestamp decode_time(storage::event_offset stored) { return {static_cast<std::int64_t>(~stored.value)}; }

result<std::uint64_t> greatest_cursor(const deployments& node, const std::string& name) {
  std::uint64_t greatest = 0;
  for (std::uint16_t shard = 0; shard < node.log.shard_count(); ++shard) {
    BV_ASSIGN(const auto cursor, node.journal.read_cursor(name, storage::shard_id{shard}));
    greatest = std::max(greatest, cursor.value);
  }
  return greatest;
}

result<void> raise_cursors(const deployments& node, const std::string& name, std::uint64_t value) {
  for (storage::shard_id shard{0}; shard.value < node.log.shard_count(); ++shard.value) {
    BV_ASSIGN(const auto cursor, node.journal.read_cursor(name, shard));
    if (cursor.value >= value) continue;
    node.journal.write_cursor(name, shard, storage::event_offset{value});
    if (node.broadcast) node.broadcast(shard, name, storage::event_offset{value});
  }
  return {};
}

/// The time of the event after `offset`; 0 if there is none or it cannot be read.
timestamp time_after(event_log& log, storage::shard_id shard, std::uint64_t offset) {
  const auto page = log.read_kept(shard, storage::event_offset{offset}, 1, {});
  return page && !page->events.empty() ? page->events.front().at : timestamp{};
}

/// For a log of a version that recorded no deployments. A subscription without cursors may have been stuck on its first
/// events, or a crash may have lost its first cursor. It is new only if another one has passed a page that could not
/// have stopped it, and a commit followed late enough to have stored its cursor.
bool never_ran(const deployments& node, const event_handler& handler) {
  if (node.broadcast) return false;                             // its cursors may be on another node
  constexpr duration cursor_lag_max = std::chrono::seconds{1};  // ten times that of those versions
  timestamp last_commit;
  for (storage::shard_id shard{0}; shard.value < node.log.shard_count(); ++shard.value)
    if (const auto end = node.log.end(shard).value; end > 0)
      last_commit = std::max(last_commit, time_after(node.log, shard, end - 1));
  const auto interests = handler.interests();
  for (storage::shard_id shard{0}; shard.value < node.log.shard_count(); ++shard.value) {
    const auto has_cursor = [&](const auto& other) {
      return node.journal.read_cursor(other->name(), shard).value_or(storage::event_offset{}).value > 0;
    };
    if (std::ranges::none_of(node.handlers, has_cursor) ||
        last_commit - time_after(node.log, shard, 0) < cursor_lag_max)
      continue;
    const auto page = node.log.read_kept(shard, {}, limits{}.log_page_size_bytes_max, interests);
    if (page && page->events.empty()) return true;
  }
  return false;
}

bool log_is_empty(const deployments& node) { return total_of(ends_of(node.log)) == 0; }

result<timestamp> deployment_time(const deployments& node, const event_handler& handler, bool tracked) {
  BV_ASSIGN(const auto progress, greatest_cursor(node, handler.name()));
  if (handler.replays_history() || progress > 0 || log_is_empty(node)) return timestamp{};
  const bool is_new = tracked || never_ran(node, handler);
  node.notes(
      {note_level::info, "subscription " + handler.name() +
                             (is_new ? " is new and skips the events stored before " + to_rfc3339(node.started_at)
                                     : " has no stored progress and starts at the first event")});
  return is_new ? node.started_at : timestamp{};
}

/// `tracked` is read first and written last, here and in announce(): it implies that the times are there.
result<void> record_times(const deployments& node) {
  BV_ASSIGN(const auto tracked, greatest_cursor(node, tracked_cursor()));
  for (const auto& handler : node.handlers) {
    BV_ASSIGN(auto stored, greatest_cursor(node, time_cursor(*handler)));
    if (stored == 0) {
      BV_ASSIGN(const auto time, deployment_time(node, *handler, tracked != 0));
      stored = encode_time(time);
    }
    BV_TRY(raise_cursors(node, time_cursor(*handler), stored));
  }
  return raise_cursors(node, tracked_cursor(), 1);
}

std::string gap_cursor(const char* part, std::size_t number, const event_handler& handler) {
  return deployment_cursor(part + ("/" + std::to_string(number)) + "/" + handler.name());
}

result<std::vector<skipped_history::period>> gaps_of(const deployments& node, const event_handler& handler,
                                                     storage::shard_id shard) {
  std::vector<skipped_history::period> gaps;
  while (true) {
    BV_ASSIGN(const auto removed, node.journal.read_cursor(gap_cursor("removed", gaps.size() + 1, handler), shard));
    BV_ASSIGN(const auto returned, node.journal.read_cursor(gap_cursor("returned", gaps.size() + 1, handler), shard));
    if (removed.value == 0 || returned.value == 0) return gaps;
    gaps.push_back({decode_time(removed), decode_time(returned)});
  }
}

result<void> record_gap(const deployments& node, const event_handler& handler, timestamp removed) {
  BV_ASSIGN(const auto gaps, gaps_of(node, handler, {}));
  // Another node may have recorded the same gap already.
  const auto same = std::ranges::find_if(gaps, [&](const auto& gap) { return removed < gap.until; });
  const auto number = static_cast<std::size_t>(same - gaps.begin()) + 1;
  if (same == gaps.end())
    node.notes({note_level::warning, "subscription " + handler.name() + " was not deployed from " +
                                         to_rfc3339(removed) + " to " + to_rfc3339(node.started_at) +
                                         " and skips the events of that time"});
  BV_TRY(raise_cursors(node, gap_cursor("removed", number, handler), encode_time(removed)));
  return raise_cursors(node, gap_cursor("returned", number, handler), encode_time(node.started_at));
}

/// Counts this start, and records a gap for each subscription that earlier starts had but the last one did not.
result<void> record_start(const deployments& node) {
  const auto start_cursor = [](storage::event_offset number) {
    return deployment_cursor("start/" + std::to_string(number.value));
  };
  BV_ASSIGN(const auto starts, node.journal.read_cursor(deployment_cursor("starts"), {}));
  for (const auto& handler : node.handlers) {
    const auto seen_cursor = deployment_cursor("seen/" + handler->name());
    BV_ASSIGN(const auto seen, node.journal.read_cursor(seen_cursor, {}));
    if (seen.value > 0 && seen < starts && !handler->replays_history() && !handler->rules().catches_up) {
      BV_ASSIGN(const auto removed, node.journal.read_cursor(start_cursor(seen.next()), {}));
      if (decode_time(removed) > timestamp{}) BV_TRY(record_gap(node, *handler, decode_time(removed)));
    }
    node.journal.write_cursor(seen_cursor, {}, starts.next());
  }
  node.journal.write_cursor(start_cursor(starts.next()), {}, storage::event_offset{encode_time(node.started_at)});
  node.journal.write_cursor(deployment_cursor("starts"), {}, starts.next());
  return {};
}

}  // namespace

result<void> deployments::record() const {
  BV_TRY(record_start(*this));
  BV_ASSIGN(const auto tracked, greatest_cursor(*this, tracked_cursor()));
  // A node that joins first hears what the others have recorded; history_of() records the rest.
  if (joins_cluster && (tracked == 0 || log_is_empty(*this))) return {};
  return record_times(*this);
}

result<skipped_history> deployments::history_of(const event_handler& handler, storage::shard_id shard) const {
  if (handler.replays_history()) return skipped_history{};
  if (mutated("restart-taken-for-deployment")) return skipped_history{{{{}, started_at}}, log.end(shard)};
  BV_ASSIGN(auto stored, journal.read_cursor(time_cursor(handler), shard));
  if (stored.value == 0) {
    BV_TRY(record_times(*this));
    BV_ASSIGN(stored, journal.read_cursor(time_cursor(handler), shard));
  }
  BV_ASSIGN(auto periods, gaps_of(*this, handler, shard));
  const auto end_cursor =
      periods.empty() ? deployment_cursor("end/" + handler.name()) : gap_cursor("end", periods.size(), handler);
  if (decode_time(stored) > timestamp{}) periods.push_back({{}, decode_time(stored)});
  if (periods.empty()) return skipped_history{};
  BV_ASSIGN(auto end, journal.read_cursor(end_cursor, shard));
  if (const auto now = log.end(shard).next(); end.value == 0 || now < end) {  // a restore may have shortened the log
    end = now;
    journal.write_cursor(end_cursor, shard, end);
  }
  return skipped_history{std::move(periods), storage::event_offset{end.value - 1}};
}

result<void> deployments::announce(const cursor_teller& send) const {
  BV_ASSIGN(const auto tracked, greatest_cursor(*this, tracked_cursor()));
  std::vector<std::string> names;
  for (const auto& handler : handlers) {
    BV_ASSIGN(const auto gaps, gaps_of(*this, *handler, {}));
    for (std::size_t number = 1; number <= gaps.size(); ++number)
      names.insert(names.end(), {gap_cursor("removed", number, *handler), gap_cursor("returned", number, *handler)});
    if (handler->optional_types()) names.push_back(optional_cursor(*handler));
    names.insert(names.end(), {time_cursor(*handler), handler->name()});
  }
  if (tracked != 0) names.push_back(tracked_cursor());
  for (const auto& name : names)
    for (storage::shard_id shard{0}; shard.value < log.shard_count(); ++shard.value) {
      BV_ASSIGN(const auto cursor, journal.read_cursor(name, shard));
      if (cursor.value > 0) send(shard, name, cursor);
    }
  return {};
}

}  // namespace bv::runtime
