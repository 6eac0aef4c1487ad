#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "base/schema/cluster/frames.hpp"
#include "runtime/clock.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

class clock_supervisor;

/// Gathers what the shards of a node say to their replicas in one heartbeat: their heartbeats, and
/// answers to those that came since the last. It leaves as one frame for each node, not as one
/// for each shard and node, which would be most of what an idle cluster does. Threads: any.
class heartbeat_collector {
 public:
  heartbeat_collector(interconnect& net, const clock& time) : net_(&net), time_(time) {}
  /// Call it before the first heartbeat.
  void supervise_with(const clock_supervisor& supervisor) { supervisor_ = &supervisor; }
  void add(node_id to, storage::shard_id shard, replication::body what);
  /// Something leaves for it, be it empty.
  void greet(node_id to);
  /// What was gathered leaves.
  void flush();
  /// Nothing leaves any more.
  void close();

 private:
  std::mutex mutex_;
  interconnect* net_;  ///< null: closed
  const clock& time_;  ///< not asked once it is closed
  const clock_supervisor* supervisor_ = nullptr;
  std::map<node_id, frames::beat> gathered_;
};

/// One moment: whoever holds it may yet add to it. What was gathered leaves with the last one that lets go.
class heartbeat {
 public:
  explicit heartbeat(std::shared_ptr<heartbeat_collector> of) : of_(std::move(of)) {}
  ~heartbeat() { of_->flush(); }
  heartbeat(const heartbeat&) = delete;
  heartbeat& operator=(const heartbeat&) = delete;

 private:
  const std::shared_ptr<heartbeat_collector> of_;
};

using heartbeat_holder = std::shared_ptr<const heartbeat>;

/// Whether it can wait for the end of a heartbeat: it carries no entry, and nobody waits
/// for it. An answer that refuses is waited for: the leader sends what is missing.
bool fits_a_heartbeat(const replication::body& what);

}  // namespace bv::runtime
