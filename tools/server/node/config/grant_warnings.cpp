#include "tools/server/node/config/grant_warnings.hpp"

#include <array>
#include <memory>
#include <string_view>

#include "base/schema/nearest.hpp"
#include "base/schema/sagas/saga.hpp"
#include "protocols/access/callers/roles.hpp"

namespace bv::tools {

std::vector<std::string> grant_warnings(const std::vector<domain>& all) {
  constexpr std::array<std::string_view, 5> standard_roles{"anybody", "guest", "customer", "staff", "admin"};
  edge::policy::vocabulary known{contracts_of(all), {}, {}};
  known.aggregates.push_back(&sagas::run::contract::reflection());
  std::vector<std::unique_ptr<runtime::query_handler>> queries;
  for (const auto& hosted : all)
    for (const auto& view : hosted.views)
      for (const auto& make : view.queries) known.queries.push_back(&queries.emplace_back(make(nullptr))->contract());
  const auto roles = access::role_book::make(known, {});

  std::vector<std::string> warnings;
  const auto check = [&](const schema::aggregate_contract& contract, const schema::role_grant& grant) {
    const auto place = "the grants of '" + contract.name() + "' to the role " + grant.role + ": ";
    if (const auto near = schema::nearest_name(grant.role, standard_roles); !near.empty() && near != grant.role)
      warnings.push_back(place + "this is a new role; did you mean " + std::string(near) + "?");
    for (const auto& scope : grant.scopes)
      if (const auto found = roles->check_scopes({scope}); !found) warnings.push_back(place + found.error().message);
  };
  for (const auto& hosted : all) {
    // A built-in domain grants scopes of applications that may be off.
    if (hosted.choice || !roles) continue;
    for (const auto& type : hosted.aggregates)
      for (const auto& grant : type->contract().grants()) check(type->contract(), grant);
  }
  return warnings;
}

}  // namespace bv::tools
