// How a replica removes its copy of the shard. Afterwards it waits to be added to the group, like a new member.
#include <utility>

#include "base/assert.hpp"
#include "runtime/replicas/shard_replica.hpp"
#include "runtime/replication/log_start.hpp"

namespace bv::runtime {

bool shard_replica::votes() const { return group_ && replication::votes(group_->status().members, self_); }

bool shard_replica::is_member() const { return group_ && replication::member(group_->status().members, self_); }

bool shard_replica::has_copy() const {
  return group_ && !failed_ && !leads_ && around_.store.log->bounds(shard_).last.value > 0;
}

void shard_replica::show_feed(std::optional<feed_status> feed) {
  feed_ = feed;
  publish();
}

void shard_replica::drop_copy(storage::log_index excluded_at) {
  BV_ASSERT(has_copy() && feed_ && role_ == role::following, "a copy is dropped while it is in use");
  replication::note_exclusion(*around_.store.log, shard_, excluded_at);
  verifier_.reset();
  group_.reset();
  beginning_.reset();
  snapshots_.clear();
  snapshot_bytes_ = 0;
  committed_ = {};
  waits_to_drop_ = true;
  continue_drop();
}

void shard_replica::continue_drop() {
  if (reading_ || looking_ || served_->reads_store() || !around_.store.log->quiet(shard_)) return;
  waits_to_drop_ = false;
  around_.host.in_background([this, &store = around_.store, &host = around_.host, shard = shard_] {
    const auto lock = around_.integrity.lock_files(shard);
    // In this order, because the derived store is rebuilt from the log if a crash comes in between.
    auto dropped = store.derived->drop_shard(shard).and_then([&] { return store.log->drop_shard(shard); });
    host.post([this, dropped = std::move(dropped)] {
      if (failed_) return;
      if (!dropped) return fail(dropped.error());
      around_.notes({note_level::info, name() + ": this node has removed its copy"});
      taken_in_ = level_at_ = {};
      leader_ = {};
      begun_ = false;
      make_group();
      begin();
    });
  });
}

}  // namespace bv::runtime
