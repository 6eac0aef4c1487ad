#pragma once

#include <optional>
#include <string>
#include <string_view>

/// A device token is `bvd_OWNER_SECRET`, and a provisioning key `bvp_OWNER_SECRET`. OWNER is `TENANT/ID` in base64url,
/// so checking one takes a single read. The secret is random, so SHA-256 protects it.
namespace bv::access {

inline constexpr std::string_view device_token_prefix = "bvd_", provisioning_key_prefix = "bvp_";
inline constexpr std::size_t device_secret_size_bytes = 16;

/// A device or a group.
struct secret_owner {
  std::string tenant, id;
};

/// `secret` is in hex.
std::string make_device_secret(std::string_view prefix, const secret_owner& owner, std::string_view secret);
/// Nothing if the text does not have that form.
std::optional<secret_owner> owner_of_secret(std::string_view prefix, std::string_view text);
/// What the aggregates store.
std::string hash_of_secret(std::string_view text);

}  // namespace bv::access
