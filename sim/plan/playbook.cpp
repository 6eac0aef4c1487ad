#include "sim/plan/playbook.hpp"

#include <algorithm>
#include <iterator>

#include "runtime/cluster/members.hpp"
#include "sagas/engine/domain.hpp"
#include "sim/plan/code_services.hpp"

namespace bv::sim {
namespace {

/// A plan may host nothing.
const std::vector<domain>& all_of(const domain_list& hosted) {
  static const std::vector<domain> none;
  return hosted ? *hosted : none;
}

}  // namespace

prop prop_kind::usual() const {
  prop made{.kind = std::string(word), .name = {}, .numbers = {}};
  for (const auto& one : numbers) made.numbers.push_back(one.usual);
  return made;
}

std::vector<const playbook*> playbooks_of(const domain_list& hosted) {
  std::vector<const playbook*> all;
  for (const auto& one : all_of(hosted))
    if (one.playbook) all.push_back(one.playbook.get());
  return all;
}

const prop_kind* find_prop_kind(const domain_list& hosted, std::string_view word) {
  for (const auto* book : playbooks_of(hosted))
    for (const auto& kind : book->props)
      if (kind.word == word) return &kind;
  return nullptr;
}

std::vector<std::string> props_called(const plan& in, std::string_view word) {
  std::vector<std::string> names;
  for (const auto& one : in.props)
    if (one.kind == word) names.push_back(one.name);
  return names;
}

std::vector<error> check_by_domains(const plan& what) {
  std::vector<error> all;
  for (const auto* book : playbooks_of(what.hosted))
    if (book->check != nullptr) std::ranges::move(book->check(what), std::back_inserter(all));
  return all;
}

std::vector<const schema::aggregate_contract*> hosted_contracts(const domain_list& hosted) {
  auto contracts = contracts_of(all_of(hosted));
  contracts.push_back(&runtime::members::contract::reflection());  // only a cluster has one
  return contracts;
}

std::vector<std::string_view> service_names(const domain_list& hosted) {
  std::vector<std::string_view> names;
  for (const auto& domain : all_of(hosted))
    for (const auto& service : domain.services) names.emplace_back(service->name());
  if (may_have_code_steps(hosted)) names.push_back(shared_code_service);
  return names;
}

service_responder find_service_double(const domain_list& hosted, std::string_view service) {
  if (service == shared_code_service) return [](bytes_view, std::string_view script) { return bytes(script); };
  for (const auto* book : playbooks_of(hosted))
    if (const auto found = book->service_doubles.find(service); found != book->service_doubles.end())
      return found->second;
  return {};
}

result<void> check_service_doubles(const plan& what) {
  for (const auto name : service_names(what.hosted))
    if (std::ranges::count(what.responses, name, &service_response::service) == 0 &&
        !find_service_double(what.hosted, name))
      return failure(error_kind::invalid, "service_without_double",
                     "the simulator never calls a real service, and \"" + std::string(name) +
                         "\" has no test double: add a [[service]] table with that name to the scenario, or pass a "
                         "double to bv::with_invariants()");
  return {};
}

std::vector<std::string> saga_names(const domain_list& hosted) {
  std::vector<std::string> all;
  for (const auto& one : all_of(hosted))
    for (const auto& each : one.definitions) all.push_back(each.name);
  return all;
}

std::vector<std::string> saga_steps(const domain_list& hosted, std::string_view saga) {
  std::vector<std::string> steps;
  for (const auto& one : all_of(hosted))
    for (const auto& each : one.definitions)
      if (each.name == saga)
        for (const auto& step : each.steps) steps.push_back(step.name);
  return steps;
}

std::vector<shipped_scenario> shipped_scenarios(const domain_list& hosted) {
  std::vector<shipped_scenario> all;
  for (const auto* book : playbooks_of(hosted)) std::ranges::copy(book->scenarios, std::back_inserter(all));
  std::ranges::sort(all, {}, &shipped_scenario::name);
  return all;
}

}  // namespace bv::sim
