#pragma once

#include <cstdint>
#include <set>

#include "runtime/replication/types.hpp"

namespace bv::replication {

/// Detects a leader whose own disk is all that prevents commits. It commits only what it has stored itself, and its
/// heartbeats need no disk, so the followers would never replace it.
///
/// A write is stalled if it has taken `write_ms_max`, and other voters that form a quorum have stored it. A group whose
/// disks are all slow, or that needs the leader for a quorum, therefore keeps its leader.
///
/// A configuration entry is sent only after the leader has stored it. For that write, it is enough that the others have
/// all earlier entries, and form a quorum of the configuration that they know.
class disk_stall {
 public:
  /// Half of a request's default deadline.
  static constexpr std::uint64_t write_ms_max = 5000;

  /// `oldest` is the last index of the oldest unfinished write, or 0. A new value ends a stall.
  void watch(storage::log_index oldest, std::uint64_t now_ms) {
    if (oldest != write_) {
      *this = {};
      write_ = oldest;
      since_ms_ = now_ms;
    }
    overdue_ = write_.value > 0 && now_ms - since_ms_ >= write_ms_max;
  }

  /// Counts a follower's acknowledgement. Requires overdue().
  void on_stored(server_id follower, storage::log_index through, const configuration& members) {
    if (through >= write_ && votes(members, follower)) stored_by_.insert(follower);
    stalled_ = stored_by_.size() > voters_of(members) / 2;
  }

  [[nodiscard]] storage::log_index write() const { return write_; }
  [[nodiscard]] bool overdue() const { return overdue_; }
  [[nodiscard]] bool stalled() const { return stalled_; }

 private:
  storage::log_index write_;
  std::uint64_t since_ms_ = 0;
  std::set<server_id> stored_by_;
  bool overdue_ = false, stalled_ = false;
};

}  // namespace bv::replication
