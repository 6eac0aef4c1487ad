#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::http {

/// Snappy's block format, which Prometheus calls `Content-Encoding: snappy`.
std::string snappy_compress(std::string_view plain);

/// Errors: `malformed_snappy`, `body_too_large` beyond `size_bytes_max`.
result<std::string> snappy_uncompress(std::string_view packed, std::size_t size_bytes_max);

}  // namespace bv::http
