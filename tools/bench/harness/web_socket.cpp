#include "tools/bench/harness/web_socket.hpp"

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "protocols/websocket/frames.hpp"

namespace bv::bench {
namespace {

std::string handshake_as(std::string_view user) { return web_socket_handshake("X-User-Id: " + std::string(user)); }

/// Of less than 64 KiB. The answer to the handshake counts as a part of the message behind it.
std::optional<wire_form::answer> first_message(std::string_view data) {
  const auto before = data.starts_with("HTTP/") ? answer_size(data) : std::size_t{0};
  if (!before || data.size() < *before + 2) return std::nullopt;
  const auto byte = [&](std::size_t at) -> std::size_t { return static_cast<unsigned char>(data[*before + at]); };
  const std::size_t head = byte(1) < 126 ? 2 : 4;
  if (data.size() < *before + head) return std::nullopt;
  const auto end = *before + head + (head == 2 ? byte(1) : byte(2) * 256 + byte(3));
  if (data.size() < end) return std::nullopt;
  return wire_form::answer{end, data.substr(*before + head).starts_with(R"({"type":"result")")};
}

tl::unexpected<error> listener_failed(const std::string& why) {
  return failure(error_kind::unavailable, "http_load_failed", "a listener " + why);
}

}  // namespace

std::string web_socket_handshake(std::string_view credentials) {
  return "GET /api/ws HTTP/1.1\r\nHost: 127.0.0.1\r\n" + std::string(credentials) +
         "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
         "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
}

std::size_t server_frame_size(std::string_view data) {
  return first_message(data).value_or(wire_form::answer{}).size_bytes;
}

std::string client_frame(std::string_view text) {
  std::string frame;
  websocket::append_frame_head(frame, websocket::opcode::text, text.size());
  frame[1] = static_cast<char>(frame[1] | 0x80);  // masked, with zeros: the server unmasks it all the same
  return frame.append(4, '\0').append(text);
}

wire_form web_socket_form(std::string_view user) { return {first_message, handshake_as(user)}; }

result<web_socket_listener> web_socket_listener::open(std::uint16_t port, std::string_view entity,
                                                      ssl_ctx_st* secured) {
  web_socket_listener made(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_in to{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
  const timeval patience{30, 0};
  ::setsockopt(made.socket_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  if (::connect(made.socket_, reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0)
    return listener_failed("can't connect");
  const auto said =
      handshake_as("listener") + client_frame(R"({"type":"subscribe","id":1,"entity":")" + std::string(entity) + "\"}");
  if (secured) {
    made.tls_.reset(SSL_new(secured));
    SSL_set_fd(made.tls_.get(), made.socket_);
    if (SSL_connect(made.tls_.get()) != 1) return listener_failed("gets no TLS: " + openssl::last_words());
  }
  const auto sent = secured ? SSL_write(made.tls_.get(), said.data(), static_cast<int>(said.size()))
                            : ::send(made.socket_, said.data(), said.size(), MSG_NOSIGNAL);
  if (sent != std::ssize(said)) return listener_failed("can't subscribe");
  BV_TRY(made.hear("subscribed"));
  return made;
}

web_socket_listener::web_socket_listener(web_socket_listener&& other) noexcept
    : socket_(std::exchange(other.socket_, -1)), tls_(std::move(other.tls_)), unread_(std::move(other.unread_)) {}

web_socket_listener::~web_socket_listener() {
  if (socket_ >= 0) ::close(socket_);
}

result<std::size_t> web_socket_listener::hear(std::string_view words) {
  for (std::array<char, 4096> piece;;) {
    while (const auto first = first_message(unread_)) {
      const bool is_it = std::string_view(unread_).substr(0, first->size_bytes).find(words) != words.npos;
      unread_.erase(0, first->size_bytes);
      if (is_it) return first->size_bytes;
    }
    const auto count =
        tls_ ? SSL_read(tls_.get(), piece.data(), piece.size()) : ::recv(socket_, piece.data(), piece.size(), 0);
    if (count <= 0) return listener_failed("did not receive '" + std::string(words) + "'");
    unread_.append(piece.data(), static_cast<std::size_t>(count));
  }
}

}  // namespace bv::bench
