#include "storage/backup/cursors.hpp"

#include <algorithm>
#include <utility>

#include "storage/cursors/history_key.hpp"

namespace bv::storage {
namespace {

using cursor_values = std::map<std::pair<std::string, shard_id>, event_offset>;

/// The earlier values of the cursors that moved at `time` or later.
cursor_values cursors_before(const std::vector<stored_cursor>& cursors, timestamp time) {
  cursor_values values;
  for (const auto& cursor : cursors) {
    const auto key = parse_history_key(cursor.subscription);
    if (!key || key->interval < history_interval_of(time) || cursor.offset.value == 0) continue;
    const event_offset saved{cursor.offset.value - 1};
    auto& value = values.try_emplace({std::string(key->subscription), cursor.shard}, saved).first->second;
    value = std::min(value, saved);
  }
  return values;
}

}  // namespace

cursor_writer::cursor_writer(journal& log, std::function<timestamp()> now) : log_(log), now_(std::move(now)) {
  if (const auto since = log_.read_cursor(history_since, shard_id{0}); since && since->value == 0)
    log_.write_cursor(history_since, shard_id{0}, event_offset{static_cast<std::uint64_t>(now_().ns)});
}

void cursor_writer::write(const std::string& subscription, shard_id shard, event_offset offset) {
  const std::lock_guard lock(mutex_);
  const auto interval = history_interval_of(now_());
  auto& saved_interval = saved_interval_[subscription].try_emplace(shard, -1).first->second;
  if (saved_interval != interval) {
    const auto name = history_name({interval, subscription});
    // In this order, because another writer may move the cursor in between.
    const auto before = log_.read_cursor(subscription, shard);
    const auto saved = log_.read_cursor(name, shard);
    if (!saved || !before) return;  // a cursor may lag; the next move tries again
    if (saved->value == 0) log_.write_cursor(name, shard, before->next());
    saved_interval = interval;
  }
  log_.write_cursor(subscription, shard, offset);
}

void note_shard_held(journal& log, shard_id shard, timestamp now) {
  // Until the leader's cursors have arrived, the history records this node's outdated ones.
  constexpr duration cursors_arrive_within = std::chrono::minutes{1};
  log.write_cursor(history_held, shard, event_offset{static_cast<std::uint64_t>((now + cursors_arrive_within).ns)});
}

result<void> note_history_start(journal& log, shard_id shard) {
  BV_ASSIGN(const auto since, log.read_cursor(history_since, shard_id{0}));
  BV_ASSIGN(const auto held, log.read_cursor(history_held, shard));
  if (held < since) log.write_cursor(history_held, shard, since);
  return {};
}

bool is_portable_cursor(std::string_view name) {
  return !name.starts_with("replication/") && !name.starts_with("retention/");
}

std::set<shard_id> shards_held_after(const std::vector<stored_cursor>& cursors, timestamp time) {
  std::set<shard_id> shards;
  for (const auto& cursor : cursors)
    if (cursor.subscription == history_held && std::cmp_greater(cursor.offset.value, time.ns))
      shards.insert(cursor.shard);
  return shards;
}

bool cursor_history_covers(const std::vector<stored_cursor>& cursors, timestamp time) {
  return std::ranges::any_of(cursors, [&](const stored_cursor& cursor) {
    return cursor.subscription == history_since && std::cmp_less_equal(cursor.offset.value, time.ns);
  });
}

bool affects_restore(std::string_view cursor_name, std::optional<timestamp> dropped_from) {
  const auto key = parse_history_key(cursor_name);
  return !key || (dropped_from && key->interval >= history_interval_of(*dropped_from));
}

std::vector<stored_cursor> restored_cursors(std::vector<stored_cursor> cursors, const std::vector<restored_shard>& ends,
                                            std::optional<timestamp> dropped_from,
                                            const std::vector<stored_cursor>& confirmed) {
  auto earlier = dropped_from ? cursors_before(cursors, *dropped_from) : cursor_values{};
  // A node that joined after that time began with empty cursors, which say nothing about the cluster's.
  if (dropped_from && !cursor_history_covers(cursors, *dropped_from))
    std::erase_if(earlier, [](const auto& entry) { return entry.second.value == 0; });
  if (dropped_from) {
    const auto unknown = shards_held_after(cursors, *dropped_from);
    std::erase_if(earlier, [&](const auto& entry) { return unknown.contains(entry.first.second); });
  }
  // The later entries are erased below, but a thinned one also stands for earlier times, which a second restore needs.
  std::vector<stored_cursor> summaries;
  for (const auto& [key, value] : earlier)
    summaries.push_back({history_name({history_interval_of(*dropped_from), key.first}), key.second, value.next()});
  for (const auto& cursor : confirmed) {
    earlier[{cursor.subscription, cursor.shard}] = cursor.offset;
    // A cursor becomes durable with the next commit, which the backup may not have.
    const auto same = [&](const auto& other) {
      return other.shard == cursor.shard && other.subscription == cursor.subscription;
    };
    if (std::ranges::none_of(cursors, same)) cursors.push_back(cursor);
  }

  for (auto& [name, shard, offset] : cursors) {
    if (shard.value >= ends.size() || name.starts_with("deployed/") || name == history_since || name == history_held)
      continue;
    const auto& end = ends[shard.value];
    if (const auto key = parse_history_key(name)) {
      if (dropped_from && key->interval > history_interval_of(*dropped_from)) offset = {};
    } else if (name.starts_with("replication/feed/")) {
      offset = {};
    } else if (!is_portable_cursor(name)) {
      // These count batches. State records follow the batches that they replace, so they may have been dropped.
      if (offset.value > end.last.value || (dropped_from && name.starts_with("retention/states/"))) offset = {};
    } else {
      if (const auto found = earlier.find({name, shard}); found != earlier.end()) offset = found->second;
      offset = std::min(offset, end.last_offset);
    }
  }
  cursors.insert(cursors.end(), summaries.begin(), summaries.end());
  return cursors;
}

}  // namespace bv::storage
