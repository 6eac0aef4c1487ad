#include "protocols/edge/door/credentials.hpp"

#include <algorithm>
#include <utility>

#include "base/base64url.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/vocabulary.hpp"
#include "base/text/split.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/edge/rights/authorize.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "runtime/clock.hpp"

namespace bv::edge {
namespace {

constexpr std::string_view dev_prefix = "dev.";
constexpr std::size_t token_size_max = 3 * 1024;  // it fits a header, and RPC's hello
constexpr std::int64_t ns_per_s = 1'000'000'000;

tl::unexpected<error> bad_token(std::string_view why) {
  return failure(error_kind::unauthenticated, "bad_token",
                 "the token " + std::string(why) + "; create one with `bv token`");
}

result<bearer> read_claims(std::string_view token) {
  using type = schema::json_node::type;
  if (token.size() > token_size_max) return bad_token("is longer than " + std::to_string(token_size_max) + " bytes");
  if (!token.starts_with(dev_prefix)) return bad_token("is not a token for auth mode dev");
  std::string text;
  if (!from_base64url(token.substr(dev_prefix.size()), text)) return bad_token("is not base64url after its dot");
  const auto tape = schema::json_tape::parse(text);
  if (!tape || tape->root().of != type::object) return bad_token("holds no JSON object");
  bearer found{.shown = proof::token, .all_tenants = true};
  for (const auto& member : schema::children_of(tape->root())) {
    if (member.key == "sub" && member.of == type::text && believed_principal(member.text, "sub"))
      found.principal = member.text;
    else if (member.key == "scope" && member.of == type::text)
      found.scopes = split(member.text, ' ');
    else if (member.key == "roles" && member.of == type::text)
      found.roles = split(member.text, ' ');
    else if (member.key == "exp" && member.of == type::integer && member.integer > 0)
      found.expires_at = timestamp{std::min(member.integer, INT64_MAX / ns_per_s) * ns_per_s};
    else
      return bad_token(
          "must contain only sub (a user id), scope and roles (space-separated) and exp (seconds since 1970)");
  }
  if (found.principal.empty()) return bad_token("has no user id in sub");
  found.limit = found.scopes;
  return found;
}

}  // namespace

timestamp machine_time() { return runtime::system_clock().now(); }

credentials::credentials(std::vector<std::string> operators, time_source now, checks with)
    : operators_(std::move(operators)),
      now_(std::move(now)),
      with_(std::move(with)),
      believed_(std::make_shared<const bearer>(bearer{.scopes = {"*:any"}, .all_tenants = true})) {}

bool credentials::is_ours(std::string_view token) const { return !believes() || token.starts_with(dev_prefix); }

void credentials::name(caller& who, std::string_view principal) const {
  who.principal_ = principal.empty() ? anonymous : principal;
  const bool by_name = believes() || who.is().shown == proof::name;
  who.is_operator_ = by_name ? std::ranges::count(operators_, who.principal_) > 0
                             : !who.acts_for_another() && std::ranges::count(who.is().roles, "admin") > 0;
}

result<caller> credentials::caller_of(const credential& shown, verifier::proven is) const {
  caller who;
  who.wire_ = shown.wire;
  who.address_ = shown.address;
  who.is_ = std::move(is);
  if (shown.by_operators_socket) who.source_ = runtime::origin::operators_socket;
  name(who, who.is().shown == proof::name ? shown.user : who.is().principal);
  BV_TRY(check_time(who));
  if (shown.user.empty() || shown.user == who.principal()) return who;
  if (believes()) return bad_token("is " + who.principal() + "'s, not " + std::string(shown.user) + "'s");
  return speak_for(who, shown.user);
}

result<caller> credentials::identify(const credential& shown) const {
  if (shown.token.empty() && (believes() || shown.by_operators_socket)) return caller_of(shown, believed_);
  if (believes()) {
    BV_ASSIGN(auto said, read_claims(shown.token));
    return caller_of(shown, std::make_shared<const bearer>(std::move(said)));
  }
  if (auto is = with_.verifies->known(shown)) return caller_of(shown, std::move(is));
  return failure(error_kind::unavailable, "not_known_yet", "the credential has to be looked up");
}

void credentials::identify(const credential& shown, std::function<void(result<caller>)> answer) const {
  if (auto known = identify(shown); !takes_time(known)) return answer(std::move(known));
  const auto place =
      with_.look_ups ? with_.look_ups->hold(claimant::at(shown.address, with_.look_ups->each())) : lease();
  if (!place) return answer(failure(place.error()));
  // Only those that turn out to be wrong are counted in the end.
  const auto guesses = "credentials " + throttle::party_at(shown.address);
  const rate allowed{with_.limits ? with_.limits->chosen().reads_per_address : 0};
  if (const auto taken = with_.limits ? with_.limits->take(guesses, allowed) : result<void>(); !taken)
    return answer(failure(taken.error()));
  with_.verifies->look_up(shown, [=, this, held = *place, wire = std::string(shown.wire),
                                  user = std::string(shown.user), address = std::string(shown.address),
                                  by_socket = shown.by_operators_socket](const result<verifier::proven>& is) {
    if (is && with_.limits) with_.limits->give_back(guesses, allowed);
    if (is) return answer(caller_of({wire, user, {}, by_socket, address}, *is));
    if (with_.audit && is.error().kind == error_kind::unauthenticated)
      with_.audit({entity_key::default_tenant, anonymous, "identify", {}, is.error().code, wire, address});
    answer(failure(is.error()));
  });
}

result<caller> credentials::speak_for(const caller& who, std::string_view principal) const {
  auto other = who;
  if (who.is().shown == proof::nothing)
    return failure(error_kind::unauthenticated, "login_required",
                   "a user ID alone is not accepted; send a bearer token or API key, or log in");
  if (who.is().shown != proof::name && principal != who.principal()) {
    if (believes() || who.acts_for_another() || who.reach_of("customer:represent") == reach::none) {
      if (with_.audit)
        with_.audit({who.tenant(), who.signature(), "represent", principal, "forbidden", who.wire(), who.address()});
      return failure(error_kind::forbidden, "forbidden",
                     "with this token " + who.principal() + " cannot act for another user");
    }
    auto acting = who.is();
    acting.scopes = with_.verifies->known({})->scopes;
    for (std::string_view scope : who.scopes())
      if (scope.ends_with(schema::vocabulary::for_anybodys))
        acting.scopes.emplace_back(scope.substr(0, scope.rfind(':')));
    acting.limit = acting.scopes;
    other.is_ = std::make_shared<const bearer>(std::move(acting));
  }
  name(other, principal);
  return other;
}

result<caller> credentials::in_tenant(const caller& who, std::string_view tenant) {
  BV_TRY(entity_key::make(tenant, "type", "id"));  // read models use the name as a key prefix
  BV_TRY(check_tenant_access(who, tenant));
  auto rights = who.is();
  rights.tenant = tenant;
  auto moved = who;
  moved.is_ = std::make_shared<const bearer>(std::move(rights));
  return moved;
}

caller credentials::declared(std::string_view wire, bearer is, bool is_operator) const {
  is.shown = proof::name;
  const auto rights = std::make_shared<const bearer>(std::move(is));
  auto who = caller_of({.wire = wire, .user = rights->principal}, rights).value();
  who.is_operator_ = is_operator;
  return who;
}

caller credentials::imagine(bearer is) const {
  return caller_of({.wire = "http"}, std::make_shared<const bearer>(std::move(is))).value();
}

result<void> credentials::check_time(const caller& who) const {
  if (who.is().revoked())
    return failure(error_kind::unauthenticated, "token_expired",
                   "the credential was revoked, or its permissions have changed");
  if (who.expires_at() == timestamp{} || now_() < who.expires_at()) return {};
  return failure(error_kind::unauthenticated, "token_expired", "the token expired at " + to_rfc3339(who.expires_at()));
}

std::string dev_token(std::string_view principal, const std::vector<std::string>& scopes, timestamp expires_at,
                      const std::vector<std::string>& roles) {
  std::string words, text = R"({"sub":)";
  for (const auto& one : scopes) words.append(words.empty() ? "" : " ").append(one);
  schema::append_json_string(text, principal);
  schema::append_json_string(text += R"(,"scope":)", words);
  if (!roles.empty()) schema::append_json_string(text += R"(,"roles":)", join(roles, " "));
  if (expires_at != timestamp{}) text.append(R"(,"exp":)").append(std::to_string(expires_at.ns / ns_per_s));
  return std::string(dev_prefix) + to_base64url(text + '}');
}

}  // namespace bv::edge
