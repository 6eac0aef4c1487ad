#include "protocols/access/callers/api_keys.hpp"

#include "actors/domains/identity/contracts/apikey.hpp"
#include "base/sha256.hpp"
#include "base/signature.hpp"
#include "protocols/access/crypto/symmetric.hpp"
#include "protocols/edge/ids.hpp"

namespace bv::access {

namespace apikey = identity::apikey;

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
  // It is drawn, not chosen: a quick hash is enough. The owner signs, so that its name is sealed with his key.
  BV_TRY(around.kept.tell<apikey::contract>(
      wish.tenant, id, apikey::create{wish.owner, wish.name, wish.scopes, wish.roles, until, to_hex(sha256(key))},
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
  if (kept.revoked) return bad_token("was revoked");
  if (kept.expires_at <= edge::machine_time())
    return failure(error_kind::unauthenticated, "token_expired", "the key expired at " + to_rfc3339(kept.expires_at));
  BV_ASSIGN(auto roles, kept.roles.empty() ? active_person(around, tenant, kept.owner, on).map(roles_of) : kept.roles);
  static_cast<void>(
      around.kept.tell<apikey::contract>(tenant, id, apikey::note_use{}, ""));  // a full disk keeps nobody from reading
  auto made = around.roles.bearer_with(edge::proof::key, tenant, kept.owner, std::move(roles), kept.scopes);
  made.expires_at = kept.expires_at;
  made.rests_on = std::move(on);
  return made;
}

}  // namespace bv::access
