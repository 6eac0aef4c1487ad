#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/tls/openssl.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {

// The least of a client of WebSocket: one that did more would be measured, too.

/// The request that opens `/api/ws`. `credentials` is a header line.
std::string web_socket_handshake(std::string_view credentials);
/// For client_pool. The response to the handshake is part of the first frame.
std::size_t server_frame_size(std::string_view data);
/// A text as a client's frame.
std::string client_frame(std::string_view text);
/// Commands of bv.v1 as `user`, for run_http_load().
wire_form web_socket_form(std::string_view user);

/// A connection to 127.0.0.1 that has subscribed to one entity. It blocks, for half a minute at most.
class web_socket_listener {
 public:
  /// `secured`: null in the clear. Error `http_load_failed`.
  static result<web_socket_listener> open(std::uint16_t port, std::string_view entity, ssl_ctx_st* secured = nullptr);
  web_socket_listener(web_socket_listener&& other) noexcept;
  ~web_socket_listener();

  [[nodiscard]] int descriptor() const { return socket_; }
  /// Reads until a message has come that holds `words`, and says how large it is. Error `http_load_failed`.
  result<std::size_t> hear(std::string_view words);

 private:
  explicit web_socket_listener(int socket) : socket_(socket) {}

  int socket_;
  openssl::session tls_;
  std::string unread_;
};

}  // namespace bv::bench
