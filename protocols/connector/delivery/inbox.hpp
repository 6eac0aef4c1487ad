#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

namespace bv::connector {

/// Brings answers from any thread to the one that has asked. It holds no more than there are questions. Those who answer
/// share it: they may be later than its reader's end.
class inbox : public std::enable_shared_from_this<inbox> {
 public:
  /// `wake` must not block.
  explicit inbox(std::function<void()> wake) : wake_(std::move(wake)) {}

  /// A handler for any thread, which has `then` called by work_off().
  template <class Then>
  auto handler(Then then) {
    return [self = shared_from_this(), then = std::move(then)](auto answer) {
      const std::lock_guard lock(self->guard_);
      if (!self->wake_) return;
      self->jobs_.push_back([then, answer = std::move(answer)] { then(answer); });
      self->wake_();
    };
  }

  void work_off() {
    std::unique_lock lock(guard_);
    const auto jobs = std::exchange(jobs_, {});
    lock.unlock();
    for (const auto& job : jobs) job();
  }

  /// Nobody is woken from here on.
  void close() {
    const std::lock_guard lock(guard_);
    wake_ = {};
  }

 private:
  std::mutex guard_;
  std::function<void()> wake_;
  std::vector<std::function<void()>> jobs_;
};

}  // namespace bv::connector
