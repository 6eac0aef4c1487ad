#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace bv::devices {

inline constexpr std::string_view principal_prefix = "bv_device:";

/// Of a device or a group. With the prefix, a device's principal is still a valid entity ID.
inline constexpr std::size_t id_size_bytes_max = 100;

/// The principal that a device's credentials act as.
inline std::string principal_of(std::string_view device) { return std::string(principal_prefix).append(device); }

/// The device's ID, as a view into `principal`; nothing if the principal is not a device.
inline std::optional<std::string_view> device_of(std::string_view principal) {
  if (!principal.starts_with(principal_prefix)) return std::nullopt;
  return principal.substr(principal_prefix.size());
}

/// A token's ID is the start of its hash.
inline std::string token_id(std::string_view hash) { return std::string(hash.substr(0, 16)); }

}  // namespace bv::devices
