#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/schema/cluster/region.hpp"
#include "base/time.hpp"

namespace bv::runtime::region {

/// The `[region]` table, and what a site needs of the others.
struct site_options {
  std::string deployment;
  std::string region;
  std::uint8_t number = 0;
  std::string node;                ///< `[node] id`
  role starts_as = role::primary;  ///< only for a data directory that has no stored role
  std::uint16_t shards = 16;       ///< of the main log
  std::string address;             ///< where the region links listen
  std::vector<std::string> nodes;  ///< the region addresses of all nodes of both regions
  std::string url;
  bool forwards_writes = true;
  duration handover_timeout = std::chrono::seconds{20};  ///< `switch_timeout_s`
};

}  // namespace bv::runtime::region
