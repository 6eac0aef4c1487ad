// All shards of a single node write to one journal. It keeps the order of appends, recovery keeps a prefix of it, and a
// failed write is final for every shard. A record therefore survives a crash only if all that was appended before it
// survives. This lets sagas and reactions continue as soon as a record is appended, under five rules:
//
// 1. A result is released at append, not at decision. Another shard could otherwise append the effect first.
// 2. Nothing leaves the node before a barrier, when_committed(), has passed.
// 3. A subscription's cursor never passes the committed end of the log. Cursors are not ordered with batches.
// 4. Cluster members have no commit_order, because Raft groups commit independently.
// 5. Batches become readable in the journal's order. One fsync can hold a cause and its effect in different shards,
//    which learn of it in any order, so the first of them also publishes all earlier batches.
//
// See docs/adr/0044-sagas-continue-at-append.md.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <vector>

#include "base/result.hpp"
#include "runtime/log/recent_batches.hpp"
#include "storage/derived_store.hpp"

namespace bv::runtime {

/// The batches of a single node that are appended and not committed yet, in the journal's order. The shards' pipelines
/// bound their number. Threads: any.
class commit_order {
 public:
  struct entry {
    storage::shard_id shard;
    committed_batch batch;
    std::vector<storage::entity_update> updates;  ///< for the derived store
  };
  /// Neither may block or append.
  struct listener {
    std::function<void(storage::shard_id, const event_kinds&)> appended;
    /// Makes a durable batch visible to readers. Called in the journal's order, for one batch at a time, in a
    /// nonblocking_scope.
    std::function<void(entry)> publish;
    /// The index of the shard's last durable batch. Without it, batches are published only up to the one that is named.
    std::function<storage::log_index(storage::shard_id)> durable_through = {};
  };
  using barrier_handler = std::function<void(const result<void>&)>;

  commit_order(std::uint16_t shard_count, listener events);

  /// `to_journal` must append the batch. It runs under a lock, so that the journal has the same order.
  void append(entry sealed, const std::function<void()>& to_journal);
  /// The shard's batch `index` is durable. When this returns, it and all batches before it are published. So are
  /// the later ones of the same fsync, whose shards then find nothing left to publish.
  void commit_through(storage::shard_id shard, storage::log_index index);
  /// The journal has failed: every barrier fails from now on. Batches that were durable can still be committed.
  void fail(const error& why);

  /// The barrier. Calls `done` once all batches that have been appended so far are published, possibly before it
  /// returns. `done` runs on any thread and must not block. Each caller bounds its own barriers.
  void when_committed(barrier_handler done);
  /// The number of batches that are not published. With 0, a barrier would not wait.
  [[nodiscard]] std::size_t uncommitted() const;

  /// The offset of the last event that the shard has appended since the node started, or 0.
  [[nodiscard]] storage::event_offset appended_end(storage::shard_id shard) const;
  /// The shard's batches with the events after `after`, until `size_bytes_max` is reached. Empty if the next event is
  /// not here.
  [[nodiscard]] std::vector<committed_batch> read(storage::shard_id shard, storage::event_offset after,
                                                  std::size_t size_bytes_max) const;

 private:
  struct barrier {
    std::uint64_t position = 0;  ///< passes when this many batches are published
    barrier_handler done;
  };

  [[nodiscard]] bool next_is_durable() const;
  entry take_next(storage::shard_id committing);
  std::vector<barrier> take_passed();

  const listener events_;
  std::mutex append_mutex_;
  std::mutex publish_mutex_;
  std::vector<storage::log_index> published_through_;  ///< by shard; guarded by publish_mutex_
  std::vector<std::atomic<std::uint64_t>> appended_ends_;
  std::atomic<std::uint64_t> appended_{0}, published_{0};

  mutable std::mutex mutex_;  ///< guards the members below; no other lock is taken while it is held
  std::deque<entry> entries_;
  std::deque<barrier> barriers_;  ///< by ascending position
  std::optional<error> failed_;
};

}  // namespace bv::runtime
