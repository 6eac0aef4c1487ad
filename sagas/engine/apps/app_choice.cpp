#include "sagas/engine/apps/app_choice.hpp"

#include <algorithm>

#include "base/schema/contract_builder.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/apps/hidden_types.hpp"
#include "sagas/engine/linking/link_domains.hpp"

namespace bv {

const app_choice& app_choice_of(const std::vector<domain>& hosted) {
  static const app_choice none;
  for (const auto& candidate : hosted)
    if (candidate.choice) return *candidate.choice;
  return none;
}

bool is_hosted(const app_names& apps, const app_names& on) {
  return apps.empty() || std::ranges::find_first_of(apps, on) != apps.end();
}

std::vector<domain> choose_domains(const std::vector<domain>& built_in, app_choice choice) {
  std::vector<domain> hosted;
  for (const auto& candidate : built_in)
    (is_hosted(candidate.apps, choice.on) ? hosted : choice.off).push_back(candidate);
  sagas::type_names hidden;
  for (const auto& absent : choice.off)
    for (const auto& type : absent.aggregates) hidden.insert(type->contract().name());
  const auto contracts =
      hidden.empty() || choice.on.empty() ? nullptr : std::make_shared<const sagas::contract_directory>(built_in);
  const auto shared = std::make_shared<const app_choice>(std::move(choice));
  for (auto& chosen : hosted) {
    chosen.choice = shared;
    if (contracts && !chosen.apps.empty()) sagas::hide_types(chosen, hidden, contracts);
  }
  return hosted;
}

const domain* find_domain_of(const std::vector<domain>& all, std::string_view type) {
  for (const auto& candidate : all)
    for (const auto& rules : candidate.aggregates)
      if (rules->contract().name() == type) return &candidate;
  return nullptr;
}

bool is_hidden_from(const domain& hosted, std::string_view type) {
  return !hosted.apps.empty() && hosted.choice && find_domain_of(hosted.choice->off, type);
}

bool have_same_origin(const schema::aggregate_contract& left, const schema::aggregate_contract& right) {
  return left.source().roots.front().getProto().getId() == right.source().roots.front().getProto().getId();
}

bool belongs_to_app_that_is_off(const std::vector<domain>& hosted, const schema::aggregate_contract& stored) {
  const auto* const owner = find_domain_of(app_choice_of(hosted).off, stored.name());
  return owner && std::ranges::any_of(owner->aggregates,
                                      [&](const auto& type) { return have_same_origin(type->contract(), stored); });
}

std::string how_to_free_name(const domain* owner) {
  if (!owner || owner->apps.empty()) return {};
  return ". To free the name, switch off the application" + std::string(owner->apps.size() > 1 ? "s " : " ") +
         join(owner->apps, " and ") +
         ": list only those that you need as `apps` in the config's [node] table or in the scenario, such as apps = "
         "[], or pass --apps none to the REPL or the simulator";
}

std::string to_toml_list(const app_names& apps) { return apps.empty() ? "[]" : "[\"" + join(apps, "\", \"") + "\"]"; }

}  // namespace bv
