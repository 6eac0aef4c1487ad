#pragma once

#include <cstdint>

namespace bv::sagas {

/// What `restarts` of a follower or a member holds. The stored number grows with `done`, so it can be compared.
struct restart_count {
  std::uint16_t done = 0;  ///< how often the parent's step has restarted the run
  bool has_more = false;   ///< it restarts the run again if that fails

  static restart_count from_stored(std::uint16_t stored) {
    return {static_cast<std::uint16_t>(stored / 2), stored % 2 != 0};
  }
  [[nodiscard]] std::uint16_t stored() const { return static_cast<std::uint16_t>(2 * done + (has_more ? 1 : 0)); }
};

}  // namespace bv::sagas
