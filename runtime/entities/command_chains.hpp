#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "runtime/gateway.hpp"

namespace bv::runtime {

/// The last recorded command of each chain that is being sent to one entity (command_link).
///
/// It is kept in memory only, so a new leader starts without any. The next command of a chain then fails, and its sender
/// starts a new chain with its first unfinished command.
class command_chains {
 public:
  /// Beyond this, the chain that was extended least recently is forgotten.
  static constexpr std::size_t chains_max = 16;

  [[nodiscard]] bool allows(command_link link) const {
    return link.after == 0 || std::ranges::find(ends_, link.after) != ends_.end();
  }

  /// Notes that the command's outcome is recorded. No effect if the command is out of order.
  void extend(command_link link) {
    if (link.id == 0 || !allows(link)) return;
    std::erase(ends_, link.after);
    if (ends_.size() == chains_max) ends_.erase(ends_.begin());
    ends_.push_back(link.id);
  }

 private:
  std::vector<std::uint64_t> ends_;
};

/// Its kind is not `unavailable`, because a node that forwards a command would repeat it until its deadline.
inline error out_of_order() {
  return {error_kind::overloaded, "out_of_order", "the previous command has no recorded outcome; nothing was done"};
}

}  // namespace bv::runtime
