// covers: protocols/websocket/service.cpp
#include "protocols/websocket/handshake.hpp"

#include "tests/protocols/rest/coupon_fixture.hpp"
#include "tests/protocols/websocket/socket_client.hpp"

namespace bv::websocket::test {

TEST_CASE("handshake: the proof is that of RFC 6455 section 1.3, and of the subprotocols only bv.v1 is answered") {
  rest::test::coupon_server s;
  const auto token = edge::dev_token("ann", {});
  socket_client client(s.http->port(),
                       "Sec-WebSocket-Protocol: chat, bv.bearer." + token + "\r\nSec-WebSocket-Protocol: bv.v1\r\n");
  CHECK(client.opened.head.starts_with("HTTP/1.1 101 Switching Protocols\r\n"));
  CHECK(client.opened.field("Sec-WebSocket-Accept") == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
  CHECK(client.opened.field("Sec-WebSocket-Protocol") == "bv.v1");
  CHECK_FALSE(client.opened.has("Content-Length"));
  CHECK(client.next_frame().payload.starts_with(R"({"type":"welcome","principal":"ann")"));
  CHECK_FALSE(socket_client(s.http->port()).opened.has("Sec-WebSocket-Protocol"));
  CHECK(socket_client(s.http->port(), "Sec-WebSocket-Protocol: chat\r\n").opened.status == 400);
  CHECK(socket_client(s.http->port(), "Sec-WebSocket-Protocol: bv.v1, bv.bearer.other\r\n").opened.status == 401);
}

TEST_CASE("handshake: what is none is told what it lacks") {
  rest::test::coupon_server s;
  const auto with = [&](std::string_view old, std::string_view fresh) {
    auto request = handshake_with("");
    return s.connect().ask(request.replace(request.find(old), old.size(), fresh));
  };
  CHECK(with("Connection: Upgrade", "connection: keep-alive, UPGRADE").status == 101);
  CHECK(with("Upgrade: websocket", "Upgrade: WebSocket").status == 101);
  CHECK(with("Upgrade: websocket", "Upgrade: h2c").field("Upgrade") == "websocket");
  CHECK(with("Connection: Upgrade", "Connection: keep-alive").status == 426);
  CHECK(with("HTTP/1.1", "HTTP/1.0").status == 426);
  CHECK(with("Version: 13", "Version: 8").field("Sec-WebSocket-Version") == "13");
  CHECK(with("dGhlIHNhbXBsZSBub25jZQ==", "c2hvcnQ=").status == 400);
  CHECK(with("GET", "POST").status == 405);
}

TEST_CASE("handshake: a page comes in if it is the node's own, or of an origin that the config names") {
  rest::test::coupon_server s({.cors_origins = {"https://app.example"}});
  for (const auto& [origin, status] : {std::pair("https://shop.example", 101),
                                       {"https://app.example", 101},
                                       {"https://shop.example:81", 403},
                                       {"https://other.example", 403},
                                       {"null", 403}})
    CHECK_MESSAGE(socket_client(s.http->port(), std::string("Origin: ") + origin + "\r\n").opened.status == status,
                  origin);
}

TEST_CASE("handshake: the first sound offer to deflate is taken, without a window on either side") {
  rest::test::coupon_server s({}, {}, {}, {.deflate = true}), plain;
  const auto agreed = [](const rest::test::coupon_server& with, const std::string& offer) {
    return socket_client(with.http->port(), "Sec-WebSocket-Extensions: " + offer + "\r\n")
        .opened.field("Sec-WebSocket-Extensions");
  };
  const std::string ours = "permessage-deflate; server_no_context_takeover; client_no_context_takeover";
  CHECK(agreed(s, "permessage-deflate; client_max_window_bits") == ours);
  CHECK(agreed(s, "x-other, permessage-deflate; new=1, permessage-deflate; server_max_window_bits=\"10\"") ==
        ours + "; server_max_window_bits=10");
  for (const auto* wrong :
       {"server_max_window_bits", "server_max_window_bits=7", "client_max_window_bits=16", "client_max_window_bits=09",
        "server_no_context_takeover=1", "client_no_context_takeover; client_no_context_takeover"})
    CHECK_MESSAGE(agreed(s, std::string("permessage-deflate; ") + wrong).empty(), wrong);
  CHECK(agreed(plain, "permessage-deflate").empty());
}

}  // namespace bv::websocket::test
