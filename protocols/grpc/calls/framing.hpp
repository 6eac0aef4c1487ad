#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocols/grpc/calls/status.hpp"
#include "protocols/http/core/handler.hpp"

namespace bv::grpc {

// Messages in a body (gRPC's PROTOCOL-HTTP2.md and PROTOCOL-WEB.md): each has a byte of flags and four of its size before it.
// Browsers see no trailers: for them these are a last frame, and all may be base64.

enum class form : std::uint8_t { native, web, web_text };

/// Nothing if it is no Content-Type of gRPC with protobuf.
std::optional<form> form_of(std::string_view content_type);
std::string_view content_type_of(form as);

inline constexpr std::size_t frame_head_bytes = 5;
/// `packed`: the message is gzip.
std::string frame(form as, std::string_view message, bool packed = false);
http::last_words ending(form as, const status& how);

/// The bytes of a body of gRPC-Web in text: pieces of base64, each padded. Error `malformed_frame`.
result<std::string> from_web_text(std::string_view body);

/// Takes messages from a body.
class unframer {
 public:
  /// `gzip`: the request says that messages may be packed so.
  unframer(bool gzip, std::size_t size_bytes_max) : gzip_(gzip), size_bytes_max_(size_bytes_max) {}
  /// Nothing, and `rest` stays, if none is whole yet. The view is good until the next call, and as long as `rest`'s bytes.
  /// Errors: `malformed_frame`, `malformed_gzip`, `body_too_large`.
  result<std::optional<std::string_view>> next(std::string_view& rest);
  /// Of a call that takes one. Error also: `one_message_wanted`.
  result<std::string_view> only(std::string_view body);
  [[nodiscard]] std::size_t size_bytes_max() const { return size_bytes_max_; }

 private:
  const bool gzip_;
  const std::size_t size_bytes_max_;
  std::string unpacked_;
};

error frame_cut_short();

}  // namespace bv::grpc
