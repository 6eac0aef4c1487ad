#include "sim/explore/space/inventory.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "base/probes/probe.hpp"
#include "sagas/engine/domain.hpp"
#include "sim/plan/crowd.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/table_reader.hpp"

namespace bv::sim::space {
namespace {

using selection = std::vector<const domain*>;

constexpr duration awaited_deadline_max = std::chrono::days{400};

bool declares_workloads(const domain& candidate) {
  return candidate.playbook && !candidate.playbook->workloads.empty();
}

bool is_application(const domain& candidate) {
  const auto takes_json = [](const sagas::definition& saga) { return static_cast<bool>(saga.input_from_json); };
  return !candidate.choice && (!candidate.aggregates.empty() || std::ranges::any_of(candidate.definitions, takes_json));
}

/// Whether `follower` reacts to an event of `source`.
bool reacts_to(const domain& follower, const domain& source) {
  for (const auto& reaction : follower.reactions)
    for (const auto& type : source.aggregates)
      if (type->contract().name() == reaction.type) return true;
  return false;
}

result<selection> select_named(const std::vector<domain>& all, const std::vector<std::string>& wanted) {
  selection selected;
  for (const auto& name : wanted) {
    const auto found = std::ranges::find(all, name, &domain::name);
    if (found == all.end()) {
      std::vector<std::string_view> known;
      known.reserve(all.size());
      for (const auto& candidate : all) known.emplace_back(candidate.name);
      return failure(error_kind::invalid, "domain_unknown",
                     "there is no domain " + in_quotes(name) + "; " + suggestion(name, known));
    }
    if (std::ranges::count(selected, &*found) == 0) selected.push_back(&*found);
  }
  return selected;
}

selection select_default(const std::vector<domain>& all) {
  const bool has_application = std::ranges::any_of(all, is_application);
  selection selected;
  for (const auto& candidate : all) {
    const auto needs_it = [&](const domain& other) { return is_application(other) && reacts_to(other, candidate); };
    if (is_application(candidate) ||
        (declares_workloads(candidate) && (!has_application || std::ranges::any_of(all, needs_it))))
      selected.push_back(&candidate);
  }
  return selected;
}

/// A large crowd shows which commands have no valid generated body.
void add_crowd_type(inventory& found, const schema::aggregate_contract& type) {
  plan empty;
  empty.hosted = found.hosted;
  crowd trial;
  trial.type = type.name();
  trial.users = 4;
  trial.entities = 1;
  trial.commands_max = 200;
  std::set<std::string> sent;
  for (const auto& client : make_crowd(trial, {.contracts = found.contracts, .in = empty}))
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step)) sent.insert(ask->command);
  for (const auto& command : type.commands())
    if (!command.internal && command.sender != schema::sender::sagas && !sent.contains(command.name))
      found.warnings.push_back("no valid body was found for " + type.name() + "." + command.name +
                               ": give its fields with a pattern a $Bv.example");
  if (!sent.empty()) found.crowd_types.push_back(&type);
}

/// A reaction may be the only valid source of a saga's input, so the sagas of a domain with reactions are left to them.
void add_started_sagas(inventory& found, const domain& source) {
  if (!source.reactions.empty()) return;
  for (const auto& saga : source.definitions) {
    if (saga.dormant || !saga.input_from_json) continue;
    if (saga.input_type)
      found.started_sagas.push_back(&saga);
    else
      found.warnings.push_back("the saga " + saga.name + " has no input type: start it from a client in --workload");
  }
}

result<void> add_workloads(inventory& found, const domain& source) {
  if (!declares_workloads(source)) {
    for (const auto& type : source.aggregates) add_crowd_type(found, type->contract());
    add_started_sagas(found, source);
    return {};
  }
  for (const auto& declared : source.playbook->workloads) {
    BV_ASSIGN(auto tables, read_scenario("name = \"workload\"\n" + std::string(declared.tables),
                                         "a workload of " + source.name, found.hosted));
    found.workloads.push_back({declared.weight, std::move(tables)});
  }
  return {};
}

void describe_domain(inventory& found, const domain& source) {
  found.domain_names.push_back(source.name);
  found.built_in = found.built_in && source.choice != nullptr;
  found.has_sagas = found.has_sagas || !source.definitions.empty();
  if (declares_workloads(source)) return;  // their tables set settle_max
  for (const auto& saga : source.definitions)
    if (!saga.function)
      found.saga_deadline_max = std::max(found.saga_deadline_max, std::min(saga.deadline, awaited_deadline_max));
}

void warn_of_missing_doubles(inventory& found, const std::vector<service_response>& scripted) {
  for (const auto name : service_names(found.hosted))
    if (!find_service_double(found.hosted, name) && std::ranges::count(scripted, name, &service_response::service) == 0)
      found.warnings.push_back("the service " + std::string(name) +
                               " responds with an empty body: pass a double to bv::with_invariants()");
}

}  // namespace

result<inventory> take_inventory(const domain_list& hosted, const std::vector<std::string>& domains,
                                 const std::optional<scenario>& base) {
  const auto nothing = failure(error_kind::invalid, "nothing_to_explore",
                               "no selected domain has a command that clients can send or a saga that they can start");
  if (!hosted) return nothing;
  BV_ASSIGN(auto selected, select_named(*hosted, domains));
  if (selected.empty()) selected = select_default(*hosted);

  inventory found;
  found.hosted = hosted;
  found.contracts = hosted_contracts(hosted);
  found.probes = declared_probes();
  found.service_tables = base;
  plan sample;
  if (base) sample = draw(*base, base->seeds.first);
  if (base && (!sample.clients.empty() || !sample.props.empty())) found.workloads.push_back({1, *base});
  const bool workload_is_given = !found.workloads.empty();
  for (const auto* source : selected) {
    describe_domain(found, *source);
    if (!workload_is_given) BV_TRY(add_workloads(found, *source));
  }
  warn_of_missing_doubles(found, sample.responses);
  if (found.workloads.empty() && found.crowd_types.empty() && found.started_sagas.empty()) return nothing;
  return found;
}

}  // namespace bv::sim::space
