// Most bugs need one fault at one moment. Random faults rarely hit it, but a run without faults shows all the moments
// that there are. The enumerator keeps these points, and tries each kind of point with each recipe in turn, as in
// lineage-driven fault injection (Alvaro et al., 2015). Then it starts again, with other runs that have the point.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/enumeration/recipes.hpp"

namespace bv::sim::explorer {

struct enumerated_plan {
  plan what;
  std::optional<extension> live;
  std::size_t recipe = 0;  ///< its index in recipes()
};

class enumerator {
 public:
  /// Further kinds of point are ignored.
  static constexpr std::size_t sites_max = 2000;

  /// `base` is the plan of a run that has passed. If it has a fault, only the points count that no run without has.
  void add(const plan& base, fault_points found, runtime::random_source& random);
  /// Nothing if no recipe applies to any point.
  std::optional<enumerated_plan> next(const space::inventory& domains, std::uint64_t seed);
  /// Accounts for the cost of a run of that recipe.
  void charge(std::size_t recipe, double cost) { spent_[recipe] += cost; }

 private:
  struct sample {
    std::shared_ptr<const plan> base;
    fault_point point;
    std::vector<duration> timeouts;
  };
  /// A kind of point in a kind of world.
  struct site {
    std::vector<sample> samples;
    std::uint64_t runs = 0;
    bool needs_fault = true;
    std::vector<std::uint32_t> attempts = std::vector<std::uint32_t>(recipes().size());  ///< by recipe
  };

  /// Of the sites to which the recipe applies, the one whose turn it is. Null if there is none.
  site* least_tried(std::size_t recipe, const space::inventory& domains, space::chooser& random);

  std::map<std::string, site> sites_;
  std::vector<double> spent_ = std::vector<double>(recipes().size());  ///< by recipe
};

/// The faults of a plan, including the tables for single calls.
std::size_t disturbances_of(const plan& what);

}  // namespace bv::sim::explorer
