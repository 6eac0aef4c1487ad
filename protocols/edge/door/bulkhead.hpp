#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "protocols/edge/door/shares.hpp"
#include "protocols/edge/rights/caller.hpp"

namespace bv::edge {

/// Room for requests in flight, as in one shard, of which nobody gets all: neither a caller, nor a wire, nor all of them
/// together. Operators are not counted. Threads: any.
class bulkhead {
 public:
  bulkhead(std::size_t room, const shares& each);

  /// To be given back once.
  struct place {
    std::uint64_t caller = 0, wire = 0;
    bool counted = false;
  };
  /// Error `overloaded`, which says whose share is used up.
  [[nodiscard]] result<place> take(const caller& who);
  void give_back(const place& taken);

 private:
  using counts = std::unordered_map<std::uint64_t, std::size_t>;  ///< by hash of the name

  const std::size_t of_caller_max_, of_wire_max_, of_all_max_;
  std::mutex guard_;
  counts of_callers_, of_wires_;
  counts::node_type spare_;  ///< removed from of_callers_ with a count of 0, and reused for the next caller
  std::size_t of_all_ = 0;
};

}  // namespace bv::edge
