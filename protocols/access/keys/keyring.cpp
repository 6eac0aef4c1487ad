//     a sealed text:  "sealed:" base64url( the number of its key (8) | AES-SIV of the text )
//     a ticket:       base64url( AES-SIV of ( its end (8) | for each field: its size (4) | itself ) )
#include "protocols/access/keys/keyring.hpp"

#include "base/base64url.hpp"
#include "base/sha256.hpp"
#include "protocols/access/crypto/symmetric.hpp"

namespace bv::access {
namespace {

template <class Number>
bytes as_bytes(Number number) {
  return {reinterpret_cast<const char*>(&number), sizeof number};
}

template <class Number>
Number take_number(bytes_view& from) {
  Number number = 0;
  from.remove_prefix(from.copy(reinterpret_cast<char*>(&number), sizeof number));
  return number;
}

}  // namespace

bytes keyring::key_for(std::string_view purpose) const { return hmac(file_->secret(), purpose); }

std::string keyring::keyed_hash(std::string_view purpose, std::string_view text) const {
  return to_hex(hmac(key_for(purpose), text).substr(0, 16));
}

std::uint64_t keyring::number_of(std::string_view tenant, std::string_view person) const {
  const auto mac = hmac(key_for("person"), std::string(tenant).append("/").append(person));
  bytes_view digits = mac;
  return take_number<std::uint64_t>(digits);
}

result<std::string> keyring::seal(std::string_view tenant, std::string_view person, std::string_view text) {
  const auto number = number_of(tenant, person);
  const auto key = file_->key(number);
  if (!key)
    return failure(error_kind::conflict, "person_erased",
                   std::string(person) + " has been erased; personal data can no longer be stored for this user");
  if (text.empty()) return std::string();  // encrypt() needs at least one byte
  return std::string(sealed_prefix) + to_base64url(as_bytes(number) + encrypt(*key, text));
}

std::string keyring::open(std::string_view sealed) {
  if (!sealed.starts_with(sealed_prefix)) return std::string(sealed);
  const auto data = strict_base64url(sealed.substr(sealed_prefix.size())).value_or("");
  bytes_view rest = data;
  const auto key = file_->key(take_number<std::uint64_t>(rest));
  return key ? decrypt(*key, rest).value_or("") : "";
}

bool keyring::is_sealed_for(std::string_view tenant, std::string_view person, std::string_view text) const {
  constexpr std::size_t key_number_digits = 12;  // nine bytes: the least whole base64 groups that contain the number
  if (!text.starts_with(sealed_prefix)) return false;
  const auto head = strict_base64url(text.substr(sealed_prefix.size(), key_number_digits));
  return head && head->starts_with(as_bytes(number_of(tenant, person)));
}

bool keyring::is_erased(std::string_view tenant, std::string_view person) const {
  return !file_->key(number_of(tenant, person));
}

result<void> keyring::erase(std::string_view tenant, std::string_view person) {
  return file_->destroy(number_of(tenant, person));
}

std::string keyring::ticket(std::string_view purpose, const std::vector<std::string>& fields, timestamp until) const {
  auto plain = as_bytes(until.ns);
  for (const auto& one : fields) plain.append(as_bytes(static_cast<std::uint32_t>(one.size()))).append(one);
  return to_base64url(encrypt(key_for(purpose), plain));
}

std::optional<std::vector<std::string>> keyring::fields_of(std::string_view purpose, std::string_view ticket,
                                                           timestamp now) const {
  const auto plain = decrypt(key_for(purpose), strict_base64url(ticket).value_or(""));
  if (!plain) return std::nullopt;
  bytes_view rest = *plain;
  if (const auto until = take_number<std::int64_t>(rest); until != 0 && until <= now.ns) return std::nullopt;
  std::vector<std::string> fields;
  while (!rest.empty()) {
    const auto size = take_number<std::uint32_t>(rest);
    rest.remove_prefix(fields.emplace_back(rest.substr(0, size)).size());
  }
  return fields;
}

}  // namespace bv::access
