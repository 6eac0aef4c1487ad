#include "protocols/edge/door/credentials.hpp"

#include <algorithm>
#include <utility>

#include "actors/runtime/clock.hpp"
#include "base/base64url.hpp"
#include "base/split.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/schema/json/json.hpp"
#include "protocols/schema/json/json_tape.hpp"

namespace bv::edge {
namespace {

constexpr std::string_view dev_prefix = "dev.";
constexpr std::size_t token_size_max = 3 * 1024;  // it fits a header, and RPC's hello
constexpr std::int64_t ns_per_s = 1'000'000'000;

struct claims {
  std::string principal;
  std::vector<std::string> scopes;
  timestamp expires_at;
};

tl::unexpected<error> bad_token(std::string_view why) {
  return failure(error_kind::unauthenticated, "bad_token", "the token " + std::string(why) + "; `bv token` makes one");
}

result<claims> read_claims(std::string_view token) {
  using type = schema::json_node::type;
  if (token.size() > token_size_max) return bad_token("is longer than " + std::to_string(token_size_max) + " bytes");
  if (!credentials::is_ours(token)) return bad_token("is none of auth mode dev");
  std::string text;
  if (!from_base64url(token.substr(dev_prefix.size()), text)) return bad_token("is not base64url behind its dot");
  const auto tape = schema::json_tape::parse(text);
  if (!tape || tape->root().of != type::object) return bad_token("holds no JSON object");
  claims found;
  for (const auto& member : schema::children_of(tape->root())) {
    if (member.key == "sub" && member.of == type::text && believed_principal(member.text, "sub"))
      found.principal = member.text;
    else if (member.key == "scope" && member.of == type::text)
      found.scopes = split(member.text, ' ');
    else if (member.key == "exp" && member.of == type::integer && member.integer > 0)
      found.expires_at = timestamp{std::min(member.integer, INT64_MAX / ns_per_s) * ns_per_s};
    else
      return bad_token("has a user id in sub, words in scope, seconds since 1970 in exp, and nothing else");
  }
  if (found.principal.empty()) return bad_token("names nobody in sub");
  return found;
}

}  // namespace

timestamp machine_time() { return runtime::system_clock().now(); }

credentials::credentials(std::vector<std::string> operators, time_source now)
    : operators_(std::move(operators)),
      now_(std::move(now)),
      all_scopes_(std::make_shared<const std::vector<std::string>>(1, "*:any")) {}

bool credentials::is_ours(std::string_view token) { return token.starts_with(dev_prefix); }

void credentials::name(caller& who, std::string_view principal) const {
  who.principal_ = principal.empty() ? anonymous : principal;
  who.is_operator_ = std::ranges::find(operators_, who.principal_) != operators_.end();
}

result<caller> credentials::identify(const credential& shown) const {
  caller who;
  who.wire_ = shown.wire;
  if (shown.by_operators_socket) who.source_ = runtime::origin::operators_socket;
  if (shown.token.empty()) {
    name(who, shown.user);
    who.scopes_ = all_scopes_;
    who.believed_ = true;
    return who;
  }
  BV_ASSIGN(auto said, read_claims(shown.token));
  if (!shown.user.empty() && shown.user != said.principal)
    return bad_token("is " + said.principal + "'s, not " + std::string(shown.user) + "'s");
  name(who, said.principal);
  who.scopes_ = std::make_shared<const std::vector<std::string>>(std::move(said.scopes));
  who.expires_at_ = said.expires_at;
  BV_TRY(check_time(who));
  return who;
}

result<caller> credentials::speak_for(const caller& who, std::string_view principal) const {
  if (!who.believed_ && principal != who.principal())
    return failure(error_kind::forbidden, "forbidden", "with a token " + who.principal() + " speaks for nobody else");
  auto other = who;
  name(other, principal);
  return other;
}

result<void> credentials::check_time(const caller& who) const {
  if (who.expires_at() == timestamp{} || now_() < who.expires_at()) return {};
  return failure(error_kind::unauthenticated, "token_expired",
                 "the token was good until " + to_rfc3339(who.expires_at()));
}

std::string dev_token(std::string_view principal, const std::vector<std::string>& scopes, timestamp expires_at) {
  std::string words, text = R"({"sub":)";
  for (const auto& one : scopes) words.append(words.empty() ? "" : " ").append(one);
  schema::append_json_string(text, principal);
  schema::append_json_string(text += R"(,"scope":)", words);
  if (expires_at != timestamp{}) text.append(R"(,"exp":)").append(std::to_string(expires_at.ns / ns_per_s));
  return std::string(dev_prefix) + to_base64url(text + '}');
}

}  // namespace bv::edge
