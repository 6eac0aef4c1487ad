#include "sim/checkers/checker.hpp"

#include <algorithm>
#include <iterator>

#include "base/schema/nearest.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {
namespace {

/// Those of every run, then the domains' own.
std::vector<invariant> invariants(const domain_list& hosted) {
  std::vector<invariant> all{
      money_conserved(),     acknowledged_once(),     log_sound(),           sagas_end(),         timers_fire(),
      linearizable(),        last_state_is_the_log(), read_models_follow(),  bounded_memory(),    replicas_agree(),
      commits_are_safe(),    promises_kept(),         one_leader_a_term(),   served_when_level(), stale_is_committed(),
      one_state_a_version(), rejections_declared(),   schedules_fire_once(), traces_connected()};
  std::ranges::copy(region_invariants(), std::back_inserter(all));
  for (const auto* book : playbooks_of(hosted)) std::ranges::copy(book->invariants, std::back_inserter(all));
  return all;
}

result<void> check_names(const plan& of) {
  std::vector<std::string_view> known;
  for (const auto& one : invariants(of.hosted)) known.push_back(one.about.name);
  for (const auto& wanted : of.invariants) {
    if (std::ranges::find(known, wanted) != known.end()) continue;
    const auto near = schema::nearest_name(wanted, known);
    return failure(
        error_kind::invalid, "invariant_unknown",
        "there is no invariant '" + wanted + "'" +
            (near.empty() ? "; `bv sim list` shows all invariants" : "; did you mean '" + std::string(near) + "'?"),
        "invariants");
  }
  return {};
}

}  // namespace

result<std::vector<std::unique_ptr<checker>>> make_checkers(const plan& of) {
  BV_TRY(check_names(of));
  std::vector<std::unique_ptr<checker>> made;
  for (const auto& one : invariants(of.hosted))
    if (of.invariants.empty() || std::ranges::find(of.invariants, one.about.name) != of.invariants.end())
      made.push_back(one.make(of));
  return made;
}

std::vector<invariant_description> all_invariants(const domain_list& hosted) {
  std::vector<invariant_description> all;
  for (const auto& one : invariants(hosted))
    if (std::ranges::find(all, one.about.name, &invariant_description::name) == all.end()) all.push_back(one.about);
  return all;
}

}  // namespace bv::sim
