#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/explore/enumeration/fault_points.hpp"
#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/explore/workload/live_workload.hpp"

namespace bv::sim::explorer {

/// A plan that is getting a fault at one of its points.
struct faulted_plan {
  plan what;
  const fault_point& point;
  const std::vector<duration>& timeouts;
  std::uint32_t attempt;  ///< how often this kind of point has had this recipe before
  const space::inventory& domains;
  space::chooser& random;
  std::optional<extension> live = {};
};

/// One kind of fault, with the conditions under which a correct program survives it.
struct recipe {
  std::string_view name;
  std::uint32_t weight;  ///< its share of the enumeration's CPU time
  bool (*applies)(const plan& base, const fault_point& point, const space::inventory& domains);
  void (*apply)(faulted_plan& target);
};

std::span<const recipe> recipes();

}  // namespace bv::sim::explorer
