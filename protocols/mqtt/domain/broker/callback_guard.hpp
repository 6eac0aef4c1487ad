#pragma once

#include <functional>
#include <memory>
#include <utility>

namespace bv::mqtt {

/// Brings callbacks from other threads to the server's thread, for as long as its owner exists.
class callback_guard {
 public:
  using poster = std::function<void(std::function<void()>)>;

  explicit callback_guard(poster post) : post_(std::move(post)) {}
  callback_guard(const callback_guard&) = delete;
  callback_guard& operator=(const callback_guard&) = delete;

  /// A function for any thread that posts `job(arguments…)`.
  template <class Job>
  [[nodiscard]] auto wrap(Job job) const {
    return [post = post_, alive = std::weak_ptr(alive_), job = std::move(job)](auto... arguments) {
      post([alive, job, ... arguments = std::move(arguments)] {
        if (!alive.expired()) job(arguments...);
      });
    };
  }

 private:
  const poster post_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::mqtt
