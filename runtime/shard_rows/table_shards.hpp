// Which shards a tagged table has. The states are rows of the table, so they are written together with its cursors.
//
//     absent ── held ──▶ filling ── at the log's end ──▶ ready
//        ▲                  │ not held                     │ not held
//        └── rows removed ── leaving ◀─────────────────────┘
#pragma once

#include <cstdint>
#include <vector>

#include "runtime/log/projection.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

/// Threads: the read model's actor.
class table_shards {
 public:
  enum class state : char { absent = 'a', filling = 'f', ready = 'r', leaving = 'l' };

  static result<table_shards> load(const storage::table& table, std::size_t shard_count);

  /// Adapts the states to the shards that the node holds, and resets the cursor of a shard that leaves. A shard that
  /// arrives gets the state `arrived`. Returns whether a state has changed.
  bool follow(const event_log& log, state arrived, log_cursor& cursors, projection_rows& rows);
  /// A shard that is being filled becomes ready if its cursor has reached `ends`.
  void finish_filling(const log_cursor& cursors, const log_cursor& ends, projection_rows& rows);
  /// Removes some rows of the leaving shards. Returns whether a pass over the table has ended.
  result<bool> remove_leaving(const storage::table& table, projection_rows& rows);

  [[nodiscard]] state of(std::size_t shard) const { return states_[shard]; }
  [[nodiscard]] bool has_rows_of(std::size_t shard) const {
    return of(shard) == state::filling || of(shard) == state::ready;
  }
  [[nodiscard]] bool any(state wanted) const;
  /// By shard.
  [[nodiscard]] std::vector<bool> all(state wanted) const;
  /// Counts the changes.
  [[nodiscard]] std::uint64_t version() const { return version_; }

 private:
  static constexpr std::size_t examined_rows_max = 4096, examined_bytes_max = std::size_t{4} << 20;

  void set(std::size_t shard, state next, projection_rows& rows);

  std::vector<state> states_;
  std::uint64_t version_ = 0;
  std::vector<bool> removing_;  ///< the shards of the current pass; empty between passes
  bytes removed_until_;
};

}  // namespace bv::runtime
