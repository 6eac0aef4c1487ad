#include "protocols/notifications/pusher.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include "base/base64url.hpp"
#include "base/schema/validation.hpp"
#include "protocols/access/crypto/jwt.hpp"
#include "protocols/access/crypto/raw.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/notifications/push_cipher.hpp"

namespace bv::notifications {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::seconds push_within = 5s, push_kept_for = 72h, push_token_life = 12h;
/// Apple asks for at most one new token per hour.
constexpr std::chrono::seconds push_token_reused_for = 6h, push_pause_max = 24h;
constexpr std::size_t salt_size = 16, push_tokens_max = 1024, paused_endpoints_max = 4096;

result<std::string> parse_contact(std::string_view text) {
  if (schema::pattern("(mailto:[!-~]+@|https://)[!-~]+").matches(text)) return std::string(text);
  return config::refused("it must be a contact address for push services, such as mailto:ops@app.example");
}

config::problems check_push(const push_settings& chosen) {
  if (chosen.key.empty() == chosen.contact.empty()) return {};
  return {config::refused("web push needs both key and contact").value()};
}

config::problems check_push_key(const push_settings& chosen) {
  if (chosen.key.empty()) return {};
  const auto key = pusher::read_key(chosen.key);
  return key ? config::problems{} : config::problems{key.error()};
}

/// Some browsers pad it.
bytes decoded(std::string_view text) {
  bytes data;
  return from_base64url(text.substr(0, text.find('=')), data) ? data : bytes();
}

std::string public_point_of(const access::signature_key& key) {
  const auto parts = key.jwk();
  return to_base64url('\4' + decoded(access::text_in(parts, "x")) + decoded(access::text_in(parts, "y")));
}

/// The reason is kept in the log for ever, and so names no endpoint: that is personal.
letter::delivery judged(const std::string& device, const result<http_client::answer>& told) {
  using letter::outcome;
  if (!told) {
    const auto& code = told.error().code;
    const bool lasting = code == "bad_url" || code == "address_refused" || code == "insecure_address" ||
                         code == "bad_push_key" || code == "push_too_large";
    return {device, lasting ? outcome::refused : outcome::deferred, "push: " + code};
  }
  const auto status = told->status;
  if (status / 100 == 2) return {device, outcome::accepted, {}};
  const auto why = "the push service responded with " + std::to_string(status);
  if (status == 404 || status == 410) return {device, outcome::gone, why};
  return {device, status == 408 || status == 429 || status >= 500 ? outcome::deferred : outcome::refused, why};
}

}  // namespace

config::table push_table() {
  return config::table_of<push_settings>("push")
      .key("key", config::file(), &push_settings::key)
      .key("contact", config::text("mailto:ADDRESS or https://HOST", parse_contact), &push_settings::contact)
      .check(check_push)
      .files(check_push_key);
}

bool is_public_contact(std::string_view contact) {
  static const schema::pattern domain(R"((?i)(mailto:.+@|https://)([a-z0-9-]+\.)+[a-z][a-z0-9-]+([:/?].*)?)");
  static const schema::pattern reserved(
      R"((?i)(mailto:.+@|https://)[^:/?]*\.(localhost|local|internal|invalid)([:/?].*)?)");
  return domain.matches(contact) && !reserved.matches(contact);
}

result<access::signature_key> pusher::read_key(const std::string& file) {
  const access::owned<BIO, BIO_free> text(BIO_new_file(file.c_str(), "r"));
  char no_password[] = "";  // else OpenSSL asks the terminal
  const access::owned<EVP_PKEY, EVP_PKEY_free> read(
      text ? PEM_read_bio_PrivateKey(text.get(), nullptr, nullptr, no_password) : nullptr);
  bytes der(read ? static_cast<std::size_t>(std::max(0, i2d_PrivateKey(read.get(), nullptr))) : 0, '\0');
  if (auto* at = access::writable(der); !der.empty()) i2d_PrivateKey(read.get(), &at);
  ERR_clear_error();
  if (auto key = access::signature_key::from_private_der(der); key && key->algorithm() == "ES256") return key;
  return failure(
      error_kind::invalid, "config_value",
      file + " contains no P-256 private key; create one with `openssl ecparam -name prime256v1 -genkey -noout`",
      "key");
}

pusher::pusher(access::signature_key key, std::string contact, http_client::outbound_settings outbound)
    : key_(std::move(key)),
      public_key_(public_point_of(key_)),
      contact_(std::move(contact)),
      tokens_(push_tokens_max),
      paused_until_(paused_endpoints_max),
      client_(std::move(outbound), push_within) {}

std::string pusher::authorization_for(const http_client::address& service) {
  const auto host = service.host.find(':') == service.host.npos ? service.host : "[" + service.host + "]";
  const bool usual_port = service.port == (service.tls ? "443" : "80");
  const auto origin = (service.tls ? "https://" : "http://") + host + (usual_port ? "" : ":" + service.port);
  const std::lock_guard lock(signing_);
  const auto now = edge::machine_time();
  auto token = tokens_.find(origin, now);
  if (!token) {
    token = access::sign_jwt(key_, "JWT",
                             {{"aud", origin}, {"exp", access::seconds_of(now + push_token_life)}, {"sub", contact_}});
    tokens_.put(origin, *token, now + push_token_reused_for, now);
  }
  return "vapid t=" + *token + ", k=" + public_key_;
}

std::future<push_result> pusher::push(const recipient::device& to, const std::string& message, const std::string& tag) {
  const auto promised = std::make_shared<std::promise<push_result>>();
  auto outcome = promised->get_future();
  const auto started = edge::machine_time();
  if (const auto until = paused_until_.find(to.endpoint, started)) {
    promised->set_value({{to.id, letter::outcome::deferred, "the push service has asked for a pause"},
                         std::chrono::ceil<std::chrono::seconds>(*until - started)});
    return outcome;
  }
  const auto done = [this, promised, device = to.id, endpoint = to.endpoint](const result<http_client::answer>& told) {
    push_result pushed{judged(device, told)};
    if (told && pushed.delivery.outcome == letter::outcome::deferred) {
      const auto now = edge::machine_time();
      pushed.retry_after = std::min(told->pause_wanted(now).value_or(0s), push_pause_max);
      if (pushed.retry_after > 0s) paused_until_.put(endpoint, now + pushed.retry_after, now + pushed.retry_after, now);
    }
    promised->set_value(std::move(pushed));
  };
  const auto sent = [&]() -> result<void> {
    BV_ASSIGN(const auto where, http_client::parse_foreign_url(to.endpoint));
    const push_chance drawn{access::signature_key::generate("ES256").private_der(), edge::random_bytes(salt_size)};
    BV_ASSIGN(auto body, encrypt_push(message, {decoded(to.public_key), decoded(to.secret)}, drawn));
    client_.send(where,
                 {.method = "POST",
                  .target = where.target,
                  .headers = {{"Authorization", authorization_for(where.server)},
                              {"Content-Encoding", "aes128gcm"},
                              {"TTL", std::to_string(push_kept_for.count())},
                              {"Topic", tag}},
                  .json = std::move(body),
                  .media_type = "application/octet-stream"},
                 done);
    return {};
  }();
  if (!sent) done(failure(sent.error()));
  return outcome;
}

}  // namespace bv::notifications
