// Codes of an authenticator app, and those that stand in for it when it is lost.
#include <zint.h>

#include "base/base64url.hpp"
#include "base/text/percent.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/access/crypto/symmetric.hpp"
#include "protocols/access/crypto/totp.hpp"
#include "protocols/access/pages/pages.hpp"
#include "protocols/edge/ids.hpp"
#include "runtime/refusal.hpp"

namespace bv::access {
namespace {

constexpr std::size_t recovery_codes = 10, recovery_code_bytes = 10, totp_secret_bytes = 20;
/// Only who has the password, or the mail, gets to try: so nobody else can use them up.
constexpr edge::rate code_tries_max{5, std::chrono::minutes{15}};

/// However it was typed.
std::string plain_code(std::string_view typed) {
  std::string code;
  for (const char c : typed)
    if (c != ' ' && c != '-') code += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return code;
}

std::string recovery_hash(const environment& around, const std::string& person, std::string_view code) {
  return around.keys.keyed_hash("recovery", person + "/" + plain_code(code));
}

html qr_code(const std::string& text) {
  const owned<zint_symbol, ZBarcode_Delete> symbol(ZBarcode_Create());
  symbol->symbology = BARCODE_QRCODE;
  if (ZBarcode_Encode_and_Buffer_Vector(symbol.get(), raw(text), static_cast<int>(text.size()), 0) >= ZINT_ERROR)
    return {};
  const auto number = [](float it) { return std::to_string(static_cast<int>(it)); };
  std::string path;
  for (const auto* bar = symbol->vector->rectangles; bar; bar = bar->next)
    path += "M" + number(bar->x) + " " + number(bar->y) + "h" + number(bar->width) + "v" + number(bar->height) + "h-" +
            number(bar->width) + "z";
  return html::of(
      R"(<svg class="qr" role="img" aria-label="The key as a QR code" viewBox="0 0 {} {}"><path d="{}"/></svg>)",
      {number(symbol->vector->width), number(symbol->vector->height), path});
}

response setup_page(const visit& at, const standing& session, const bytes& secret, const std::string& wrong = {}) {
  std::string label;
  append_percent_encoded(label, session.he.email);
  const auto uri =
      with_query("otpauth://totp/" + label, {{"secret", to_base32(secret)}, {"issuer", at.host(session.tenant)}});
  const auto kept =
      at.around.keys.ticket("new codes", {session.id, secret}, edge::machine_time() + std::chrono::minutes{15});
  return page(
      "Set up an authenticator app",
      complaint(wrong) + qr_code(uri) +
          html::of(R"(<p>Scan this, <a href="{}">open it in the app</a>, or type <code id="secret">{}</code>.</p>)",
                   {uri, to_base32(secret)}) +
          form("/auth/codes",
               hidden("secret", kept) + input("The code shown by the app", "code", "text", "one-time-code"), "Enable"),
      wrong.empty() ? 200 : 400);
}

result<response> offer_codes(const visit& at, const standing& session) {
  return setup_page(at, session, edge::random_bytes(totp_secret_bytes));
}

result<response> take_up_codes(const visit& at, const standing& session) {
  const auto now = edge::machine_time();
  const auto kept = at.around.keys.fields_of("new codes", at.field["secret"], now);
  if (!kept || kept->at(0) != session.id) return offer_codes(at, session);
  const auto step = totp_step(kept->at(1), plain_code(at.field["code"]), now);
  if (!step) return setup_page(at, session, kept->at(1), "the code is wrong; check the clock of your phone");
  const auto& id = session.granted.approval.person;
  person::set_codes wish{to_base64url(kept->at(1)), *step, {}};
  html shown;
  while (wish.recovery.size() < recovery_codes) {
    const auto code = to_base32(edge::random_bytes(recovery_code_bytes)).insert(12, "-").insert(8, "-").insert(4, "-");
    wish.recovery.push_back(recovery_hash(at.around, id, code));
    shown += html::of("<li><code>{}</code></li>", {code});
  }
  BV_TRY(at.around.kept.tell<person::contract>(session.tenant, id, std::move(wish), id));
  return page(
      "Keep these codes",
      html::of(
          R"(<p>Each code can be used once instead of the app. They are not shown again.</p><ul>{}</ul><p><a href="/auth/account">Continue</a></p>)",
          {shown}));
}

}  // namespace

html second_factor_field() {
  return input("The code of your authenticator app, or a recovery code", "code", "text", "one-time-code");
}

result<void> use_second_factor(const visit& at, const std::string& tenant, const account& he) {
  const auto tries = "codes " + tenant + he.id, code = plain_code(at.field["code"]);
  BV_TRY(at.around.limits.take(tries, code_tries_max));
  const auto step = he.he.code_secret.empty()
                        ? std::nullopt
                        : totp_step(strict_base64url(he.he.code_secret).value_or(""), code, edge::machine_time());
  const auto use = step ? person::command(person::use_code{*step})
                        : person::command(person::use_recovery{recovery_hash(at.around, he.id, code)});
  const auto told = at.around.kept.tell<person::contract>(tenant, he.id, use, he.id);
  if (told) return at.around.limits.give_back(tries, code_tries_max), result<void>();
  if (!runtime::is_refusal(told.error().kind)) return failure(told.error());
  at.audit(tenant, he.id, "login", "bad_code");
  return failure(error_kind::forbidden, "bad_code", told.error().message);
}

void add_second_factor(site& to) {
  to.page(method::get, "/auth/codes", [](const visit& at) { return with_session(at, true, offer_codes); });
  to.form("/auth/codes", [](const visit& at) { return with_session(at, true, take_up_codes); });
}

}  // namespace bv::access
