#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "runtime/note.hpp"

namespace bv::runtime {

/// Rate limit for notes that every request could cause. Within a window it passes each distinct note once, and a
/// bounded number of them. The next note that passes says how many were suppressed. Threads: one at a time.
class note_limiter {
 public:
  static constexpr duration window = std::chrono::seconds{10};
  static constexpr std::size_t notes_per_window_max = 10;

  /// `notes` must outlive it.
  explicit note_limiter(const note_handler& notes) : notes_(notes) {}

  void write(note entry, timestamp now) {
    if (now < window_began_ || now - window_began_ >= window) {
      window_began_ = now;
      passed_.clear();
    }
    if (passed_.size() >= notes_per_window_max || !passed_.emplace(entry.entity, entry.message).second) {
      ++suppressed_;
      return;
    }
    std::string message(entry.message);
    if (suppressed_ > 0) message += " (" + std::to_string(std::exchange(suppressed_, 0)) + " earlier lines suppressed)";
    entry.message = message;
    notes_(entry);
  }

 private:
  const note_handler& notes_;
  timestamp window_began_;
  std::set<std::pair<std::string, std::string>> passed_;  ///< entity and message
  std::size_t suppressed_ = 0;
};

}  // namespace bv::runtime
