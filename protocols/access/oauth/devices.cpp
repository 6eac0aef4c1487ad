// A program without a browser shows a short code, which the person types into one. The code is the grant's id.
#include "protocols/access/oauth/oauth.hpp"
#include "protocols/edge/ids.hpp"

namespace bv::access {
namespace {

constexpr std::uint32_t device_life_s = 600, device_interval_s = 2;
constexpr std::string_view consonants = "BCDFGHJKLMNPQRSTVWXZ";  // they spell no word (RFC 8628 section 6.1)
constexpr std::size_t user_code_size = 8;
constexpr edge::rate codes_typed_max{10, std::chrono::minutes{10}};

std::string draw_user_code() {
  std::string code;
  while (code.size() < user_code_size)
    if (const auto drawn = static_cast<unsigned char>(edge::random_bytes(1)[0]) % 32u; drawn < consonants.size())
      code += consonants[drawn];
  return code.insert(user_code_size / 2, "-");
}

/// However it was typed.
std::string grant_of_code(std::string_view typed) {
  std::string id = "device-";
  for (const char c : typed)
    if (const auto capital = static_cast<char>(c & ~0x20); consonants.find(capital) != consonants.npos) id += capital;
  return id;
}

result<response> begin_on_device(const visit& at) {
  BV_ASSIGN(const auto of, authenticate_client(at));
  if (!of.is.device) return oauth_error("unauthorized_client", "this client is not registered for devices");
  BV_ASSIGN(const auto scopes, scopes_asked(at.around, of, at.field["scope"]));
  // Anybody may ask, and each leaves a grant behind.
  BV_TRY(at.around.limits.take("forms " + edge::throttle::party_at(at.address),
                               {at.around.limits.chosen().logins_per_address}));
  const auto code = draw_user_code(), id = grant_of_code(code);
  const auto begun = at.around.kept.tell<grant::contract>(
      of.tenant, id, grant::start{grant::kind::device, {of.name, scopes}, {}, device_life_s}, "");
  if (!begun) return begun.error().code == "grant_exists" ? begin_on_device(at) : failure(begun.error());
  const auto place = with_query(at.around.chosen.url + "/auth/device",
                                {{"tenant", of.tenant == entity_key::default_tenant ? "" : of.tenant}});
  return private_json({{"device_code", at.around.keys.ticket("device", {of.tenant, id})},
                       {"user_code", code},
                       {"verification_uri", place},
                       {"verification_uri_complete", with_query(place, {{"user_code", code}})},
                       {"expires_in", device_life_s},
                       {"interval", device_interval_s}});
}

response ask_for_code(const visit& at, const std::string& tenant, const std::string& wrong = {}) {
  const auto fields = hidden("tenant", tenant) +
                      input("The code that the device shows", "user_code", "text", "off", at.field["user_code"]);
  return page("Log a device in", complaint(wrong) + form("/auth/device", fields, "Continue"),
              wrong.empty() ? 200 : 400);
}

result<response> decide_on_device(const visit& at, const standing& session) {
  const auto& around = at.around;
  const auto id = grant_of_code(at.field["user_code"]), person = session.granted.approval.person;
  BV_TRY(around.limits.take("device codes " + person, codes_typed_max));
  BV_ASSIGN(const auto waiting, around.kept.look<grant::contract>(session.tenant, id));
  if (waiting.status != grant::status::pending || waiting.expires_at <= edge::machine_time())
    return ask_for_code(at, session.tenant, "this code is wrong or has expired");
  around.limits.give_back("device codes " + person, codes_typed_max);
  grounds unused;
  BV_ASSIGN(const auto to, find_client(around, session.tenant, waiting.terms.client, unused));
  if (at.field["answer"] == "no") {
    BV_TRY(around.kept.tell<grant::contract>(session.tenant, id, grant::revoke{"access_denied"}, person));
    return page("Denied", html::of("<p>The device is not logged in.</p>"));
  }
  if (at.field["answer"] != "yes")
    return page(
        "Allow this?",
        html::of("<p>Continue only if you started this login yourself and your device shows <code>{}</code>.</p>",
                 {at.field["user_code"]}) +
            consent_text(around, to, waiting.terms.scopes, session) +
            yes_or_no("/auth/device", hidden("tenant", session.tenant) + hidden("user_code", at.field["user_code"])));
  BV_ASSIGN(const auto by, approve(around, to, waiting.terms.scopes, session, true));
  BV_TRY(around.kept.tell<grant::contract>(session.tenant, id, grant::approve{by}, person));
  return page("Logged in", html::of("<p>You can go back to the device.</p>"));
}

result<response> visit_for_device(const visit& at) {
  BV_ASSIGN(const auto tenant, at.tenant());
  BV_ASSIGN(const auto session, at.session());
  if (!session || session->tenant != tenant)
    return to_login(tenant, with_query("/auth/device", {{"tenant", tenant}, {"user_code", at.field["user_code"]}}));
  return at.asked.verb == method::post ? decide_on_device(at, *session) : ask_for_code(at, tenant);
}

}  // namespace

void add_devices(site& to) {
  to.api(method::post, "/oauth/device", begin_on_device);
  to.page(method::get, "/auth/device", visit_for_device);
  to.form("/auth/device", visit_for_device);
}

}  // namespace bv::access
