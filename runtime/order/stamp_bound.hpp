#pragma once

#include <functional>

#include "base/time.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

/// A stored upper bound on the times that this node has promised to stamp past (ADR 0028). A start raises the clock to
/// it. It is stored `lead` ahead of the clock and renewed halfway, so a busy node never waits for the disk.
///
/// For one actor.
class stamp_bound {
 public:
  static constexpr duration lead = std::chrono::seconds{1};

  /// Runs `work` where it may block, and then `done` on the owner's actor.
  using executor = std::function<void(std::function<void()> work, std::function<void()> done)>;

  struct environment {
    storage::journal* journal = nullptr;
    /// False while every member votes on every shard. The logs of any majority are a bound then.
    std::function<bool()> is_needed;
    std::function<void(std::function<void()>)> in_background;
  };

  stamp_bound(storage::journal& journal, executor execute, std::function<void()> on_raised)
      : journal_(journal), execute_(std::move(execute)), on_raised_(std::move(on_raised)) {}

  [[nodiscard]] bool covers(timestamp time) const { return time <= stored_; }
  /// Begins to store a later bound if `clock` is close to the current one. A write that fails is repeated at the next
  /// call.
  void renew(timestamp clock);

 private:
  storage::journal& journal_;
  const executor execute_;
  const std::function<void()> on_raised_;
  timestamp stored_;
  bool is_storing_ = false;
};

/// 0 if the node has never needed one.
timestamp read_stamp_bound(storage::journal& journal);

/// How long a starting node waits, so that the bound does not put its stamps ahead of the other nodes' clocks.
duration time_until_stamp_bound(storage::journal& journal, timestamp now);

}  // namespace bv::runtime
