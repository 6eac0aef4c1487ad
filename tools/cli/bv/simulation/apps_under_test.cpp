#include "tools/cli/bv/simulation/apps_under_test.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "base/schema/contract_builder.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/check_file.hpp"
#include "tools/cli/sim/find_scenario.hpp"
#include "tools/server/lua/defined/definitions.hpp"
#include "tools/server/lua/defined/lua_files.hpp"

namespace bv::tools {
namespace {

/// Whether a string constant in the Lua code is the name of something that only an absent application has.
bool mentions_absent_app(const domain_list& hosted) {
  const auto present = repl::callable_names(*hosted);
  const auto absent = repl::callable_names(app_choice_of(*hosted).off);
  for (const auto* const book : sim::playbooks_of(hosted))
    for (const auto& name : book->hints.names)
      if (absent.contains(schema::snake_case(name)) && !present.contains(schema::snake_case(name))) return true;
  return false;
}

bool suffices(const program& candidate, const sim_explore_options& search) {
  const auto hosted = repl::with_lua_files(candidate.domains, search.code.lua_files);
  if (!hosted || !check_schedules(**hosted) || mentions_absent_app(*hosted)) return false;
  const auto is_hosted = [&](const std::string& name) { return std::ranges::count(**hosted, name, &domain::name) > 0; };
  if (!std::ranges::all_of(search.domains, is_hosted)) return false;
  return search.workload.empty() || find_scenario(*hosted, search.workload).and_then(sim::check_file).has_value();
}

}  // namespace

std::vector<program> single_app_programs(const program& whole) {
  const auto& choice = app_choice_of(*whole.domains);
  if (choice.is_explicit || std::ranges::count(*whole.domains, nullptr, &domain::choice) > 0) return {};
  std::vector<app_names> lists{{}};
  for (const auto& name : choice.on) lists.push_back({name});
  std::vector<program> programs;
  for (const auto& list : lists)
    if (auto narrowed = with_apps(whole, list)) programs.push_back(*std::move(narrowed));
  std::ranges::stable_sort(programs, {}, [](const program& narrowed) { return narrowed.domains->size(); });
  return programs;
}

const program* smallest_sufficient(const std::vector<program>& candidates, const sim_explore_options& search) {
  if (!search.code.config_file.empty() || (search.code.lua_files.empty() && search.domains.empty())) return nullptr;
  const auto found =
      std::ranges::find_if(candidates, [&](const program& candidate) { return suffices(candidate, search); });
  return found == candidates.end() ? nullptr : &*found;
}

}  // namespace bv::tools
