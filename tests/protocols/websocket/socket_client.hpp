#pragma once

#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "protocols/websocket/deflate.hpp"
#include "tests/protocols/http/core/raw_client.hpp"

namespace bv::websocket::test {

// The first byte of a frame.
inline constexpr unsigned fin = 0x80, rsv1 = 0x40, more = 0, text = 1, binary = 2, close = 8, ping = 9, pong = 10;

/// As a client sends it: masked.
inline std::string frame(unsigned first, std::string_view payload) {
  const std::string mask = "\x37\xfa\x21\x3d";
  const auto size = payload.size();
  std::string made{static_cast<char>(first), static_cast<char>(0x80 | (size < 126 ? size : size < 65536 ? 126 : 127))};
  for (int i = size < 126 ? 0 : size < 65536 ? 2 : 8; i-- > 0;) made += static_cast<char>(size >> (8 * i));
  made += mask;
  for (std::size_t i = 0; i < size; ++i) made += static_cast<char>(payload[i] ^ mask[i % 4]);
  return made;
}

inline std::string code_bytes(unsigned code) { return {static_cast<char>(code >> 8), static_cast<char>(code)}; }

/// With the key of RFC 6455 section 1.3.
inline std::string handshake_with(std::string_view fields) {
  return "GET /api/ws HTTP/1.1\r\nHost: shop.example\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
         "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n" +
         std::string(fields) + "\r\n";
}

class socket_client : public http::test::raw_client {
 public:
  /// `behind` is sent with the handshake, in one piece.
  explicit socket_client(std::uint16_t port, std::string_view fields = "", const std::string& behind = {},
                         int receive_buffer = 0)
      : raw_client(port, receive_buffer), opened(ask(handshake_with(fields) + behind)) {}

  struct heard {
    unsigned first = 0;  ///< 0: the server has closed
    std::string payload;
  };
  heard next_frame() {
    const auto head = take(2);
    if (head.size() < 2) return {};
    std::size_t size = static_cast<unsigned char>(head[1]);
    REQUIRE_MESSAGE(size < 128, "a server does not mask");
    if (size >= 126)
      for (const auto bytes = take(std::exchange(size, 0) == 126 ? 2 : 8); const char one : bytes)
        size = size << 8 | static_cast<unsigned char>(one);
    heard got{static_cast<unsigned char>(head[0]), take(size)};
    if ((got.first & rsv1) != 0) got.payload = unpack(got.payload, 1 << 24).value();
    return got;
  }
  /// Of the next frame, which must be a close.
  unsigned close_code() {
    const auto got = next_frame();
    REQUIRE(got.first == (fin | close));
    return got.payload.empty()
               ? 1005
               : static_cast<unsigned char>(got.payload[0]) * 256u + static_cast<unsigned char>(got.payload[1]);
  }

  const http::test::raw_answer opened;
};

}  // namespace bv::websocket::test
