#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {

/// How a request's body is packed (Content-Encoding); empty if it is as it is.
std::string_view content_coding(const request& asked);

/// A request whose body came packed, as endpoints see it: unpacked, and without the field that said so.
class unpacked_request {
 public:
  /// Takes gzip and snappy. `packed` must live longer. Errors: `unsupported_content_encoding`, `malformed_gzip`,
  /// `malformed_snappy`, `body_too_large`.
  result<void> unpack(const request& packed, std::size_t size_bytes_max);
  [[nodiscard]] const request& plain() const { return plain_; }

 private:
  request plain_;
  std::string body_;
};

}  // namespace bv::http
