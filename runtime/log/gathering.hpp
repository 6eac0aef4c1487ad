#pragma once

#include <cstddef>
#include <functional>
#include <mutex>
#include <utility>

#include "base/result.hpp"

namespace bv::runtime {

/// Calls `all` after `count` calls of done(); with the first error if there was one. Threads: any.
class gathering {
 public:
  gathering(std::size_t count, std::function<void(result<void>)> all) : left_(count), all_(std::move(all)) {}

  void done(result<void> one) {
    std::unique_lock lock(mutex_);
    if (!one && outcome_) outcome_ = std::move(one);
    if (--left_ > 0) return;
    lock.unlock();
    all_(std::move(outcome_));
  }

 private:
  std::mutex mutex_;
  std::size_t left_;
  result<void> outcome_;
  std::function<void(result<void>)> all_;
};

}  // namespace bv::runtime
