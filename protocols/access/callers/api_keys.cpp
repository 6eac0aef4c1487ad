#include "protocols/access/callers/api_keys.hpp"

#include "base/sha256.hpp"
#include "base/signature.hpp"
#include "protocols/access/crypto/symmetric.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/identity/contracts/apikey.hpp"
#include "protocols/identity/contracts/directory.hpp"

namespace bv::access {

namespace apikey = identity::apikey;

namespace {

/// A user's consent to an app. Giving it again after a withdrawal, or registering the app again, changes the times.
struct app_consent {
  timestamp since, client_since;
  words client_scopes;
};

result<app_consent> find_app_consent(const environment& around, const std::string& tenant, const std::string& owner,
                                     const std::string& client_name, grounds& on) {
  BV_ASSIGN(const auto user, active_person(around, tenant, owner, on));
  BV_ASSIGN(const auto app, find_client(around, tenant, client_name, on));
  const auto* const consent = user.consents.find(client_name);
  if (!consent) return bad_token("was revoked");
  return app_consent{consent->since, app.since, app.is.scopes};
}

result<edge::bearer> bearer_of_key(const environment& around, const std::string& tenant, const std::string& id,
                                   const apikey::state& key, grounds on) {
  if (key.revoked) return bad_token("was revoked");
  BV_ASSIGN(auto roles, key.roles.empty() ? active_person(around, tenant, key.owner, on).map(roles_of) : key.roles);
  auto scopes = key.scopes;
  if (!key.client.empty()) {
    BV_ASSIGN(const auto consent, find_app_consent(around, tenant, key.owner, key.client, on));
    if (consent.since != key.consent_since || consent.client_since != key.client_since) return bad_token("was revoked");
    scopes = edge::narrowed(consent.client_scopes, scopes);
  }
  auto made = around.roles.bearer_with(edge::proof::key, tenant, key.owner, std::move(roles), std::move(scopes));
  made.rests_on = std::move(on);
  made.api_key = id;
  return made;
}

}  // namespace

result<json::object> make_api_key(const environment& around, const key_wish& wish, std::string_view by) {
  constexpr double days_max = 3650;
  if (wish.scopes.empty()) return failure(error_kind::invalid, "unknown_scope", "a key needs scopes", "scopes");
  BV_TRY(around.roles.check_scopes(wish.scopes));
  BV_TRY(around.roles.check_roles(wish.roles));
  if (!(wish.days > 0 && wish.days <= days_max))
    return failure(error_kind::invalid, "bad_days", "a key can be valid for at most 3650 days", "days");
  const auto until = edge::machine_time() + std::chrono::duration_cast<duration>(wish.days * std::chrono::days{1});
  const auto id = edge::random_hex(8),
             key = std::string(api_key_prefix) + wish.tenant + "_" + id + "_" + edge::random_hex(32);
  app_consent consent;
  if (grounds unused; !wish.client.empty()) {
    BV_ASSIGN(consent, find_app_consent(around, wish.tenant, wish.owner, wish.client, unused));
  }
  // It is drawn, not chosen: a quick hash is enough. The owner signs, so that its name is sealed with his key.
  BV_TRY(around.kept.tell<apikey::contract>(
      wish.tenant, id,
      apikey::create{wish.owner, wish.name, wish.scopes, wish.roles, until, to_hex(sha256(key)), wish.client,
                     consent.since, consent.client_since},
      signature{wish.owner, by}.text()));
  return json::object{{"id", id}, {"key", key}, {"owner", wish.owner}, {"expiresAt", to_rfc3339(until)}};
}

result<edge::bearer> check_api_key(const environment& around, std::string_view key) {
  const auto parts = split(key, '_');
  if (parts.size() != 4 || !around.chosen.has_tenant(parts[1])) return bad_token("is not a known API key");
  const auto &tenant = parts[1], &id = parts[2];
  grounds on;
  BV_ASSIGN(const auto kept, look_and_watch<apikey::contract>(around, tenant, id, on));
  if (!same_secret(kept.hash, to_hex(sha256(key)))) return bad_token("is not a known API key");
  if (!kept.revoked && kept.expires_at <= edge::machine_time())
    return failure(error_kind::unauthenticated, "token_expired", "the key expired at " + to_rfc3339(kept.expires_at));
  BV_ASSIGN(auto made, bearer_of_key(around, tenant, id, kept, std::move(on)));
  static_cast<void>(
      around.kept.tell<apikey::contract>(tenant, id, apikey::note_use{}, ""));  // a full disk keeps nobody from reading
  made.expires_at = kept.expires_at;
  return made;
}

result<edge::bearer> api_key_rights(const environment& around, const std::string& tenant, const std::string& id) {
  BV_ASSIGN(const auto key, around.kept.look<apikey::contract>(tenant, id));
  return bearer_of_key(around, tenant, id, key, {});
}

result<void> revoke_api_keys(const environment& around, const std::string& tenant, const std::string& owner) {
  BV_TRY(around.kept.wait_until_current());
  identity::directory::my_keys query;
  do {
    identity::directory::keys_page page;
    BV_ASSIGN(const auto answer, around.my_keys.answer(encode(query), {{owner}}, tenant));
    BV_TRY(decode(answer, page));
    for (const auto& key : page.items)
      BV_TRY(around.kept.tell<apikey::contract>(tenant, key.id, apikey::revoke{}, owner));
    query.cursor = page.next_cursor;
  } while (query.cursor);
  return {};
}

}  // namespace bv::access
