#include "tools/server/lua/interpreter/inbox.hpp"

#include <time.h>

#include <utility>

#include "base/assert.hpp"

namespace bv::repl {

inbox::inbox() { BV_ASSERT(sem_init(&woken_, 0, 0) == 0, "a semaphore takes nothing that could be missing"); }

inbox::~inbox() { sem_destroy(&woken_); }

void inbox::post(message what) {
  bool first = false;
  {
    const std::lock_guard lock(mutex_);
    first = posted_.empty();
    posted_.push_back(std::move(what));
  }
  if (first) wake();
}

void inbox::wake() noexcept { sem_post(&woken_); }

std::vector<inbox::message> inbox::take() {
  const std::lock_guard lock(mutex_);
  return std::exchange(posted_, {});
}

bool inbox::empty() const {
  const std::lock_guard lock(mutex_);
  return posted_.empty();
}

std::vector<inbox::message> inbox::wait(steady_time at_most) {
  if (auto there = take(); !there.empty()) return there;
  const auto since = std::chrono::duration_cast<std::chrono::nanoseconds>(at_most.time_since_epoch()).count();
  const timespec until{since / 1'000'000'000, since % 1'000'000'000};
  // An early return does no harm: whoever waits looks again.
  sem_clockwait(&woken_, CLOCK_MONOTONIC, &until);
  return take();
}

}  // namespace bv::repl
