#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::websocket {

// Messages as RFC 7692 packs them, each by itself: a connection keeps no window, and what is packed once can go to all.

std::string pack(std::string_view message);
/// `plain` as it is, in a block that may stand before what pack() gives. At most 65,535 bytes.
std::string as_stored_block(std::string_view plain);
/// Errors: `message_too_large`, `malformed_deflate`.
result<std::string> unpack(std::string_view packed, std::size_t size_bytes_max);

}  // namespace bv::websocket
