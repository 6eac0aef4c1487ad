#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace bv::sim {

/// A product that is there, in stock, when the clients begin: a [[shelf]] of a scenario.
struct shelf {
  std::string sku;
  std::uint32_t stock = 100;
  std::int64_t price_minor = 1250;  ///< USD cents
  friend bool operator==(const shelf&, const shelf&) = default;
};

/// Its table: product and stock are made by a client whom nothing disturbs.
prop_kind shelf_kind();

prop to_prop(const shelf& one);
std::vector<prop> to_props(const std::vector<shelf>& all);
std::vector<shelf> shelves_of(const plan& in);

}  // namespace bv::sim
