#pragma once

#include <chrono>

#include "base/time.hpp"

namespace bv::rpc {

/// What a client's deadlines are counted from.
inline timestamp wall_clock() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch())
              .count()};
}

}  // namespace bv::rpc
