// Links over BASP: one connection per pair, credit, and peers of earlier releases. Real sockets.
// covers: protocols/basp/session.cpp
// covers: protocols/cluster/credit_account.cpp
// covers: protocols/cluster/legacy_link.cpp
#include <doctest/doctest.h>

#include "protocols/basp/middleman.hpp"
#include "protocols/cluster/channel/frame.hpp"
#include "tests/protocols/cluster/nodes.hpp"
#include "tests/protocols/cluster/stranger.hpp"

namespace cluster_tests {

using namespace bv;
using namespace bv::cluster;
using runtime::interconnect;

namespace {

link_options of_earlier_release(link_options how = quick()) {
  how.offers_caf = false;
  return how;
}

bool exchange_frames(test_node& a, test_node& b) {
  const auto from_a = b.heard.frames(a.id).size(), from_b = a.heard.frames(b.id).size();
  return a.heard.wait_up(b.id) && b.heard.wait_up(a.id) && a.net->send(node(b.id), "to b") &&
         b.net->send(node(a.id), "to a") && b.heard.wait_frames(a.id, from_a + 1) &&
         a.heard.wait_frames(b.id, from_b + 1);
}

/// Every address of the node is up or spare.
bool has_settled(test_node& one) {
  return one.heard.wait([&] {
    const auto dialed = one.net->status().dialed;
    return !dialed.empty() && std::ranges::all_of(dialed, [](const dialed_status& address) {
      return address.state == dial_state::up || address.state == dial_state::spare;
    });
  });
}

std::string big_endian(std::uint64_t number, int size_bytes) {
  std::string encoded;
  while (size_bytes-- > 0) encoded += static_cast<char>(number >> (8 * size_bytes));
  return encoded;
}

std::string basp_message(char operation, std::uint64_t source, std::uint64_t destination, const std::string& payload) {
  return operation + std::string(3, '\0') + big_endian(payload.size(), 4) + big_endian(0, 8) + big_endian(source, 8) +
         big_endian(destination, 8) + payload;
}

/// Node 5, played by hand as the BASP client of a node with a smaller id.
class scripted_peer {
 public:
  scripted_peer(test_node& server, bytes caf_node, std::uint64_t instance = 1)
      : line_(stranger::connect(server.net->port())) {
    std::string handshake(preamble());
    append_frame(handshake, frame_kind::hello,
                 encode_hello({{.node = node(5), .cluster = 7, .name = "e"}, instance, 0, {}, std::move(caf_node)}));
    append_frame(handshake, frame_kind::begin, {});
    line_.say(handshake);
  }

  /// Sends BASP's handshake, and reads the id of the published actor from the server's.
  void shake_hands(const bytes& caf_node) {
    line_.say(basp_message(1, 0, 0, caf_node));
    const std::string application = "generic-caf-app";
    std::string received;
    while (received.find(application) == std::string::npos || received.size() < received.find(application) + 23) {
      const auto more = line_.hear(1);
      if (more.empty()) return;
      received += more;
    }
    for (const char byte : received.substr(received.find(application) + application.size(), 8))
      server_actor_ = server_actor_ << 8 | static_cast<unsigned char>(byte);
  }
  /// `atom` is the value of caf::atom().
  void send(std::uint64_t atom, const std::string& more_types = "", const std::string& values = "") {
    send_values("@<>+@atom" + more_types, big_endian(atom, 8) + values);
  }
  void send_frames(const std::string& encoded_list) { send_values("@<>+@strvec", encoded_list); }
  /// What `sends` sends arrives in one read.
  void in_one_write(const std::function<void()>& sends) {
    held_.emplace();
    sends();
    line_.say(*std::exchange(held_, std::nullopt));
  }
  stranger& line() { return line_; }

 private:
  void send_values(const std::string& types, const std::string& values) {
    const auto message =
        basp_message(2, 9, server_actor_, std::string(3, '\0') + static_cast<char>(types.size()) + types + values);
    if (held_)
      *held_ += message;
    else
      line_.say(message);
  }

  stranger line_;
  std::optional<std::string> held_;
  std::uint64_t server_actor_ = 0;
};

/// CAF's encoding of a lowercase atom.
constexpr std::uint64_t atom_of(std::string_view name) {
  std::uint64_t value = 0xF;
  for (const char letter : name) value = value << 6 | static_cast<std::uint64_t>(letter - 'a' + 38);
  return value;
}

bytes other_caf_node() { return basp::encoded_node_id(test_system().system()); }

}  // namespace

TEST_CASE("link actor: one dial carries frames both ways, whichever node has the smaller id") {
  for (const std::uint64_t dialer_id : {1, 3}) {
    test_node dialer("a", dialer_id, quick()), listener("b", 2, quick());
    dialer.connect({&listener});
    REQUIRE(exchange_frames(dialer, listener));
    CHECK(dialer.net->transport(node(2)) == "caf");
    CHECK(listener.net->transport(node(dialer_id)) == "caf");
    CHECK(listener.net->transport(node(9)).empty());
    CHECK(dialer.heard.wait([&] { return dialer.net->dials(node(2)); }));
    CHECK_FALSE(listener.net->dials(node(dialer_id)));
    listener.connect({&dialer});
    CHECK(listener.heard.wait([&] { return listener.net->dials(node(dialer_id)); }));
  }
}

TEST_CASE("link actor: dials that cross end in one link, which never goes down") {
  for (int round = 0; round < 30; ++round) {
    test_node a("a", 1, quick()), b("b", 2, quick());
    a.connect({&b});
    b.connect({&a});
    REQUIRE(exchange_frames(a, b));
    REQUIRE(has_settled(a));
    REQUIRE(has_settled(b));
    for (auto* one : {&a, &b}) {
      CHECK(one->net->counts().links_made == 1);
      CHECK(one->net->counts().links_lost == 0);
      CHECK(one->net->counts().handshakes_refused == 0);
    }
  }
}

TEST_CASE("link actor: a listener that keeps its credit stops the sender, and ephemeral frames are dropped first") {
  auto how = quick();
  how.queue_bytes_max = interconnect::window_bytes;
  test_node a("a", 1, how), b("b", 2, quick());
  a.connect({&b});
  REQUIRE(a.heard.wait_up(2));
  b.heard.hold_credit(true);
  constexpr std::size_t window = 64;
  const bytes frame(interconnect::window_bytes / window - interconnect::frame_overhead_bytes, 'x');
  REQUIRE(a.net->send_ephemeral(node(2), frame));
  for (std::size_t i = 1; i < window; ++i) REQUIRE(a.net->send(node(2), frame));
  REQUIRE(b.heard.wait_frames(1, window));
  CHECK_FALSE(a.net->send_ephemeral(node(2), "typing"));

  std::size_t queued = 0;
  while (a.net->send(node(2), frame)) REQUIRE(++queued <= window);
  // The other direction is not affected, and its round trip shows that `a` has had time to send.
  REQUIRE(b.net->send(node(1), "response"));
  REQUIRE(a.heard.wait_frames(2, 1));
  CHECK(a.net->counts().frames_sent == window);

  b.heard.hold_credit(false);
  CHECK(b.heard.wait_frames(1, window + queued));
  CHECK(a.heard.wait([&] { return a.net->send_ephemeral(node(2), "typing"); }));
  CHECK(a.net->counts().links_lost == 0);
}

TEST_CASE("link actor: credit may be released after the links and their actor system are gone") {
  hearing heard;
  heard.hold_credit(true);
  test_node a("a", 1, quick());
  {
    test_system actors;
    const auto b = links::open(actors.system(), quick(), [](const runtime::note&) {});
    REQUIRE((*b)->start({.node = node(2), .name = "b"}, heard));
    (*b)->connect({a.address()});
    REQUIRE(a.heard.wait_up(2));
    REQUIRE(a.net->send(node(2), bytes(interconnect::window_bytes, 'x')));
    REQUIRE(heard.wait_frames(1, 1));
  }
  heard.hold_credit(false);
  CHECK(a.heard.wait_down(2));
}

TEST_CASE("link actor: a peer can be upgraded and downgraded while the other node runs") {
  const temp_folder folder;
  const test_authority ca(folder.path("ca"));
  test_node a("a", 1, quick(ca.node("a")));
  auto how = quick(ca.node("b"));
  for (const bool is_upgraded : {false, true, false}) {
    test_node b("b", 2, is_upgraded ? how : of_earlier_release(how));
    how.listen = b.address();
    a.connect({&b});
    b.connect({&a});
    REQUIRE(exchange_frames(a, b));
    CHECK(a.net->transport(node(2)) == (is_upgraded ? "caf" : "legacy"));
    // More than a window, which the legacy link returns by itself.
    const auto before = b.heard.frames(1).size();
    for (int i = 0; i < 10; ++i) REQUIRE(a.net->send(node(2), bytes(1 << 20, 'x')));
    REQUIRE(b.heard.wait_frames(1, before + 10));
    b.stop();
    REQUIRE(a.heard.wait_down(2));
  }
}

TEST_CASE("link actor: a new process of a node replaces its link at once; the same process does not") {
  test_node a("a", 1, quick());
  const auto first_id = other_caf_node(), second_id = other_caf_node();
  scripted_peer first(a, first_id);
  first.shake_hands(first_id);
  first.send(atom_of("meet"));
  REQUIRE(a.heard.wait_up(5));
  CHECK(scripted_peer(a, first_id).line().why_refused() == "link_exists");
  CHECK(a.net->counts().links_lost == 0);

  scripted_peer second(a, second_id, 2);
  second.shake_hands(second_id);
  second.send(atom_of("meet"));
  second.send_frames("\x01\x02hi");
  REQUIRE(a.heard.wait_frames(5, 1));
  CHECK(a.heard.wait_note("link_superseded"));
  CHECK(a.heard.ups(5) == 2);
  CHECK(a.net->counts().links_up == 1);
}

TEST_CASE("link actor: frames do not overtake messages that wait in the actor's mailbox") {
  test_node a("a", 1, quick());
  const auto id = other_caf_node();
  scripted_peer peer(a, id);
  peer.shake_hands(id);
  peer.in_one_write([&] {
    peer.send(atom_of("meet"));
    peer.send_frames("\x02\x01p\x01q");
  });
  REQUIRE(a.heard.wait_frames(5, 2));
  peer.in_one_write([&] {
    peer.send_frames("\x01\x01r");
    peer.send(atom_of("later"));
    peer.send_frames("\x01\x01s");
    peer.send_frames("\x01\x01t");
  });
  REQUIRE(a.heard.wait_frames(5, 5));
  CHECK(a.heard.frames(5) == std::vector<bytes>{"p", "q", "r", "s", "t"});
}

TEST_CASE("link actor: the CAF node id must be the one that the hello announced") {
  test_node a("a", 1, quick());
  scripted_peer peer(a, other_caf_node());
  peer.shake_hands(other_caf_node());
  peer.line().hear_all();
  CHECK(a.heard.wait_note("basp_node_mismatch"));
  CHECK(a.heard.ups(5) == 0);
}

TEST_CASE("link actor: a peer that breaks the protocol, or is silent, loses its link") {
  auto how = quick();
  how.link_timeout = milliseconds(1000);
  test_node a("a", 1, how);
  const auto id = other_caf_node();
  scripted_peer peer(a, id);
  peer.shake_hands(id);
  peer.send(atom_of("meet"));
  REQUIRE(a.heard.wait_up(5));
  std::string expected;
  SUBCASE("frames beyond the window") {
    a.heard.hold_credit(true);
    static_assert(interconnect::window_bytes == 1 << 22);
    peer.send_frames("\x01\x80\x80\x80\x02" + bytes(interconnect::window_bytes, 'x'));
    peer.send_frames("\x01\x01x");
    expected = "frames without credit";
  }
  SUBCASE("credit for nothing") {
    peer.send(atom_of("credit"), "+@u64", big_endian(1, 8));
    expected = "more credit than it had";
  }
  SUBCASE("a routed message") {
    peer.line().say(basp_message(3, 9, 1, "x"));
    expected = "basp_not_allowed";
  }
  SUBCASE("silence, after a message of a later release") {
    peer.send(atom_of("later"));
    expected = "link_silent";
  }
  CHECK(a.heard.wait_down(5));
  CHECK(a.heard.wait_note(expected));
}

TEST_CASE("link actor: a peer that never starts BASP is closed after the handshake's time") {
  auto how = quick();
  how.handshake_timeout = milliseconds(200);
  test_node a("a", 1, how);
  scripted_peer(a, other_caf_node()).line().hear_all();
  CHECK(a.heard.wait_note("did not complete BASP's handshake"));
  CHECK(a.heard.ups(5) == 0);
}

}  // namespace cluster_tests
