#pragma once

#include <cstdint>

namespace bv::edge {

/// The table `[door]`: how much of the room for requests in flight may be taken, in per cent.
struct shares {
  std::uint32_t caller_percent = 50;  ///< by one principal, on all wires together
  std::uint32_t wire_percent = 75;    ///< by all who come over one protocol
  std::uint32_t all_percent = 90;     ///< by all callers; the rest is for operators and sagas
};

}  // namespace bv::edge
