#include "protocols/access/callers/roles.hpp"

#include <algorithm>

#include "base/schema/restricted/redaction.hpp"
#include "base/schema/vocabulary.hpp"
#include "protocols/edge/policy/names.hpp"

namespace bv::access {
namespace {

void add_new(words& all, const words& more) {
  for (const auto& one : more)
    if (!one.empty() && std::ranges::count(all, one) == 0) all.push_back(one);
}

words names_in(const word_lists& lists) {
  words all;
  for (const auto& [name, list] : lists) all.push_back(name);
  return all;
}

std::string doc_of(const edge::element& action) {
  if (action.command) return action.command->doc;
  if (action.asked) return action.asked->doc();
  return action.is == edge::element::deed::read ? action.of->state().doc() : "";
}

}  // namespace

result<role_book> role_book::make(edge::policy::vocabulary& known, const settings& chosen) {
  role_book made;
  made.scopes_by_role_ = {{"anybody", {}}, {"guest", {}}, {"customer", {}}, {"staff", {}}, {"admin", {"*:any"}}};
  made.docs_["customer:represent"] = {"Acts for customers."};
  made.docs_[std::string(edge::saga_signal_scope)] = {"Starts, signals and reads the user's own runs of sagas."};
  made.docs_[std::string(schema::internal_fields_scope)] = {"Reads internal fields over RPC."};
  made.docs_[std::string(schema::secret_fields_scope)] = {"Reads secret fields, such as card tokens."};
  made.docs_[std::string(schema::retracted_fields_scope)] = {"Reads retracted fields, such as deleted messages."};
  for (const auto& action : known.actions()) add_new(made.docs_[std::string(action.scope)], {doc_of(action)});
  for (const auto* contract : known.aggregates)
    for (const auto& one : contract->grants()) add_new(made.scopes_by_role_[one.role], one.scopes);
  for (const auto& [role, scopes] : chosen.roles) add_new(made.scopes_by_role_[role], scopes);
  known.roles = names_in(made.scopes_by_role_);

  words scopes, roles;
  for (const auto& [role, its] : chosen.roles) add_new(scopes, its);
  for (const auto& one : chosen.issuers) add_new(roles, one.roles);
  for (const auto& one : chosen.certificates) add_new(roles, one.roles);
  if (const auto fit = made.check_scopes(scopes).and_then([&] { return made.check_roles(roles); }); !fit)
    return config::refused("[access]: " + fit.error().message);
  return made;
}

edge::bearer role_book::bearer_with(edge::proof shown, std::string tenant, std::string principal, words roles,
                                    std::optional<words> limit) const {
  words scopes;
  for (const auto& role : roles)
    if (const auto found = scopes_by_role_.find(role); found != scopes_by_role_.end()) add_new(scopes, found->second);
  if (limit) scopes = edge::narrowed(scopes, *limit);
  add_new(scopes, scopes_by_role_.at("anybody"));
  add_new(roles, {"anybody"});
  return {shown, std::move(principal), std::move(tenant), std::move(roles), std::move(scopes), std::move(limit)};
}

result<void> role_book::check_roles(const words& roles) const {
  for (const auto& one : roles)
    if (!scopes_by_role_.contains(one))
      return failure(error_kind::invalid, "unknown_role",
                     "there is no role " + one + edge::policy::hint(one, names_in(scopes_by_role_)));
  return {};
}

result<void> role_book::check_scopes(const words& scopes) const {
  for (auto one : scopes) {
    if (one.ends_with(schema::vocabulary::for_anybodys)) one.resize(one.rfind(':'));
    if (one != "*" && !docs_.contains(one))
      return failure(error_kind::invalid, "unknown_scope",
                     "there is no scope " + one + edge::policy::hint(one, names_in(docs_)));
  }
  return {};
}

}  // namespace bv::access
