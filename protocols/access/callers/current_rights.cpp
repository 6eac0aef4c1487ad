#include "protocols/access/callers/current_rights.hpp"

#include "protocols/access/callers/api_keys.hpp"
#include "protocols/edge/rights/credential_name.hpp"

namespace bv::access {
namespace {

result<edge::bearer> current_user_rights(const environment& env, const edge::past_caller& caller) {
  grounds unused;
  BV_ASSIGN(const auto user, active_person(env, caller.tenant, caller.principal, unused));
  return env.roles.bearer_with(edge::proof::token, caller.tenant, caller.principal, roles_of(user));
}

/// An app has at most the scopes that it is registered for and that the user has consented to.
result<edge::bearer> current_app_rights(const environment& env, const edge::past_caller& caller) {
  const auto name = caller.credential.substr(edge::app_credential_prefix.size());
  if (name == command_line_client) return current_user_rights(env, caller);  // the user themselves, as in a browser
  grounds unused;
  BV_ASSIGN(const auto user, active_person(env, caller.tenant, caller.principal, unused));
  BV_ASSIGN(const auto app, find_client(env, caller.tenant, name, unused));
  const auto* const consent = user.consents.find(name);
  if (!consent) return bad_token("was revoked");
  return env.roles.bearer_with(edge::proof::token, caller.tenant, caller.principal, roles_of(user),
                               edge::narrowed(app.is.scopes, consent->scopes));
}

/// Certificates and OAuth clients share one prefix.
result<edge::bearer> current_client_rights(const environment& env, const edge::past_caller& caller) {
  const auto name = caller.principal.substr(client_prefix.size());
  for (const auto& certificate : env.chosen.certificates)
    if (certificate.name == name && certificate.tenant == caller.tenant)
      return env.roles.bearer_with(edge::proof::certificate, caller.tenant, caller.principal, certificate.roles);
  grounds unused;
  BV_ASSIGN(const auto app, find_client(env, caller.tenant, name, unused));
  return env.roles.bearer_with(edge::proof::token, caller.tenant, caller.principal, app.is.roles, app.is.scopes);
}

}  // namespace

result<std::optional<edge::bearer>> current_rights(const environment& env, const edge::past_caller& caller) {
  if (env.keys.is_erased(caller.tenant, caller.principal)) return bad_token("belongs to an erased principal");
  const auto known = [](edge::bearer rights) {
    rights.rests_on.clear();  // the result describes this moment
    return std::optional(std::move(rights));
  };
  if (caller.credential.starts_with(edge::app_credential_prefix)) return current_app_rights(env, caller).map(known);
  if (!caller.credential.empty()) return api_key_rights(env, caller.tenant, caller.credential).map(known);
  if (caller.principal.starts_with(person_prefix)) return current_user_rights(env, caller).map(known);
  if (caller.principal.starts_with(client_prefix)) return current_client_rights(env, caller).map(known);
  return std::nullopt;
}

}  // namespace bv::access
