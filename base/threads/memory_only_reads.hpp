#pragma once

#include <utility>

#include "base/result.hpp"

namespace bv {

/// While it exists, a table's get() on the current thread fails with `not_in_memory` instead of reading the disk.
/// It is a scope and not a parameter so that it passes through every cache and view in front of a table.
class memory_only_reads {
 public:
  memory_only_reads() : outer_(std::exchange(current_, this)) {}
  ~memory_only_reads() { current_ = outer_; }
  memory_only_reads(const memory_only_reads&) = delete;
  memory_only_reads& operator=(const memory_only_reads&) = delete;

  [[nodiscard]] static bool is_active() { return current_ != nullptr; }
  /// What a table returns instead of reading the disk. Needs is_active().
  [[nodiscard]] static tl::unexpected<error> miss() {
    current_->has_missed_ = true;
    return failure(error_kind::unavailable, "not_in_memory", "the row has to be read from the disk");
  }
  [[nodiscard]] bool has_missed() const { return has_missed_; }

 private:
  static inline thread_local memory_only_reads* current_ = nullptr;
  memory_only_reads* const outer_;
  bool has_missed_ = false;
};

}  // namespace bv
