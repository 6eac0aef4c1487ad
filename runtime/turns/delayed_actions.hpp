#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/time.hpp"

namespace bv::runtime {

/// What an actor has to do later, in the order in which it is due; of the same moment, in the order in which it came.
/// Belongs to one actor, which needs a single timer for all of it: the scheduler's clock is shared by all actors, and
/// a saga sets several timers that almost never ring.
class delayed_actions {
 public:
  /// If `wanted` is given, the action is dropped once that has expired.
  void add(timestamp due, std::function<void()> action, std::optional<std::weak_ptr<const bool>> wanted = {});
  /// When the first wanted action is due; nothing if there is none.
  [[nodiscard]] std::optional<timestamp> next();
  /// Runs what is due, as it stood when it was called: what the actions add waits for the next time.
  void run(timestamp now);

 private:
  struct entry {
    timestamp due;
    std::uint64_t number;
    std::function<void()> action;
    std::optional<std::weak_ptr<const bool>> wanted;
  };
  static bool later(const entry& a, const entry& b);

  std::vector<entry> heap_;
  std::uint64_t next_number_ = 0;
};

}  // namespace bv::runtime
