// covers: protocols/websocket/outlet.cpp
#include "protocols/websocket/connection.hpp"

#include <atomic>
#include <future>

#include "protocols/http/core/core.hpp"
#include "tests/protocols/websocket/socket_client.hpp"

namespace bv::websocket::test {
namespace {

using namespace std::chrono_literals;

class echo final : public conversation {
 public:
  echo(std::shared_ptr<outlet> to, std::atomic<std::size_t>& heard) : to_(std::move(to)), heard_(heard) {}
  void on_message(std::string_view message, opcode of) override { ++heard_, to_->send(message, of); }
  void leave() override { to_->close(close_code::going_away, ""); }

 private:
  const std::shared_ptr<outlet> to_;
  std::atomic<std::size_t>& heard_;
};

struct echo_server final : http::handler {
  explicit echo_server(settings chosen = {}, http::limits bounds = {})
      : how(chosen), sockets(http::core::start({"127.0.0.1:0", 1, bounds}, *this).value()) {}

  void on_request(const http::request& asked, http::responder answer) override {
    auto shaken = shake_hands(asked, true).value();
    shaken.accepted.goes_on_as =
        as_websocket(how, shaken.agreed, [this](auto to) { return std::make_unique<echo>(to, heard); });
    answer.send(std::move(shaken.accepted));
  }

  const settings how;
  std::atomic<std::size_t> heard{0};
  const std::unique_ptr<http::core> sockets;
};

}  // namespace

TEST_CASE("connection: messages of any size come back in their order, also those that came with the handshake") {
  echo_server s;
  socket_client client(s.sockets->port(), "", frame(fin | text, "early") + frame(text, "ha"));
  const std::string large(1024 * 1024, 'x');
  client.send(frame(fin | ping, "between") + frame(fin, "lf") + frame(fin | pong, "unasked") +
              frame(fin | binary, large));
  CHECK(client.next_frame().payload == "early");
  const auto answer = client.next_frame();
  CHECK(answer.first == (fin | pong));
  CHECK(answer.payload == "between");
  CHECK(client.next_frame().payload == "half");
  CHECK((client.next_frame().payload == large));
}

TEST_CASE("connection: a close is answered with its code, nothing after it is, and the server ends TCP") {
  echo_server s;
  for (const auto& [said, code] :
       {std::pair(code_bytes(3000) + "bye", 3000u), {"", 1005u}, {code_bytes(5000), 1002u}}) {
    socket_client client(s.sockets->port());
    client.send(frame(fin | text, "before") + frame(fin | close, said) + frame(fin | ping, "after"));
    CHECK(client.next_frame().payload == "before");
    CHECK(client.close_code() == code);
    CHECK(client.closed());
    CHECK(client.buffer().empty());
  }
}

TEST_CASE("connection: who sends too much reads why, though he has gone on sending") {
  echo_server s({.message_size_bytes_max = 1024});
  socket_client client(s.sockets->port());
  client.send(frame(fin | binary, std::string(300'000, 'x')));
  CHECK(client.close_code() == 1009);
  CHECK(client.closed());
}

TEST_CASE("connection: large messages that are under way count against what the server holds of all") {
  echo_server s({}, {.buffered_bodies_bytes_max = 100'000});
  socket_client client(s.sockets->port());
  client.send(frame(binary, std::string(300'000, 'x')));
  CHECK(client.close_code() == 1013);
}

TEST_CASE("connection: what is worth it is packed, unless the client wants a smaller window") {
  echo_server s;
  const std::string wordy(5000, 'w');
  for (const auto& [offer, bit] : {std::pair("", rsv1), {"; server_max_window_bits=9", 0u}}) {
    socket_client client(s.sockets->port(),
                         std::string("Sec-WebSocket-Extensions: permessage-deflate") + offer + "\r\n");
    client.send(frame(fin | rsv1 | text, pack(wordy)) + frame(fin | text, "brief"));
    const auto answer = client.next_frame();
    CHECK(answer.first == (fin | bit | text));
    CHECK(answer.payload == wordy);
    CHECK(client.next_frame().first == (fin | text));
  }
}

TEST_CASE("connection: a silent client is sent pings, stays while he answers, and is cut off after two") {
  echo_server s({.heartbeat = 300ms}, {.refusal_timeout = 40ms});
  socket_client client(s.sockets->port());
  for (int i = 0; i < 3; ++i) {
    REQUIRE(client.next_frame().first == (fin | ping));
    client.send(frame(fin | pong, ""));
  }
  CHECK(client.closed());
  CHECK(client.buffer() == std::string("\x89\0\x89\0", 4));
  CHECK(s.sockets->counts().clients_cut_off == 1);
}

TEST_CASE("connection: who does not read is not read from, and is cut off in the end") {
  echo_server s({}, {.write_timeout = 300ms});
  socket_client client(s.sockets->port(), "", {}, 4096);
  constexpr std::size_t far_too_many = 4000;
  const auto one = frame(fin | binary, std::string(60'000, 'x'));
  std::size_t sent = 0;
  while (sent < far_too_many && client.send(one)) ++sent;
  CHECK(s.heard < far_too_many / 4);
  CHECK(s.sockets->counts().clients_cut_off == 1);
}

TEST_CASE("connection: who reads late gets every message") {
  echo_server s;
  socket_client client(s.sockets->port(), "", {}, 65536);
  constexpr int count = 300;
  const auto numbered = [](int i) { return std::to_string(i) + std::string(60'000, 'x'); };
  auto sending = std::async(std::launch::async, [&] {
    for (int i = 0; i < count; ++i) client.send(frame(fin | text, numbered(i)));
  });
  for (int i = 0; i < count; ++i) REQUIRE((client.next_frame().payload == numbered(i)));
}

TEST_CASE("connection: a server that stops says so, and waits for no client who does not answer") {
  echo_server s({}, {.linger_timeout = 50ms, .drain_timeout = 1h});
  socket_client client(s.sockets->port());
  s.sockets->stop();
  CHECK(client.close_code() == 1001);
  CHECK(s.sockets->counts().connections_open == 0);
}

}  // namespace bv::websocket::test
