#pragma once

#include <mutex>
#include <optional>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::runtime {

/// A small value that survives a crash. Both calls block on the disk. Threads: any, one call at a time.
class durable_cell {
 public:
  virtual ~durable_cell() = default;
  /// Nothing if the cell was never written.
  virtual result<std::optional<bytes>> read() = 0;
  /// Replaces the value atomically. It is durable when the call returns.
  virtual result<void> write(bytes_view value) = 0;
};

/// For the simulator and tests.
class memory_cell final : public durable_cell {
 public:
  result<std::optional<bytes>> read() override {
    const std::lock_guard lock(mutex_);
    return value_;
  }
  result<void> write(bytes_view value) override {
    const std::lock_guard lock(mutex_);
    value_ = bytes(value);
    return {};
  }

 private:
  std::mutex mutex_;
  std::optional<bytes> value_;
};

}  // namespace bv::runtime
