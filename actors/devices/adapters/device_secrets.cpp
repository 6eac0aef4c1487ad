#include "actors/devices/adapters/device_secrets.hpp"

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>

namespace bv::access {

std::string make_device_secret(std::string_view prefix, const secret_owner& owner, std::string_view secret) {
  return std::string(prefix).append(to_base64url(owner.tenant + "/" + owner.id)).append("_").append(secret);
}

std::optional<secret_owner> owner_of_secret(std::string_view prefix, std::string_view text) {
  if (!text.starts_with(prefix)) return std::nullopt;
  text.remove_prefix(prefix.size());
  const auto secret_at = text.rfind('_');
  std::string address;
  if (secret_at == text.npos || !from_base64url(text.substr(0, secret_at), address)) return std::nullopt;
  const auto slash = address.find('/');
  if (slash == address.npos) return std::nullopt;
  secret_owner owner{address.substr(0, slash), address.substr(slash + 1)};
  return entity_key::make(owner.tenant, "device", owner.id) ? std::optional(std::move(owner)) : std::nullopt;
}

std::string hash_of_secret(std::string_view text) { return to_hex(sha256(text)); }

}  // namespace bv::access
