#include "runtime/shard_rows/table_shards.hpp"

#include <algorithm>
#include <string>

#include "runtime/shard_rows/tagged_rows.hpp"

namespace bv::runtime {
namespace {

bytes shard_state_key(std::size_t shard) { return bytes(1, '\0') + "shard/" + std::to_string(shard); }

}  // namespace

result<table_shards> table_shards::load(const storage::table& table, std::size_t shard_count) {
  table_shards loaded;
  loaded.states_.reserve(shard_count);
  for (std::size_t shard = 0; shard < shard_count; ++shard) {
    BV_ASSIGN(const auto row, table.get(shard_state_key(shard)));
    loaded.states_.push_back(row && !row->empty() ? static_cast<state>(row->front()) : state::absent);
  }
  return loaded;
}

void table_shards::set(std::size_t shard, state next, projection_rows& rows) {
  states_[shard] = next;
  ++version_;
  rows.put(shard_state_key(shard), bytes(1, static_cast<char>(next)));
}

bool table_shards::follow(const event_log& log, state arrived, log_cursor& cursors, projection_rows& rows) {
  const auto before = version_;
  for (std::size_t shard = 0; shard < states_.size(); ++shard) {
    const bool is_held = log.holds(storage::shard_id{static_cast<std::uint16_t>(shard)});
    if (is_held && of(shard) == state::absent) set(shard, arrived, rows);
    if (is_held || !has_rows_of(shard)) continue;
    set(shard, state::leaving, rows);
    cursors.offsets[shard] = {};
  }
  return version_ != before;
}

void table_shards::finish_filling(const log_cursor& cursors, const log_cursor& ends, projection_rows& rows) {
  for (std::size_t shard = 0; shard < states_.size(); ++shard)
    if (of(shard) == state::filling && cursors.offsets[shard] >= ends.offsets[shard]) set(shard, state::ready, rows);
}

result<bool> table_shards::remove_leaving(const storage::table& table, projection_rows& rows) {
  if (removing_.empty()) {
    removing_ = all(state::leaving);
    removed_until_.assign(1, '\1');
  }
  std::size_t examined_rows = 0, examined_bytes = 0;
  bytes next;
  BV_TRY(table.scan(removed_until_, {}, false, [&](bytes_view key, bytes_view value) {
    if (++examined_rows > examined_rows_max || examined_bytes > examined_bytes_max) {
      next = key;
      return false;
    }
    examined_bytes += value.size();
    if (removing_[split_tag(value).shard]) rows.remove(bytes(key));
    return true;
  }));
  removed_until_ = next;
  if (!next.empty()) return false;
  for (std::size_t shard = 0; shard < states_.size(); ++shard)
    if (removing_[shard]) set(shard, state::absent, rows);
  removing_.clear();
  return true;
}

bool table_shards::any(state wanted) const { return std::ranges::find(states_, wanted) != states_.end(); }

std::vector<bool> table_shards::all(state wanted) const {
  std::vector<bool> shards(states_.size());
  for (std::size_t shard = 0; shard < states_.size(); ++shard) shards[shard] = of(shard) == wanted;
  return shards;
}

}  // namespace bv::runtime
