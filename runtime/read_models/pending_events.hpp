#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// The mergeable events that a follower region has accepted and that its mirror may lack. Their offsets are those of the
/// outbox, and their versions are 0. Threads: any.
class pending_events {
 public:
  using event_ptr = std::shared_ptr<const logged_event>;

  /// Offsets must ascend.
  void add(event_ptr event) {
    const std::lock_guard lock(mutex_);
    end_ = event->offset;
    events_.push_back(std::move(event));
    for (const auto& wake : followers_) wake();
  }

  /// Call it once the mirror has these events.
  void drop_through(storage::event_offset offset) {
    const std::lock_guard lock(mutex_);
    while (!events_.empty() && events_.front()->offset <= offset) events_.pop_front();
  }

  /// The offset of the last event that was added.
  [[nodiscard]] storage::event_offset end() const {
    const std::lock_guard lock(mutex_);
    return end_;
  }

  /// The first `count_max` events in (after, through] that have not been dropped.
  [[nodiscard]] std::vector<event_ptr> read(storage::event_offset after, storage::event_offset through,
                                            std::size_t count_max) const {
    const auto offset_of = [](const event_ptr& event) { return event->offset; };
    const std::lock_guard lock(mutex_);
    const auto first = std::ranges::upper_bound(events_, after, std::less{}, offset_of);
    const auto last = std::ranges::upper_bound(first, events_.end(), through, std::less{}, offset_of);
    return {first, first + std::min(last - first, static_cast<std::ptrdiff_t>(count_max))};
  }

  /// Calls `wake` after each add(), for as long as this object exists. It must not block or use this object.
  void follow(std::function<void()> wake) {
    const std::lock_guard lock(mutex_);
    followers_.push_back(std::move(wake));
  }

 private:
  mutable std::mutex mutex_;
  std::deque<event_ptr> events_;
  storage::event_offset end_;
  std::vector<std::function<void()>> followers_;
};

}  // namespace bv::runtime
