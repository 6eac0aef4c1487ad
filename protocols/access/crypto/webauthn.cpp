//     authenticator data:  SHA-256 of the host (32) | flags (1) | counter (4)
//     of a new passkey:    … | model (16) | size of its id (2) | id | …
#include "protocols/access/crypto/webauthn.hpp"

#include "base/base64url.hpp"
#include "base/sha256.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/access/crypto/signature_key.hpp"

namespace bv::access {
namespace {

constexpr std::size_t flags_at = 32, counter_at = 33, model_at = 37, id_size_at = 53, id_at = 55, id_size_max = 1023,
                      public_key_size_max = 2048;
constexpr char is_present = 0x01, is_verified = 0x04, has_credential = 0x40;

tl::unexpected<error> bad_passkey(const std::string& why) {
  return failure(error_kind::unauthenticated, "bad_passkey", "the passkey response " + why);
}

std::uint32_t big_endian(bytes_view data) {
  std::uint32_t number = 0;
  for (const char c : data) number = number << 8 | static_cast<unsigned char>(c);
  return number;
}

result<std::uint32_t> check_ceremony(const passkey_answer& answer, const ceremony& asked, std::string_view type) {
  const auto client = parse_object(answer.client_data);
  if (!client || text_in(*client, "type") != type) return bad_passkey("is not of the requested type");
  if (text_in(*client, "challenge") != to_base64url(asked.challenge))
    return bad_passkey("is for a different challenge");
  if (text_in(*client, "origin") != asked.origin || truth_in(*client, "crossOrigin"))
    return bad_passkey("is for a different origin");
  const bytes_view data = answer.authenticator_data;
  if (data.size() < model_at || !data.starts_with(sha256(asked.host))) return bad_passkey("is for another host");
  if (!(data[flags_at] & is_present) || !(data[flags_at] & is_verified))
    return bad_passkey("does not confirm user verification");
  return big_endian(data.substr(counter_at, 4));
}

}  // namespace

result<std::uint32_t> check_new_passkey(const passkey_answer& answer, const ceremony& asked) {
  BV_ASSIGN(const auto counter, check_ceremony(answer, asked, "webauthn.create"));
  const bytes_view data = answer.authenticator_data;
  if (!(data[flags_at] & has_credential) || data.size() < id_at || answer.credential.empty() ||
      answer.credential.size() > id_size_max ||
      data.substr(id_at, big_endian(data.substr(id_size_at, 2))) != answer.credential)
    return bad_passkey("does not contain its credential id");
  if (answer.public_key.size() > public_key_size_max || !signature_key::from_public_der(answer.public_key))
    return bad_passkey("has no ES256, EdDSA or RS256 key");
  return counter;
}

result<std::uint32_t> check_used_passkey(const passkey_answer& answer, const ceremony& asked, bytes_view public_key) {
  BV_ASSIGN(const auto counter, check_ceremony(answer, asked, "webauthn.get"));
  const auto key = signature_key::from_public_der(public_key);
  if (!key || !key->verifies(answer.authenticator_data + sha256(answer.client_data), answer.signature,
                             signature_key::form::der))
    return bad_passkey("has an invalid signature");
  return counter;
}

}  // namespace bv::access
