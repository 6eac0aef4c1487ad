#include "protocols/access/crypto/passwords.hpp"

#include <argon2.h>
#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>

#include <set>

#include "base/assert.hpp"
#include "base/schema/validation.hpp"
#include "protocols/edge/ids.hpp"

namespace bv::access {
namespace {

constexpr std::uint32_t argon_passes = 2, argon_kib = 19 * 1024, argon_lanes = 1, argon_salt_size = 16,
                        argon_hash_size = 32;
constexpr std::size_t different_bytes_min = 5;

std::string normalised(std::string_view password) {
  auto status = U_ZERO_ERROR;
  std::string text;
  icu::StringByteSink<std::string> sink(&text);
  if (const auto* const nfkc = icu::Normalizer2::getNFKCInstance(status))
    nfkc->normalizeUTF8(0, {password.data(), static_cast<std::int32_t>(password.size())}, sink, nullptr, status);
  BV_ASSERT(U_SUCCESS(status), "ICU has its data");
  return text;
}

std::string argon2id(const std::string& password) {
  const auto salt = edge::random_bytes(argon_salt_size);
  std::string encoded(
      argon2_encodedlen(argon_passes, argon_kib, argon_lanes, argon_salt_size, argon_hash_size, Argon2_id), '\0');
  const int done = argon2id_hash_encoded(argon_passes, argon_kib, argon_lanes, password.data(), password.size(),
                                         salt.data(), salt.size(), argon_hash_size, encoded.data(), encoded.size());
  BV_ASSERT(done == ARGON2_OK, "there is memory for a hash");
  return encoded.c_str();
}

}  // namespace

result<std::string> hash_password(std::string_view password, std::string_view email) {
  const auto weak = [](const std::string& why) { return failure(error_kind::invalid, "weak_password", why); };
  if (password.size() > password_size_bytes_max || !schema::is_utf8(password))
    return weak("a password must be text of at most 1,024 bytes");
  if (schema::characters(password) < password_length_min)
    return weak("a password must have at least " + std::to_string(password_length_min) + " characters");
  if (password == email || std::set(password.begin(), password.end()).size() < different_bytes_min)
    return weak("this password is too easy to guess");
  return argon2id(normalised(password));
}

bool is_password(std::string_view password, const std::string& hash) {
  if (password.size() > password_size_bytes_max) return false;
  const auto typed = normalised(password);
  if (hash.empty()) return argon2id(typed), false;
  return argon2id_verify(hash.c_str(), typed.data(), typed.size()) == ARGON2_OK;
}

}  // namespace bv::access
