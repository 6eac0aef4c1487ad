#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocols/access/callers/environment.hpp"
#include "protocols/identity/contracts/client.hpp"
#include "protocols/identity/contracts/grant.hpp"
#include "protocols/identity/contracts/person.hpp"

/// How people, clients and grants stand now. What does not stand is told as `bad_token`; other errors are those of records.
namespace bv::access {

namespace client = identity::client;
namespace grant = identity::grant;
namespace person = identity::person;

/// What a credential rests on, gathered while it is looked up.
using grounds = std::vector<edge::revocation>;

template <class Contract>
result<seen<typename Contract::state_type>> look_and_watch(const environment& around, std::string_view tenant,
                                                           std::string_view id, grounds& on) {
  if (const auto entity = entity_key::make(tenant, Contract::reflection().name(), id))
    on.push_back(around.revoked.watch(*entity));
  return around.kept.look<Contract>(tenant, id);
}

/// The client that every tenant has: `bv login`.
inline constexpr std::string_view command_line_client = "bv";

struct known_client {
  std::string tenant, name;
  client::registration is;
  timestamp since;

  /// As it is called in OAuth: `shop`, or `acme.shop` if it is not the default tenant's.
  [[nodiscard]] std::string id() const { return tenant == entity_key::default_tenant ? name : tenant + "." + name; }
  [[nodiscard]] bool has_secret() const { return !is.secret_hash.empty() || !is.secret_from.empty(); }
};
result<known_client> find_client(const environment& around, std::string_view tenant, std::string_view name,
                                 grounds& on);
result<known_client> find_client(const environment& around, std::string_view id, grounds& on);

result<person::state> active_person(const environment& around, std::string_view tenant, std::string_view id,
                                    grounds& on);
/// With `customer`.
words roles_of(const person::state& he);

/// A grant, with all that it needs to count: its person, his session, his consent, its client.
struct standing {
  std::string tenant, id;
  grant::state granted;
  person::state he;
  std::optional<known_client> client = {};  ///< a session has none
  grounds on = {};

  /// `scopes`: of a token.
  [[nodiscard]] edge::bearer bearer(const role_book& roles, std::optional<words> scopes = {}) const;
};
/// Of one that is approved or active, and has not expired.
result<standing> standing_of(const environment& around, std::string_view tenant, std::string_view id);

/// What an access token of the node's own provider proves. Errors also: `token_expired`.
result<edge::bearer> check_own_token(const environment& around, const jws& token);

}  // namespace bv::access
