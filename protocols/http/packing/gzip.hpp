#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::http {

/// gzip (RFC 1952), at the fastest level: it runs on io threads.
std::string gzip(std::string_view plain);

/// The reverse, of one member or several. Errors: `malformed_gzip`, `body_too_large` beyond `size_bytes_max`.
result<std::string> gunzip(std::string_view packed, std::size_t size_bytes_max);

}  // namespace bv::http
