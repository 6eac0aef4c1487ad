#include "actors/shared/soap/username_token.hpp"

#include <openssl/sha.h>

#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <utility>

namespace bv::soap {
namespace {

constexpr std::string_view text_password_uri =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-username-token-profile-1.0#PasswordText";
constexpr std::string_view digest_password_uri =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-username-token-profile-1.0#PasswordDigest";
constexpr std::string_view base64_nonce_uri =
    "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-soap-message-security-1.0#Base64Binary";
constexpr std::chrono::minutes timestamp_lifetime{5};

/// The codes are those of SOAP Message Security 1.1, section 12.
fault security_fault(const char* code, std::string reason) {
  return {fault::kind::sender, std::string("wsse:") + code, std::move(reason)};
}

fault expired_token_fault() {
  return security_fault("MessageExpired", "the message has expired, or the sender's clock is wrong");
}

/// Empty if the token has no nonce; nothing if it is unreadable.
std::optional<bytes> nonce_of(const xml_element& token) {
  bytes nonce;
  const auto* const element = token.child("Nonce");
  if (!element) return nonce;
  const bool is_base64 = element->attribute({}, "EncodingType").value_or(base64_nonce_uri) == base64_nonce_uri;
  if (!is_base64 || !from_base64(token.value_of("Nonce"), nonce)) return std::nullopt;
  return nonce;
}

bool has_expired_timestamp(const xml_element& security, timestamp now) {
  const auto* const stamp = security.child("Timestamp");
  if (!stamp || !stamp->child("Expires")) return false;
  const auto expires = parse_rfc3339(stamp->value_of("Expires"));
  return !expires || *expires < now;
}

}  // namespace

std::string password_digest(bytes_view nonce, std::string_view created, std::string_view password) {
  const auto input = std::string(nonce).append(created).append(password);
  bytes digest(SHA_DIGEST_LENGTH, '\0');
  SHA1(access::raw(input), input.size(), access::writable(digest));
  return to_base64(digest);
}

std::string write_username_token(const credentials& user, password_type type, bytes_view nonce, timestamp now,
                                 bool with_timestamp) {
  // Receivers need not accept a resolution finer than milliseconds.
  const auto created_at = timestamp{} + std::chrono::floor<std::chrono::milliseconds>(now - timestamp{});
  const auto created = to_rfc3339(created_at);
  const bool is_digest = type == password_type::digest;
  std::string block = R"(<wsse:Security soap:mustUnderstand="1">)";
  if (with_timestamp)
    block += R"(<wsu:Timestamp wsu:Id="timestamp">)" + text_element("wsu:Created", created) +
             text_element("wsu:Expires", to_rfc3339(created_at + timestamp_lifetime)) + "</wsu:Timestamp>";
  block += "<wsse:UsernameToken>" + text_element("wsse:Username", user.username);
  block.append(R"(<wsse:Password Type=")").append(is_digest ? digest_password_uri : text_password_uri).append("\">");
  block.append(is_digest ? password_digest(nonce, created, user.password) : escape_xml(user.password));
  block.append(R"(</wsse:Password><wsse:Nonce EncodingType=")").append(base64_nonce_uri).append("\">");
  block.append(to_base64(nonce)).append("</wsse:Nonce>").append(text_element("wsu:Created", created));
  return block.append("</wsse:UsernameToken></wsse:Security>");
}

std::optional<fault> token_verifier::check(const envelope& message, const credentials& expected, timestamp now) {
  const auto* const security = message.security();
  const auto* const token = security ? security->child("UsernameToken") : nullptr;
  const auto* const password = token ? token->child("Password") : nullptr;
  if (!password) return security_fault("InvalidSecurity", "a UsernameToken with a password is required");
  const auto type = password->attribute({}, "Type").value_or(text_password_uri);
  const bool is_digest = type == digest_password_uri;
  if (!is_digest && type != text_password_uri)
    return security_fault("UnsupportedSecurityToken", "the password type must be PasswordText or PasswordDigest");

  const auto nonce = nonce_of(*token);
  const auto created_text = token->value_of("Created");
  const auto created = created_text.empty() ? result<timestamp>(now) : parse_rfc3339(created_text);
  if (!nonce || !created)
    return security_fault("InvalidSecurityToken", "Nonce must be Base64, and Created a time with a time zone");
  if (is_digest && (nonce->empty() || created_text.empty()))
    return security_fault("InvalidSecurityToken", "a password digest needs Nonce and Created");

  const bool password_matches =
      is_digest
          ? access::same_secret(token->value_of("Password"), password_digest(*nonce, created_text, expected.password))
          : access::same_secret(password->text, expected.password);
  if (!password_matches || token->value_of("Username") != expected.username)
    return security_fault("FailedAuthentication", "the user name or the password is wrong");
  if (*created < now - freshness || *created > now + freshness || has_expired_timestamp(*security, now))
    return expired_token_fault();
  // Last, so that only an authenticated sender can fill the cache.
  return nonce->empty() ? std::nullopt : check_replay(*nonce, *created, now);
}

std::optional<fault> token_verifier::check_replay(bytes_view nonce, timestamp created, timestamp now) {
  if (created <= forgotten_until_) return expired_token_fault();
  const auto key = hash128(nonce);
  if (!nonces_.insert(key).second) return security_fault("FailedAuthentication", "the nonce has been used before");
  nonces_by_creation_.emplace(created, key);
  while (nonces_.size() > nonces_max_ || nonces_by_creation_.begin()->first < now - freshness) {
    const auto oldest = nonces_by_creation_.extract(nonces_by_creation_.begin());
    forgotten_until_ = oldest.key();
    nonces_.erase(oldest.mapped());
  }
  return std::nullopt;
}

}  // namespace bv::soap
