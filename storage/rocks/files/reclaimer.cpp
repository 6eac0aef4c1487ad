#include "storage/rocks/files/reclaimer.hpp"

#include <chrono>
#include <utility>

namespace bv::storage {
namespace {

constexpr std::chrono::seconds reclaim_delay{2}, reclaim_retry_interval{30};
/// A pause is this many times as long as the run before it.
constexpr int reclaim_pause_factor = 3;

}  // namespace

reclaimer::reclaimer(task run, std::function<void(const std::string&)> on_note)
    : task_(std::move(run)), on_note_(std::move(on_note)) {}

void reclaimer::request() {
  const std::lock_guard lock(mutex_);
  is_requested_ = true;
  if (!thread_.joinable() && !is_stopping_) thread_ = std::thread([this] { run(); });
  wake_.notify_one();
}

void reclaimer::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  wake_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void reclaimer::run() {
  using clock = std::chrono::steady_clock;  // tidy-allow: clock: only paces background work
  const auto is_stopping = [this] { return is_stopping_.load(); };
  bool has_failed = false;
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return is_stopping_ || is_requested_; });
    if (wake_.wait_for(lock, reclaim_delay, is_stopping)) return;
    is_requested_ = false;
    lock.unlock();
    const auto start = clock::now();
    const auto done = task_(is_stopping_);
    if (!done && !has_failed && !is_stopping_ && on_note_)
      on_note_("the space of dropped shards has not been reclaimed yet: " + describe(done.error()));
    has_failed = !done;
    lock.lock();
    if (has_failed) is_requested_ = true;
    const clock::duration pause = has_failed ? reclaim_retry_interval : reclaim_pause_factor * (clock::now() - start);
    wake_.wait_for(lock, pause, is_stopping);
  }
}

}  // namespace bv::storage
