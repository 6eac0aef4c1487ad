#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "runtime/log/served_projection.hpp"
#include "runtime/shard_rows/table_shards.hpp"

namespace bv::runtime {

class gathered_view;
class membership;
class shard_calls;

/// Tells a read model's readers, here and on other nodes, which shards its served table has. Threads: its actor.
class served_shards {
 public:
  /// `calls` and `members` are null if the node is alone.
  served_shards(const projection& rules, const event_log& log, shard_calls* calls, membership* members);

  /// Nothing for a global read model.
  [[nodiscard]] const std::optional<per_shard_rows>& layout() const { return layout_; }
  /// Whether shards are stored by their replicas only, or have been until recently.
  [[nodiscard]] bool is_partial() const;
  /// For the log_waker: whether no table needs the growth of a shard. Null for a global read model. Threads: any.
  [[nodiscard]] std::function<bool(storage::shard_id)> ignored_shards() const;

  /// Serves other nodes, and calls `wake` on any thread when is_partial() may have changed.
  void start(const std::shared_ptr<served_projection>& served, const std::function<void()>& wake);
  /// `shards` is null unless the table is tagged.
  void serve(served_projection& served, const std::shared_ptr<storage::table>& table, const table_shards* shards);
  [[nodiscard]] bool has_changed(const table_shards* shards) const { return shards && shards->version() != version_; }
  /// A tagged table is never behind in a shard that it does not read. `may_ignore`: nothing else needs such a shard.
  void publish(served_projection& served, const log_cursor& cursors, const table_shards* shards, bool may_ignore);
  /// Releases the table.
  void stop() { view_.reset(); }

 private:
  const projection& rules_;
  const std::optional<per_shard_rows> layout_;
  const event_log& log_;
  shard_calls* const calls_;
  membership* const members_;
  const std::shared_ptr<std::vector<std::atomic<bool>>> unread_;  ///< by shard
  std::shared_ptr<const gathered_view> view_;
  std::uint64_t version_ = 0;  ///< of the shards in `view_`
};

}  // namespace bv::runtime
