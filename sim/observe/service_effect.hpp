#pragma once

#include <string>

#include "base/bytes.hpp"
#include "base/time.hpp"

namespace bv::sim {

/// A request that a simulated service has accepted and did not recognize as a repetition.
struct service_effect {
  timestamp at;
  std::string key;
  std::string method, path;  ///< empty unless it is an HTTP service
  bytes body;
  std::string call_id = {};  ///< of the saga's call; `key` differs if the saga has set its own
  bytes response = {};       ///< its body
};

}  // namespace bv::sim
