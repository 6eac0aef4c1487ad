// Which events go into the audit trail, and what it tells of each.
#include "base/schema/sagas/saga.hpp"
#include "base/text/split.hpp"
#include "protocols/identity/contracts/apikey.hpp"
#include "protocols/identity/contracts/audit_chain.hpp"
#include "protocols/identity/contracts/client.hpp"
#include "protocols/identity/contracts/grant.hpp"
#include "protocols/identity/contracts/issuer.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "protocols/identity/identity.hpp"

namespace bv::identity {
namespace {

std::string words(const std::vector<std::string>& all) { return join(all, " "); }

std::string detail_of(const auto&) { return {}; }
std::string detail_of(const person::roles_set& fact) { return words(fact.roles); }
std::string detail_of(const person::consent_given& fact) {
  return fact.consent.client + ": " + words(fact.consent.scopes);
}
std::string detail_of(const person::consent_withdrawn& fact) { return fact.client; }
std::string detail_of(const person::sso_login_recorded& fact) { return fact.sso.provider; }
std::string detail_of(const grant::approved& fact) {
  return (fact.client.empty() ? "login" : fact.client) + ": " + words(fact.approval.methods);
}
std::string detail_of(const grant::ended& fact) { return fact.person + ": " + fact.reason; }
std::string detail_of(const client::registered& fact) {
  return "roles: " + words(fact.registration.roles) + "; scopes: " + words(fact.registration.scopes);
}
std::string detail_of(const apikey::created& fact) {
  return fact.owner + "; roles: " + words(fact.roles) + "; scopes: " + words(fact.scopes);
}
std::string detail_of(const issuer::keys_dropped& fact) { return words(fact.ids); }
std::string detail_of(const issuer::key_destroyed& fact) { return fact.tenant + "/" + fact.person; }
std::string detail_of(const sagas::run::repaired& fact) {
  return std::string(to_string(fact.kind)) + ": " + fact.reason;
}
std::string detail_of(const sagas::run::redriven& fact) { return fact.reason.value_or(""); }
std::string detail_of(const sagas::run::discarded& fact) { return fact.reason; }

template <class Contract>
result<std::vector<sagas::call>> note(const runtime::logged_event& logged, bytes_view) {
  typename Contract::event_type happened;
  BV_TRY(Contract::decode(logged.payload, happened));
  audit::entry told{.at = logged.at,
                    .who = logged.principal,
                    .action = Contract::reflection().find_event(logged.ordinal)->type,
                    .about = std::string(logged.entity.type_and_id()),
                    .outcome = "ok",
                    .detail = std::visit([](const auto& fact) { return detail_of(fact); }, happened)};
  return std::vector{sagas::to<audit::contract>(std::string(audit::trail_id), audit::append{{std::move(told)}})};
}

template <class Contract, class... Facts>
void add(std::vector<sagas::reaction>& all) {
  for (const std::uint16_t ordinal : {schema::ordinal_of<typename Contract::event_type, Facts>()...})
    all.push_back({"audit", Contract::reflection().name(), ordinal, false, note<Contract>});
}

}  // namespace

std::vector<sagas::reaction> audited() {
  std::vector<sagas::reaction> all;
  add<person::contract, person::enrolled, person::sessions_ended, person::consent_given, person::consent_withdrawn,
      person::roles_set, person::suspended, person::resumed, person::password_set, person::passkey_added,
      person::passkey_removed, person::codes_set, person::codes_removed, person::recovery_used, person::erased,
      person::sso_login_recorded, person::email_changed>(all);
  add<grant::contract, grant::approved, grant::ended>(all);
  add<client::contract, client::registered, client::removed>(all);
  add<apikey::contract, apikey::created, apikey::revoked>(all);
  add<issuer::contract, issuer::keys_added, issuer::keys_dropped, issuer::key_destroyed>(all);
  add<sagas::run::contract, sagas::run::repaired, sagas::run::redriven, sagas::run::discarded>(all);
  return all;
}

}  // namespace bv::identity
