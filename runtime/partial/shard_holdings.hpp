#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "runtime/cluster/interconnect.hpp"
#include "runtime/log/event_kinds.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// What the feeds and calls of a node need to know about each shard. Written by the shard's actor. Threads: any.
class shard_holdings {
 public:
  struct shard_state {
    std::atomic<bool> held{true};
    /// It is held, and its replica has started, so other nodes may read it here.
    std::atomic<bool> serves_reads{false};
    std::atomic<bool> has_subscribers{false};
    /// The events of all batches up to this index can be read from the event log.
    std::atomic<std::uint64_t> applied{0};
    /// The greatest index that a response of a replica may have reflected.
    std::atomic<std::uint64_t> seen{0};
    std::atomic<std::int64_t> stamp_ns{0};  ///< of the newest batch with records
    std::atomic<std::uint64_t> leader{0};
    std::atomic<std::uint64_t> source{0};  ///< the node that sends the feed; 0: none
  };
  /// Gets the kinds of the new events. It must not block.
  using change_handler = std::function<void(const event_kinds&)>;

  explicit shard_holdings(std::uint16_t shard_count) : shards_(shard_count) {}

  shard_state& operator[](storage::shard_id shard) { return shards_[shard.value]; }
  const shard_state& operator[](storage::shard_id shard) const { return shards_[shard.value]; }

  /// Call it before any shard has subscribers.
  void on_change(change_handler handler) { on_change_ = std::move(handler); }

  void advance(storage::shard_id shard, storage::log_index index, const event_kinds& kinds = {}) {
    if (raise((*this)[shard].applied, index.value)) notify(shard, kinds);
  }
  void set_leader(storage::shard_id shard, node_id leader) {
    if ((*this)[shard].leader.exchange(leader.value) != leader.value) notify(shard, event_kinds::all());
  }
  void set_serves_reads(storage::shard_id shard, bool serves) {
    if ((*this)[shard].serves_reads.exchange(serves) != serves) notify(shard, event_kinds::all());
  }

  /// Returns whether the value has changed.
  static bool raise(std::atomic<std::uint64_t>& value, std::uint64_t at_least) {
    auto known = value.load();
    while (known < at_least)
      if (value.compare_exchange_weak(known, at_least)) return true;
    return false;
  }

 private:
  void notify(storage::shard_id shard, const event_kinds& kinds) const {
    if ((*this)[shard].has_subscribers) on_change_(kinds);
  }

  std::vector<shard_state> shards_;
  change_handler on_change_;
};

}  // namespace bv::runtime
