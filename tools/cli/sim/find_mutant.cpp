#include "tools/cli/sim/find_mutant.hpp"

#include <algorithm>
#include <string>

#include "base/schema/nearest.hpp"

namespace bv::tools {

result<void> require_mutants() {
  if (mutants_compiled_in) return {};
  return failure(error_kind::invalid, "no_mutants",
                 "this build has no deliberate bugs in it; make one: meson setup build-mutants -Dmutants=true && "
                 "ninja -C build-mutants bv; then use build-mutants/bv");
}

result<sim::mutant> find_mutant(const domain_list& hosted, std::string_view name) {
  BV_TRY(require_mutants());
  auto all = sim::all_mutants(hosted);
  for (const auto& mutant : sim::regression_mutants()) all.push_back(mutant);
  for (const auto& mutant : sim::evaluation_mutants()) all.push_back(mutant);
  const auto found = std::ranges::find(all, name, &sim::mutant::name);
  if (found != all.end()) return *found;
  std::vector<std::string_view> known;
  for (const auto& one : all) known.push_back(one.name);
  const auto close = schema::nearest_name(name, known);
  return failure(error_kind::invalid, "mutant_unknown",
                 "there is no mutant \"" + std::string(name) + "\"" +
                     (close.empty() ? "" : "; did you mean \"" + std::string(close) + "\"?"));
}

}  // namespace bv::tools
