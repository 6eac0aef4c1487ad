#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sim/plan/plan.hpp"
#include "sim/plan/source_hints.hpp"

/// What a domain tells the simulator of itself, which knows none by name. Its contracts say most: whatever aggregate
/// there is can be asked, crowded, recorded and judged as any entity is. The rest is here, and all of it may be missing.
namespace bv::sim {

class checker;
class domain_book;
class event_source;
class table_reader;
class workload;
struct entity_history;
struct history_verdict;
struct mutant;
struct recording;
struct workload_environment;

/// Name and one sentence of an invariant.
struct invariant_description {
  std::string_view name, says;
};
/// How to make its checker for a plan, which must outlive it. Several may have one name: each sees to a part of it.
struct invariant {
  invariant_description about;
  std::function<std::unique_ptr<checker>(const plan& of)> make;
};

/// A scenario that the program brings along.
struct shipped_scenario {
  std::string_view name;  ///< "happy_path"
  std::string_view file;  ///< "happy_path.toml"
  std::string_view text;
};

/// Things that are there when the clients begin, as a table of scenario files says them: [[shelf]].
struct prop_kind {
  struct number {
    std::string_view key;
    std::int64_t usual, min, max;
  };
  std::string_view word;  ///< the table's: "shelf"
  std::string_view name;  ///< the key of a thing's name: "sku". Fields that are called so may have it
  std::string_view type;  ///< the aggregate whose ids the names are: "inventory"
  std::vector<number> numbers;
  /// The steps that bring it about, done by somebody whom nothing disturbs.
  std::vector<client_step> (*make)(const prop& one);

  [[nodiscard]] prop usual() const;
};

/// A sequential model for entities of one type (sim/checkers/entity_history.hpp). Of all others only the version counts.
struct entity_model {
  std::string_view type;
  history_verdict (*judge)(const entity_history& of);
};

/// Which of a domain's scenarios show a deliberate bug of the platform, the likeliest first.
struct mutant_hint {
  std::string_view mutant;
  std::vector<std::string_view> scenarios;
};

/// Computes the approvals of a simulated service. `script` is the `body` of the scenario's response, or empty.
using service_responder = std::function<result<bytes>(bytes_view request, std::string_view script)>;

/// Clients and props for the explorer, as tables of a scenario file. It adds the topology, the limits and the faults.
struct declared_workload {
  std::uint32_t weight = 1;  ///< its share of the plans, relative to the other workloads of all domains
  std::string_view tables;
};

struct playbook {
  /// By service name. Each run works on its own copy.
  std::map<std::string, service_responder, std::less<>> service_doubles;
  std::vector<prop_kind> props;
  /// Reads tables of the domain's own, as [workload], and adds the clients that they stand for.
  void (*read_players)(table_reader& root, plan& drawn, std::uint64_t seed) = nullptr;
  /// Creates clients that are code instead of scripts (sim/run/workload.hpp). Null if the plan has none.
  std::unique_ptr<workload> (*make_workload)(const workload_environment& env) = nullptr;
  /// What is wrong with a plan that the contracts can't tell; contexts as check_scenario() has them.
  std::vector<error> (*check)(const plan& what) = nullptr;
  /// The id of one of the things that a crowd deals with, counted from 1; empty: as for any type.
  std::string (*id_of)(std::string_view type, std::uint64_t number, const plan& in) = nullptr;

  std::vector<invariant> invariants;
  std::unique_ptr<domain_book> (*open_book)() = nullptr;
  std::vector<entity_model> models;

  std::vector<mutant> (*mutants)() = nullptr;
  std::vector<mutant_hint> mutant_hints;
  std::span<const shipped_scenario> scenarios;
  /// What must be there from the start for people to do the same again who were watched at a running node since `began`.
  result<std::vector<prop>> (*props_for)(event_source& from, const std::vector<client_script>& people,
                                         timestamp began) = nullptr;
  /// Makes a scenario of what happened (sim/record/record.hpp).
  result<recording> (*record)(event_source& from, const std::string& saga, const domain_list& hosted) = nullptr;
  /// Empty: the explorer generates commands from the contracts (docs/develop/search-space.md).
  std::vector<declared_workload> workloads = {};
  /// The names of the scenarios that the explorer's strategy `storms` runs.
  std::vector<std::string_view> storms = {};
  source_hints hints = {};
  /// Time limits that no timer shows, such as that of a simulated service. The explorer's outages outlast each.
  std::vector<duration> timeouts = {};
};

/// Of the domains that have one.
std::vector<const playbook*> playbooks_of(const domain_list& hosted);
/// Null: no domain has such things.
const prop_kind* find_prop_kind(const domain_list& hosted, std::string_view word);
/// Names of the things of a kind, in the plan's order.
std::vector<std::string> props_called(const plan& in, std::string_view word);

/// What the domains have against a plan.
std::vector<error> check_by_domains(const plan& what);

/// The contracts of all that a simulated node hosts. They live as long as the list.
std::vector<const schema::aggregate_contract*> hosted_contracts(const domain_list& hosted);

/// The external services of the domains. The primary service is not among them.
std::vector<std::string_view> service_names(const domain_list& hosted);
/// Empty if no domain supplies one.
service_responder find_service_double(const domain_list& hosted, std::string_view service);
/// Error `service_without_double` unless each service has a double or a scripted response.
result<void> check_service_doubles(const plan& what);

/// The names of all sagas.
std::vector<std::string> saga_names(const domain_list& hosted);
/// The steps of one, in order; empty if there is no such saga.
std::vector<std::string> saga_steps(const domain_list& hosted, std::string_view saga);

/// By name.
std::vector<shipped_scenario> shipped_scenarios(const domain_list& hosted);

}  // namespace bv::sim
