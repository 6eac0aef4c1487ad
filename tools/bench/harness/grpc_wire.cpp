// The least of RFC 9113 and 7541 that a client needs: its fields are literal, and of the answer's only the end is looked for.
#include "tools/bench/harness/grpc_wire.hpp"

#include "protocols/grpc/calls/framing.hpp"

namespace bv::bench {
namespace {

enum frame_type : char { data_frame = 0, headers_frame = 1, settings_frame = 4, window_update_frame = 8 };
constexpr char end_stream = 1, end_headers = 4, acknowledged = 1;
constexpr std::size_t frame_head_bytes = 9;

std::string big_endian(std::uint64_t number, int size) {
  std::string bytes;
  while (size-- > 0) bytes += static_cast<char>(number >> 8 * size);
  return bytes;
}

std::string h2_frame(frame_type type, char flags, std::uint64_t stream, const std::string& payload) {
  return big_endian(payload.size(), 3) + static_cast<char>(type) + flags + big_endian(stream, 4) + payload;
}

/// Both are shorter than 127 bytes.
std::string literal_field(std::string_view name, std::string_view value) {
  return (big_endian(name.size(), 2).append(name) + big_endian(value.size(), 1)).append(value);
}

std::string call_on(std::uint64_t stream, std::string_view method, std::string_view user, std::string_view message) {
  const auto fields = "\x83\x86" + literal_field(":path", "/" + std::string(method)) +
                      literal_field(":authority", "127.0.0.1") + literal_field("content-type", "application/grpc") +
                      literal_field("te", "trailers") + literal_field("x-user-id", user);
  return h2_frame(headers_frame, end_headers, stream, fields) +
         h2_frame(data_frame, end_stream, stream, grpc::frame(grpc::form::native, message));
}

std::optional<wire_form::answer> first_call_in(std::string_view data) {
  wire_form::answer seen;
  while (data.size() >= seen.size_bytes + frame_head_bytes) {
    const auto head = data.substr(seen.size_bytes);
    std::size_t size = 0;
    for (const auto byte : head.substr(0, 3)) size = size << 8 | static_cast<unsigned char>(byte);
    if ((seen.size_bytes += frame_head_bytes + size) > data.size()) break;
    seen.accepted |= head[3] == data_frame && size > 0;
    if (head[3] == headers_frame && (head[4] & end_stream)) return seen;
  }
  return std::nullopt;
}

}  // namespace

wire_form plain_grpc() {
  constexpr std::uint64_t window_bytes = 1 << 30;
  return {first_call_in, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + h2_frame(settings_frame, 0, 0, {}) +
                             h2_frame(settings_frame, acknowledged, 0, {}) +
                             h2_frame(window_update_frame, 0, 0, big_endian(window_bytes, 4)) +
                             call_on(1, "grpc.health.v1.Health/Check", "nobody", {})};
}

std::string grpc_request(std::uint64_t count, std::string_view method, std::string_view user,
                         std::string_view message) {
  return call_on(2 * count + 3, method, user, message);
}

}  // namespace bv::bench
