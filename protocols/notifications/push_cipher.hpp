#pragma once

#include <cstddef>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::notifications {

/// Of the 4096 bytes that every push service takes.
inline constexpr std::size_t push_size_bytes_max = 3993;

/// What a browser has given with its subscription.
struct push_keys {
  bytes public_key;  ///< a point of P-256, uncompressed
  bytes secret;
};

/// What is drawn anew for each message.
struct push_chance {
  bytes private_key;  ///< of P-256, in DER
  bytes salt;         ///< 16 bytes
};

/// The body of a push, which only that browser can read (RFC 8291). Errors: `bad_push_key`, `push_too_large`.
result<bytes> encrypt_push(bytes_view message, const push_keys& to, const push_chance& drawn);

}  // namespace bv::notifications
