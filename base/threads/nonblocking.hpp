#pragma once

#include <utility>

namespace bv {

/// While it exists, the current thread must not wait for the disk or for another thread: it serves sockets or the
/// journal. Scopes may nest.
class nonblocking_scope {
 public:
  nonblocking_scope() : was_active_(std::exchange(is_active_, true)) {}
  ~nonblocking_scope() { is_active_ = was_active_; }
  nonblocking_scope(const nonblocking_scope&) = delete;
  nonblocking_scope& operator=(const nonblocking_scope&) = delete;

  [[nodiscard]] static bool is_active() { return is_active_; }

 private:
  static inline thread_local bool is_active_ = false;
  const bool was_active_;
};

[[nodiscard]] inline bool may_block() { return !nonblocking_scope::is_active(); }

}  // namespace bv
