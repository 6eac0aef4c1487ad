// covers: protocols/http/core/client_socket.cpp
#include "tests/protocols/cuts.hpp"
#include "tests/protocols/http/core/http2/frames.hpp"

namespace bv::http::test::h2 {

TEST_CASE("http2: a request in many frames, cut at any byte, is the same") {
  fixture f;
  const auto fields = head("POST", "/x");
  const auto bytes = magic + frame(settings, 0, 0) + frame(0x42, 0, 0, "unknown") +
                     frame(headers, 0, 1, fields.substr(0, 5)) + frame(continuation, end_headers, 1, fields.substr(5)) +
                     frame(data, padded, 1, "\2ab" + number(0, 2)) + frame(data, 0, 1, "c") +
                     frame(headers, end_headers | end_stream, 1, field("trailer", "t"));
  auto other = f.connect();
  bv::test::check_any_cut(bytes, [&](const std::vector<std::string>& pieces) {
    client one(f, "");
    for (const auto& piece : pieces) {
      one.send(piece);
      other.ask(get("/x"));  // by now the server's one thread has read the piece
    }
    return one.body(1);
  });
  CHECK(client(f, bytes).body(1) == "POST /x abc");
}

TEST_CASE("http2: what breaks the protocol ends the connection with its code") {
  const std::vector<std::tuple<std::string, std::string, code>> cases{
      {"data on no stream", frame(data, 0, 0, "x"), protocol_error},
      {"data on an idle stream", frame(data, 0, 1, "x"), protocol_error},
      {"an even stream", ask(2, "/x"), protocol_error},
      {"a stream that was passed over", ask(5, "/x") + ask(3, "/x"), protocol_error},
      {"one that was passed over earlier", ask(1, "/x") + ask(5, "/x") + ask(7, "/x") + ask(3, "/x"), protocol_error},
      {"a frame too large", frame(headers, end_headers, 1, std::string(16385, 'x')), frame_size_error},
      {"a short ping", frame(ping, 0, 0, "1"), frame_size_error},
      {"half a setting", frame(settings, 0, 0, "abc"), frame_size_error},
      {"a window beyond 2^31", first_window(0x8000'0000), flow_control_error},
      {"a window that overflows", frame(window_update, 0, 0, number(0x7fff'ffff)), flow_control_error},
      {"a window that grows by nothing", frame(window_update, 0, 0, number(0)), protocol_error},
      {"a frame inside a header", frame(headers, 0, 1, head("GET", "/")) + frame(ping, 0, 0, "12345678"),
       protocol_error},
      {"more padding than frame", begin_post(1) + frame(data, padded, 1, "\5x"), protocol_error},
      {"an index that there is not", frame(headers, end_headers, 1, "\xfe"), compression_error},
      {"a promise", begin_post(1) + frame(push_promise, end_headers, 1, number(2) + head("GET", "/")), protocol_error}};
  fixture f;
  for (const auto& one : cases) {
    CAPTURE(std::get<0>(one));
    client wrong(f);
    wrong.send(std::get<1>(one));
    CHECK(wrong.next(goaway).error() == std::get<2>(one));
    CHECK(wrong.closed());
  }
  CHECK(client(f, "PRI * HTTP/2.0\r\n\r\nXX\r\n\r\n").closed());
}

TEST_CASE("http2: a client may pass over streams, and end the requests on both sides of them") {
  fixture f;
  client leaping(f);
  const auto trailer = [](std::uint32_t id) { return frame(headers, end_headers | end_stream, id, field("t", "t")); };
  leaping.send(begin_post(3) + begin_post(9) + trailer(3));
  CHECK(leaping.body(3) == "POST /x ");
  leaping.send(trailer(9));
  CHECK(leaping.body(9) == "POST /x ");
}

TEST_CASE("http2: requests that are taken back in a flood end the connection") {
  fixture f;
  client flood(f);
  std::string bytes;
  for (std::uint32_t id = 1; id < 6000; id += 2) bytes += ask(id, "/x") + frame(rst_stream, 0, id, number(cancel));
  flood.send(bytes);
  CHECK(flood.next(goaway).error() != no_error);
  CHECK(flood.closed());
  CHECK(f.server->counts().requests < 2000);
}

TEST_CASE("http2: a header without end ends the connection") {
  fixture f;
  client flood(f);
  flood.send(frame(headers, 0, 1, head("GET", "/x")));
  for (int i = 0; i < 100; ++i) flood.send(frame(continuation, 0, 1));
  CHECK(flood.closed());
}

TEST_CASE("http2: one request too many is refused, and may be asked again") {
  fixture f({.requests_per_connection_max = 1});
  client eager(f);
  eager.send(ask(1, "/wait") + ask(3, "/x"));
  CHECK(eager.next(rst_stream).error() == refused_stream);
  f.app.waiting.take().send(response{});
  CHECK(eager.body(1).empty());
  eager.send(ask(5, "/x"));
  CHECK(eager.body(5) == "GET /x ");
}

TEST_CASE("http2: an idle connection is told to go") {
  fixture f({.idle_timeout = milliseconds{500}});
  client idle(f);
  CHECK(idle.next(goaway).error() == no_error);
  CHECK(idle.closed());
}

TEST_CASE("http2: a stop names the last request that it answers, and answers it") {
  fixture f;
  client busy(f);
  busy.send(ask(1, "/stream") + ask(3, "/wait"));
  const auto kept = f.app.waiting.take();
  auto stopping = std::async(std::launch::async, [&] { f.server->stop(); });
  CHECK(busy.next(goaway).payload == number(3) + number(no_error));
  CHECK(busy.body(1).empty());
  kept.send(response{});
  CHECK(busy.body(3).empty());
  CHECK(busy.closed());
  busy.shut();
}

TEST_CASE("http2: a server that is full says so, but not to a probe") {
  fixture f({.connections_max = 1, .refusal_timeout = milliseconds{10'000}});
  client first(f);
  first.sync();
  client second(f), probe(f);
  second.send(ask(1, "/x"));
  CHECK(second.is_told(1, "too_many_connections"));
  CHECK(second.closed());
  probe.send(ask(1, "/probe"));
  CHECK(probe.body(1) == "GET /probe ");
}

}  // namespace bv::http::test::h2
