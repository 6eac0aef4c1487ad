#include "protocols/grpc/calls/framing.hpp"

#include <utility>

#include "base/text/base64.hpp"
#include "protocols/http/core/field_list.hpp"
#include "protocols/http/core/refusal.hpp"
#include "protocols/http/packing/gzip.hpp"

namespace bv::grpc {
namespace {

constexpr std::string_view content_types[] = {"application/grpc", "application/grpc-web+proto",
                                              "application/grpc-web-text+proto"};
constexpr char packed_flag = 1, trailers_flag = static_cast<char>(0x80);

std::string flagged(form as, char flags, std::string_view message) {
  std::string whole;
  whole.reserve(frame_head_bytes + message.size());
  whole += flags;
  for (int shift = 24; shift >= 0; shift -= 8) whole += static_cast<char>(message.size() >> shift);
  whole += message;
  return as == form::web_text ? to_base64(whole) : whole;
}

auto malformed_frame(std::string message) {
  return failure(error_kind::invalid, "malformed_frame", std::move(message));
}

}  // namespace

std::optional<form> form_of(std::string_view content_type) {
  constexpr std::string_view stem = "application/grpc", suffix = "+proto";
  if (!content_type.starts_with(stem)) return std::nullopt;
  auto rest = http::trim(content_type.substr(stem.size(), content_type.find(';') - stem.size()));
  if (rest.ends_with(suffix)) rest.remove_suffix(suffix.size());
  if (rest.empty()) return form::native;
  if (rest == "-web") return form::web;
  return rest == "-web-text" ? std::optional(form::web_text) : std::nullopt;
}

std::string_view content_type_of(form as) { return content_types[static_cast<std::size_t>(as)]; }

std::string frame(form as, std::string_view message, bool packed) {
  return flagged(as, packed ? packed_flag : 0, message);
}

http::last_words ending(form as, const status& how) {
  if (as == form::native) return {.trailers = how.trailers()};
  return {.body = flagged(as, trailers_flag, how.trailers())};
}

result<std::string> from_web_text(std::string_view body) {
  std::string whole;
  while (!body.empty()) {
    const auto piece = body.substr(0, body.find_first_not_of('=', body.find('=')));
    bytes data;
    if (!from_base64(piece, data)) return malformed_frame("the body is not base64");
    whole += data;
    body.remove_prefix(piece.size());
  }
  return whole;
}

error frame_cut_short() { return malformed_frame("the body ends inside a message").value(); }

result<std::optional<std::string_view>> unframer::next(std::string_view& rest) {
  if (rest.size() < frame_head_bytes) return std::nullopt;
  const bool packed = rest.front() == packed_flag;
  if (rest.front() != 0 && !packed) return malformed_frame("a message has unknown flags");
  if (packed && !gzip_) return malformed_frame("a message is compressed, but grpc-encoding specifies no compression");
  std::size_t size = 0;
  for (const auto byte : rest.substr(1, 4)) size = size << 8 | static_cast<unsigned char>(byte);
  if (size > size_bytes_max_) return failure(http::body_too_large(size_bytes_max_).what);
  if (rest.size() < frame_head_bytes + size) return std::nullopt;
  const auto message = rest.substr(frame_head_bytes, size);
  rest.remove_prefix(frame_head_bytes + size);
  if (!packed) return message;
  BV_ASSIGN(unpacked_, http::gunzip(message, size_bytes_max_));
  return unpacked_;
}

result<std::string_view> unframer::only(std::string_view body) {
  BV_ASSIGN(const auto message, next(body));
  if (message && body.empty()) return *message;
  if (!message && !body.empty()) return failure(frame_cut_short());
  return failure(error_kind::invalid, "one_message_wanted", "this method takes exactly one message");
}

}  // namespace bv::grpc
