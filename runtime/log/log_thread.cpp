#include "runtime/log/log_thread.hpp"

#include <utility>

namespace bv::runtime {

log_thread::log_thread(event_log& log, wakes_function wakes, turn_function turn)
    : turn_(std::move(turn)),
      following_(log.follow([this, wakes = std::move(wakes)](storage::shard_id, const event_kinds& grown) {
        if (!awake_ && wakes(grown)) wake();
      })),
      thread_([this] { run(); }) {}

void log_thread::wake() {
  {
    const std::lock_guard lock(mutex_);
    if (awake_.exchange(true)) return;
  }
  changed_.notify_one();
}

void log_thread::run() {
  for (std::optional<duration> rest;; rest = turn_()) {
    std::unique_lock lock(mutex_);
    const auto due = [this] { return awake_ || stopping_; };
    if (rest)
      changed_.wait_for(lock, *rest, due);
    else
      changed_.wait(lock, due);
    if (stopping_) return;
    awake_ = false;
  }
}

void log_thread::stop() {
  following_.reset();
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

}  // namespace bv::runtime
