#pragma once

#include <map>

#include "tests/protocols/http/core/core_fixture.hpp"

/// HTTP/2 as bytes, written from RFC 9113 and not by the library under test.
namespace bv::http::test::h2 {

enum type : std::uint8_t {
  data,
  headers,
  priority,
  rst_stream,
  settings,
  push_promise,
  ping,
  goaway,
  window_update,
  continuation,
  none = 255
};
enum flag : std::uint8_t { end_stream = 1, ack = 1, end_headers = 4, padded = 8 };
enum code : std::uint32_t {
  no_error,
  protocol_error,
  internal_error,
  flow_control_error,
  frame_size_error = 6,
  refused_stream,
  cancel,
  compression_error
};

inline const std::string magic = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

inline std::string number(std::size_t value, int bytes = 4) {
  std::string text;
  while (bytes-- > 0) text += static_cast<char>(value >> (8 * bytes));
  return text;
}
inline std::uint32_t number_in(std::string_view bytes) {
  std::uint32_t value = 0;
  for (const char c : bytes) value = value << 8 | static_cast<unsigned char>(c);
  return value;
}
inline std::string frame(int of, int flags, std::uint32_t id, const std::string& payload = "") {
  return number(payload.size(), 3) + number(of, 1) + number(flags, 1) + number(id) + payload;
}
inline std::string first_window(std::size_t bytes) { return frame(settings, 0, 0, number(4, 2) + number(bytes)); }

/// A literal without indexing (RFC 7541 section 6.2.2).
inline std::string field(const std::string& name, const std::string& value) {
  const auto literal = [](const std::string& text) {
    if (text.size() < 127) return number(text.size(), 1) + text;
    std::string size = "\x7f";
    auto rest = text.size() - 127;
    for (; rest >= 128; rest >>= 7) size += static_cast<char>(rest | 128);
    return size + static_cast<char>(rest) + text;
  };
  return '\0' + literal(name) + literal(value);
}
inline std::string head(const std::string& verb, const std::string& path) {
  return field(":method", verb) + field(":scheme", "http") + field(":authority", "h") + field(":path", path);
}
inline std::string ask(std::uint32_t id, const std::string& path, const std::string& more = "") {
  return frame(headers, end_headers | end_stream, id, head("GET", path) + more);
}
inline std::string begin_post(std::uint32_t id, const std::string& more = "") {
  return frame(headers, end_headers, id, head("POST", "/x") + more);
}

struct heard {
  type of = none;
  std::uint8_t flags = 0;
  std::uint32_t id = 0;
  std::string payload;
  /// Of a GOAWAY or a RST_STREAM.
  [[nodiscard]] std::uint32_t error() const { return number_in(payload.substr(of == goaway ? 4 : 0, 4)); }
};

class client : public raw_client {
 public:
  explicit client(fixture& at, const std::string& opening = magic + frame(settings, 0, 0))
      : raw_client(at.server->port()) {
    send(opening);
  }

  /// `none` if the server has closed.
  heard next() {
    const auto top = take(9);
    if (top.size() < 9) return {};
    heard one{static_cast<type>(top[3]), static_cast<std::uint8_t>(top[4]), number_in(top.substr(5)),
              take(number_in(top.substr(0, 3)))};
    if (one.of == data) bodies[one.id] += one.payload;
    return one;
  }
  heard next(type wanted) {
    for (;;) {
      auto one = next();
      REQUIRE(one.of != none);
      if (one.of == wanted) return one;
    }
  }
  /// Reads on to the end of that answer.
  std::string body(std::uint32_t id) {
    for (;;) {
      const auto one = next();
      REQUIRE(one.of != none);
      if ((one.of == data || one.of == headers) && one.id == id && (one.flags & end_stream)) return bodies[id];
    }
  }
  bool is_told(std::uint32_t id, const std::string& problem) {
    return body(id).find("\"code\":\"" + problem + '"') != std::string::npos;
  }
  /// Until the server has sent all that it would.
  void sync() {
    for (int round = 0; round < 2; ++round) {  // the answer to a ping overtakes data
      send(frame(ping, 0, 0, "12345678"));
      REQUIRE(next(ping).payload == "12345678");
    }
  }

  std::map<std::uint32_t, std::string> bodies;
};

}  // namespace bv::http::test::h2
