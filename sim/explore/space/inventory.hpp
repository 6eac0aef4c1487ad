#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "sim/plan/scenario/scenario.hpp"

namespace bv::sagas {
struct definition;
}

namespace bv::sim::space {

struct weighted_workload {
  std::uint32_t weight = 1;
  scenario tables;
};

/// What the domains offer to a plan. The pointers live as long as `hosted`.
struct inventory {
  domain_list hosted;
  std::vector<const schema::aggregate_contract*> contracts;  ///< of all hosted domains
  std::vector<std::string> domain_names;                     ///< those that get a workload
  std::vector<weighted_workload> workloads;                  ///< each plan has one of them, if there are any
  std::vector<const schema::aggregate_contract*> crowd_types;
  std::vector<const sagas::definition*> started_sagas;  ///< that clients start with a generated input
  std::optional<scenario> service_tables;               ///< only its [[service]] tables are used
  std::vector<std::string> probes;                      ///< those of application code
  duration saga_deadline_max{};                         ///< of the step lists, which the settle phase waits for
  bool has_sagas = false;
  /// Whether all of the domains are the platform's. Only then are they known to be idle between distant timers, and to
  /// call the primary service.
  bool built_in = true;
  std::vector<std::string> warnings;
};

/// Arguments and errors are those of search_space::create().
result<inventory> take_inventory(const domain_list& hosted, const std::vector<std::string>& domains,
                                 const std::optional<scenario>& base);

}  // namespace bv::sim::space
