#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "base/threads/nonblocking.hpp"

namespace bv {

/// Work that the current thread runs itself, in run(), instead of waking another thread for it (ADR 0048).
///
/// While an object exists, code on its thread may defer a turn to it. A deferred turn may keep others from running an
/// actor, so the thread must call run() soon, and must never wait for an actor in between.
class inline_turns {
 public:
  /// Handles at most `messages_max` messages, which may be 0, passes the rest to another thread, and returns how many it
  /// has handled. Must not block.
  using turn = std::function<std::size_t(std::size_t messages_max)>;

  static constexpr std::size_t turns_max = 64;
  static constexpr std::size_t messages_per_turn_max = 64;
  static constexpr std::size_t messages_per_run_max = 256;

  inline_turns() : outer_(std::exchange(current_, this)) {}
  ~inline_turns() {
    run();
    current_ = outer_;
  }
  inline_turns(const inline_turns&) = delete;
  inline_turns& operator=(const inline_turns&) = delete;

  /// Whether defer() may be called: the thread has an object, and it has room.
  [[nodiscard]] static bool accepts() {
    return current_ != nullptr && current_->turns_.size() + current_->last_.size() < turns_max;
  }
  /// Needs accepts(). The turn runs exactly once.
  static void defer(turn work) { current_->turns_.push_back(std::move(work)); }
  /// Needs accepts(). `action` runs exactly once, after all turns. It must not block or defer anything.
  static void defer_last(std::function<void()> action) { current_->last_.push_back(std::move(action)); }

  [[nodiscard]] bool empty() const { return turns_.empty() && last_.empty(); }

  /// Runs the turns in the order of defer(), including those that they defer. Call it with no lock held.
  void run() {
    const nonblocking_scope scope;
    auto messages_left = messages_per_run_max;
    // NOLINTNEXTLINE(modernize-loop-convert): a turn may append to the list
    for (std::size_t i = 0; i < turns_.size(); ++i) {
      const auto work = std::move(turns_[i]);
      messages_left -= work(std::min(messages_left, messages_per_turn_max));
    }
    turns_.clear();
    for (const auto& action : last_) action();
    last_.clear();
  }

 private:
  static inline thread_local inline_turns* current_ = nullptr;
  inline_turns* const outer_;
  std::vector<turn> turns_;
  std::vector<std::function<void()>> last_;
};

}  // namespace bv
