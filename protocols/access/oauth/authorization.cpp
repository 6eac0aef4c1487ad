//   /oauth/authorize ── no session ──> /auth/login ──┐
//          │  <──────────────────────────────────────┘
//          ├── no consent ──> a page, whose form comes back as /auth/consent
//          └──> the client, with a code
//
// Nothing is stored before the code: the request travels with the browser, and is checked anew each time.
#include <algorithm>
#include <charconv>

#include "protocols/access/crypto/symmetric.hpp"
#include "protocols/access/oauth/oauth.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/http_client/client.hpp"

namespace bv::access {
namespace {

constexpr std::uint32_t code_life_s = 60;
constexpr std::size_t nonce_size_max = 512;

/// Letter by letter; but a program on the person's own machine gets whichever port is free (RFC 8252 section 7.3).
bool is_registered(const known_client& of, const std::string& redirect) {
  const auto wanted = http_client::parse_trusted_url(redirect);
  return std::ranges::any_of(of.is.redirects, [&](const std::string& one) {
    const auto known = http_client::parse_trusted_url(one);
    return one == redirect ||
           (wanted && known && !wanted->server.tls && !known->server.tls && known->server.host != "localhost" &&
            known->server.host == wanted->server.host && known->target == wanted->target);
  });
}

result<void> check_request(const form_fields& said) {
  if (!said["request"].empty())
    return oauth_error("request_not_supported", "request objects are not supported; use request parameters");
  if (!said["request_uri"].empty())
    return oauth_error("request_uri_not_supported", "request objects are not supported; use request parameters");
  if (said["response_type"] != "code")
    return oauth_error(said["response_type"].empty() ? "invalid_request" : "unsupported_response_type",
                       "response_type must be code");
  if (!said["response_mode"].empty() && said["response_mode"] != "query")
    return oauth_error("invalid_request", "response_mode must be query");
  if (said["code_challenge_method"] != "S256" || strict_base64url(said["code_challenge"]).value_or("").size() != 32)
    return oauth_error("invalid_request", "PKCE is needed: code_challenge, with code_challenge_method S256");
  if (said["nonce"].size() > nonce_size_max || !schema::is_utf8(said["nonce"]))
    return oauth_error("invalid_request", "nonce must be text of at most 512 bytes");
  if (const auto prompt = split(said["prompt"], ' '); prompt.size() > 1 && has_word(prompt, "none"))
    return oauth_error("invalid_request", "prompt=none cannot be combined with other values");
  return {};
}

/// Whether his login is as recent as the client wants it. `asked_at`: a ticket of when he was sent to log in for that.
result<bool> is_recent_enough(const environment& around, const form_fields& said, const standing& session) {
  const auto logged_in_at = session.granted.approval.logged_in_at, now = edge::machine_time();
  if (const auto asked = around.keys.fields_of("asked at", said["asked_at"], now);
      asked && logged_in_at.ns >= std::stoll(asked->front()))
    return true;
  const auto prompt = split(said["prompt"], ' ');
  if (has_word(prompt, "login") || has_word(prompt, "select_account")) return false;
  const auto& age = said["max_age"];
  std::uint32_t age_s_max = 0;
  if (!age.empty() && std::from_chars(age.data(), age.data() + age.size(), age_s_max).ptr != age.data() + age.size())
    return oauth_error("invalid_request", "max_age must be a number of seconds");
  return age.empty() || now - logged_in_at <= std::chrono::seconds{age_s_max};
}

bool has_consented(const standing& session, const known_client& to, const words& scopes) {
  const auto* const given = session.he.consents.find(to.name);
  return given && given->since > to.since &&
         std::ranges::all_of(scopes, [&](const std::string& one) { return has_word(given->scopes, one); });
}

response back_to_client(const environment& around, const form_fields& said, parameters told) {
  return redirect(
      with_query(with_query(said["redirect_uri"], told), {{"state", said["state"]}, {"iss", around.chosen.url}}));
}

/// `answer`: of the consent page, if he comes from there.
result<response> go_on_with(const visit& at, const form_fields& said, const known_client& to, std::string_view answer) {
  const auto& around = at.around;
  BV_TRY(check_request(said));
  BV_ASSIGN(auto scopes, scopes_asked(around, to, said["scope"]));
  const auto prompt = split(said["prompt"], ' ');
  BV_ASSIGN(const auto session, at.session());
  BV_ASSIGN(const bool logged_in,
            session && session->tenant == to.tenant ? is_recent_enough(around, said, *session) : false);
  if (!logged_in && has_word(prompt, "none")) return oauth_error("login_required", "the user is not logged in");
  if (const auto now = edge::machine_time(); !logged_in)
    return to_login(to.tenant, with_query("/oauth/authorize?" + said.text("asked_at"),
                                          {{"asked_at", around.keys.ticket("asked at", {std::to_string(now.ns)},
                                                                           now + std::chrono::hours{1})}}));

  if (answer == "no") return oauth_error("access_denied", "the user denied the request");
  if (answer != "yes" && !to.is.trusted && (has_word(prompt, "consent") || !has_consented(*session, to, scopes))) {
    if (has_word(prompt, "none")) return oauth_error("consent_required", "the user's consent is required");
    return page("Allow this?", consent_text(around, to, scopes, *session) +
                                   yes_or_no("/auth/consent", hidden("request", said.text())));
  }
  BV_ASSIGN(const auto by, approve(around, to, scopes, *session, has_word(scopes, "offline_access")));
  const auto id = edge::random_hex(16);
  const grant::terms terms{to.name, std::move(scopes), said["redirect_uri"], said["code_challenge"], said["nonce"]};
  BV_TRY(around.kept.tell<grant::contract>(to.tenant, id, grant::start{grant::kind::code, terms, by, code_life_s},
                                           by.person));
  return back_to_client(around, said, {{"code", around.keys.ticket("code", {to.tenant, id})}});
}

/// Nobody is sent to an address before it is known to be the client's.
result<response> authorize_with(const visit& at, const form_fields& said, std::string_view answer) {
  grounds unused;
  const auto to = find_client(at.around, said["client_id"], unused);
  if (!to)
    return to.error().kind == error_kind::unauthenticated
               ? oauth_error("invalid_client", "the app that sent you here is not registered")
               : failure(to.error());
  if (!is_registered(*to, said["redirect_uri"]))
    return oauth_error("invalid_request", "the app requested a redirect_uri that it has not registered");
  auto told = go_on_with(at, said, *to, answer);
  if (told || told.error().kind != error_kind::invalid) return told;
  return back_to_client(at.around, said, {{"error", told.error().code}, {"error_description", told.error().message}});
}

}  // namespace

void add_authorization(site& to) {
  to.page(method::get, "/oauth/authorize", [](const visit& at) { return authorize_with(at, at.field, {}); });
  // A POST from another site has no cookie.
  to.page(method::post, "/oauth/authorize",
          [](const visit& at) { return result<response>(redirect("/oauth/authorize?" + at.field.text())); });
  to.form("/auth/consent", [](const visit& at) {
    return form_fields::parse(at.field["request"]).and_then([&](const form_fields& said) {
      return authorize_with(at, said, at.field["answer"]);
    });
  });
}

}  // namespace bv::access
