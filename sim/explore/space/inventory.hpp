#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "sim/plan/scenario/scenario.hpp"
#include "sim/plan/source_hints.hpp"

namespace bv::sagas {
struct definition;
}

namespace bv::sim::space {

struct weighted_workload {
  std::uint32_t weight = 1;
  scenario tables;
  domain_list small_hosted = {};  ///< what its small worlds host; null: all domains
};

/// What the domains offer to a plan. The pointers live as long as `hosted`.
struct inventory {
  domain_list hosted;
  std::vector<const schema::aggregate_contract*> contracts;  ///< of all hosted domains
  std::vector<std::string> domain_names;                     ///< those that get a workload
  std::vector<weighted_workload> workloads;                  ///< each plan has one of them, if there are any
  std::vector<const schema::aggregate_contract*> crowd_types;
  std::vector<const sagas::definition*> started_sagas;  ///< that clients start with a generated input
  /// Those of `started_sagas` that another workflow may start, as far as the hints can tell.
  std::set<std::string> possible_children;
  /// The commands of `crowd_types` that clients may send.
  std::vector<std::pair<const schema::aggregate_contract*, const schema::command_type*>> commands;
  std::vector<const schema::aggregate_contract*> tested_types;  ///< of the domains that get a workload
  std::vector<const sagas::definition*> tested_sagas;           ///< likewise; the versions that new runs use
  /// The domains whose untested parts are reported: the user's own, or else all that get a workload.
  std::vector<const domain*> reported;
  source_hints hints;
  std::vector<std::string> undeclared_services;  ///< HTTP services that sagas call, and no table declares
  std::optional<scenario> service_tables;        ///< only its [[service]] and [[expect_calls]] tables are used
  std::vector<std::string> probes;               ///< those of application code
  duration saga_deadline_max{};                  ///< of the step lists, which the settle phase waits for
  bool has_sagas = false;
  /// Whether all of the domains are the platform's. Only then are they known to be idle between distant timers, and to
  /// call the primary service.
  bool built_in = true;
  std::vector<std::string> warnings;

  /// Whether some requests come from the contracts, and not from a declared workload.
  [[nodiscard]] bool generates_requests() const { return !commands.empty() || !started_sagas.empty(); }
  [[nodiscard]] bool tests(const schema::aggregate_contract& type) const {
    return std::ranges::count(tested_types, &type) > 0;
  }
  /// Of `tested_sagas`, or null.
  [[nodiscard]] const sagas::definition* find_saga(std::string_view name) const;
};

/// Arguments and errors are those of search_space::create().
result<inventory> take_inventory(const domain_list& hosted, const std::vector<std::string>& domains,
                                 const std::optional<scenario>& base, const std::vector<domain_list>& subsets);

}  // namespace bv::sim::space
