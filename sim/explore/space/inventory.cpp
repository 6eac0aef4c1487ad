#include "sim/explore/space/inventory.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/probes/probe.hpp"
#include "sagas/engine/domain.hpp"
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

/// Whether `follower` reacts to an event of `source`, or its code names one of that domain's types.
bool depends_on(const domain& follower, const domain& source) {
  for (const auto& type : source.aggregates)
    if (follower.playbook && follower.playbook->hints.names.contains(type->contract().name())) return true;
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
    const auto needs_it = [&](const domain& other) { return !other.choice && depends_on(other, candidate); };
    if (is_application(candidate) ||
        (declares_workloads(candidate) && (!has_application || std::ranges::any_of(all, needs_it))))
      selected.push_back(&candidate);
  }
  return selected;
}

void add_crowd_type(inventory& found, const schema::aggregate_contract& type) {
  const auto before = found.commands.size();
  for (const auto& command : type.commands())
    if (!command.internal && command.sender != schema::sender::sagas && command.signal_seconds == 0)
      found.commands.emplace_back(&type, &command);
  if (found.commands.size() > before) found.crowd_types.push_back(&type);
}

bool is_started_by_code(const inventory& found, const sagas::definition& saga) {
  const auto schedules_it = [&](const domain& other) {
    return std::ranges::count(other.schedules, saga.name, &sagas::schedule::declaration::saga) > 0;
  };
  return found.hints.started_sagas.contains(saga.name) || std::ranges::any_of(*found.hosted, schedules_it);
}

/// A reaction, a schedule or a parent may be the only valid source of a saga's input, so such sagas are left to them.
void add_started_sagas(inventory& found, const domain& source) {
  for (const auto& saga : source.definitions) {
    if (found.find_saga(saga.name) != &saga || !saga.input_from_json) continue;
    if (!saga.users_can_start && (!source.reactions.empty() || is_started_by_code(found, saga))) continue;
    const auto may_start_it = [&](const sagas::definition* other) {
      return other != &saga && !found.hints.step_lines.contains(other->name);
    };
    if (!saga.users_can_start && std::ranges::any_of(found.tested_sagas, may_start_it))
      found.possible_children.insert(saga.name);
    if (saga.input_type)
      found.started_sagas.push_back(&saga);
    else
      found.warnings.push_back("the saga " + saga.name + " has no input type: start it from a client in --workload");
  }
}

/// The smallest of `subsets` that has the domain, or null.
domain_list smallest_host(const domain& source, const std::vector<domain_list>& subsets) {
  domain_list smallest;
  for (const auto& subset : subsets)
    if (std::ranges::count(*subset, source.name, &domain::name) > 0 && (!smallest || subset->size() < smallest->size()))
      smallest = subset;
  return smallest;
}

result<void> add_workloads(inventory& found, const domain& source, const std::vector<domain_list>& subsets) {
  if (!declares_workloads(source)) {
    for (const auto& type : source.aggregates) add_crowd_type(found, type->contract());
    add_started_sagas(found, source);
    return {};
  }
  for (const auto& declared : source.playbook->workloads) {
    BV_ASSIGN(auto tables, read_scenario("name = \"workload\"\n" + std::string(declared.tables),
                                         "a workload of " + source.name, found.hosted));
    found.workloads.push_back({declared.weight, std::move(tables), smallest_host(source, subsets)});
  }
  return {};
}

void describe_domain(inventory& found, const domain& source) {
  found.domain_names.push_back(source.name);
  found.built_in = found.built_in && source.choice != nullptr;
  found.has_sagas = found.has_sagas || !source.definitions.empty();
  for (const auto& type : source.aggregates) found.tested_types.push_back(&type->contract());
  for (const auto& saga : source.definitions) {
    const auto is_newer = [&](const sagas::definition& other) {
      return other.name == saga.name && !other.dormant && other.version > saga.version;
    };
    if (!saga.dormant && std::ranges::none_of(source.definitions, is_newer)) found.tested_sagas.push_back(&saga);
  }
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
  for (const auto& name : found.hints.services) {
    if (std::ranges::count(scripted, name, &service_response::service) > 0) continue;
    found.undeclared_services.push_back(name);
    found.warnings.push_back("the service " + name +
                             " responds with a made-up `id` only: give its responses as [[service]] in --workload");
  }
}

}  // namespace

const sagas::definition* inventory::find_saga(std::string_view name) const {
  const auto found = std::ranges::find(tested_sagas, name, &sagas::definition::name);
  return found == tested_sagas.end() ? nullptr : *found;
}

result<inventory> take_inventory(const domain_list& hosted, const std::vector<std::string>& domains,
                                 const std::optional<scenario>& base, const std::vector<domain_list>& subsets) {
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
  for (const auto* const book : playbooks_of(hosted)) found.hints.merge(book->hints);
  plan sample;
  if (base) sample = draw(*base, base->seeds.first);
  if (base && (!sample.clients.empty() || !sample.props.empty())) found.workloads.push_back({1, *base});
  const bool workload_is_given = !found.workloads.empty();
  for (const auto* source : selected) describe_domain(found, *source);
  for (const auto* source : selected) {
    if (!workload_is_given) BV_TRY(add_workloads(found, *source, subsets));
    if (found.built_in || !source->choice) found.reported.push_back(source);
  }
  const auto has_unknown_steps = [&](const sagas::definition* saga) {
    return saga->function && !found.hints.step_lines.contains(saga->name);
  };
  if (!found.built_in && std::ranges::any_of(found.tested_sagas, has_unknown_steps))
    found.warnings.emplace_back("the summary can list unreached steps only for step lists and Lua workflows");
  warn_of_missing_doubles(found, sample.responses);
  if (found.workloads.empty() && found.crowd_types.empty() && found.started_sagas.empty()) return nothing;
  return found;
}

}  // namespace bv::sim::space
