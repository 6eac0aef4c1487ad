// covers: protocols/rpc/server/session.cpp
// covers: protocols/rpc/server/client_stream.cpp
#include "protocols/rpc/server/server.hpp"

#include <capnp/rpc-twoparty.h>
#include <doctest/doctest.h>

#include <random>

#include "protocols/rpc/event_loop.hpp"
#include "protocols/rpc/rpc.capnp.h"
#include "tests/protocols/edge/kept_watch.hpp"
#include "tests/protocols/local/deep_folder.hpp"
#include "tests/protocols/rpc/held_node.hpp"
#include "tests/protocols/rpc/raw_peer.hpp"
#include "tests/protocols/rpc/served_coupons.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;
using std::chrono::milliseconds;

namespace {

constexpr int soon_ms = 10'000;

/// A client of Cap'n Proto's own, which says what it likes. Its calls run on a loop of its own.
class plain_client {
 public:
  explicit plain_client(std::uint16_t port) {
    loop_.run([&] {
      connecting_ =
          loop_.io()
              .provider->getNetwork()
              .parseAddress("127.0.0.1", port)
              .then([](kj::Own<kj::NetworkAddress>&& where) { return where->connect().attach(kj::mv(where)); })
              .then([&](kj::Own<kj::AsyncIoStream>&& socket) {
                socket_ = kj::mv(socket);
                rpc_ = kj::heap<capnp::TwoPartyClient>(*socket_);
                connected_.set_value();
              })
              .eagerlyEvaluate(nullptr);
    });
    connected_.get_future().wait();
  }
  ~plain_client() {
    loop_.run([&] {
      connecting_ = nullptr;
      node_.reset();
      rpc_ = nullptr;
      socket_ = nullptr;
    });
  }

  /// The code of the refusal; empty if he was let in.
  std::string hello(std::uint16_t major, std::uint16_t minor) {
    std::promise<std::string> outcome;
    kj::Promise<void> asked = nullptr;
    loop_.run([&] {
      auto request = rpc_->bootstrap().castAs<wire::Door>().helloRequest();
      request.setMajor(major);
      request.setMinor(minor);
      asked = request.send()
                  .then([&](capnp::Response<wire::Door::HelloResults>&& got) {
                    const auto greeting = got.getGreeting();
                    if (greeting.isNode()) node_.emplace(got.getGreeting().getNode());
                    outcome.set_value(greeting.isNode() ? "" : greeting.getRefused().getCode().cStr());
                  })
                  .eagerlyEvaluate(nullptr);
    });
    auto got = outcome.get_future().get();
    loop_.run([&] { asked = nullptr; });
    return got;
  }

  /// What becomes of a method that no version of the node has.
  kj::Exception::Type call_unknown_method() {
    std::promise<kj::Exception::Type> outcome;
    kj::Promise<void> asked = nullptr;
    loop_.run([&] {
      constexpr std::uint16_t unknown = 99;
#if CAPNP_VERSION_MAJOR >= 1
      auto request = node_->typelessRequest(capnp::typeId<wire::Node>(), unknown, nullptr, {});
#else
      auto request = node_->typelessRequest(capnp::typeId<wire::Node>(), unknown, nullptr);
#endif
      asked = request.send()
                  .then([&](auto&&) { outcome.set_value(kj::Exception::Type::FAILED); },
                        [&](const kj::Exception& why) { outcome.set_value(why.getType()); })
                  .eagerlyEvaluate(nullptr);
    });
    const auto got = outcome.get_future().get();
    loop_.run([&] { asked = nullptr; });
    return got;
  }

 private:
  event_loop loop_;
  std::promise<void> connected_;
  kj::Promise<void> connecting_ = nullptr;
  kj::Own<kj::AsyncIoStream> socket_;
  kj::Own<capnp::TwoPartyClient> rpc_;
  std::optional<wire::Node::Client> node_;
};

/// The table of a message of one segment with so many words.
std::string announcing(std::uint32_t words) {
  const std::uint32_t table[2] = {0, words};
  return {reinterpret_cast<const char*>(table), sizeof table};
}

}  // namespace

TEST_CASE("server: another major version is refused with a reason, another minor works") {
  served_coupons world;
  CHECK(plain_client(world.served->port()).hello(2, 0) == "rpc_version_unsupported");
  plain_client newer(world.served->port());
  CHECK(newer.hello(wire::MAJOR, 77).empty());
  CHECK(newer.call_unknown_method() == kj::Exception::Type::UNIMPLEMENTED);
}

TEST_CASE("server: garbage ends its connection and nothing else") {
  served_coupons world;
  const auto client = connect(address_of(*world.served));
  std::mt19937 chance(5);
  std::string noise(10'000, '\0');
  for (auto& one : noise) one = static_cast<char>(chance());
  for (const auto& said : {std::string("GET / HTTP/1.1\r\nHost: x\r\n\r\n"), noise, announcing(0xffffffff),
                           announcing(1 << 20), announcing(1) + std::string(8, '\xff'), std::string(5'000, '\0')}) {
    raw_peer stranger(world.served->port());
    stranger.send(said);
    CHECK(stranger.closed_within(soon_ms));
  }
  CHECK(ask(*client, issue("c1")).has_value());
}

TEST_CASE("server: who connects and says nothing is sent away") {
  served_coupons world({.bounds = {.greeting_timeout = milliseconds(20)}});
  const auto client = connect(address_of(*world.served));
  raw_peer silent(world.served->port()), slow(world.served->port());
  slow.send(announcing(2));
  CHECK(silent.closed_within(soon_ms));
  CHECK(slow.closed_within(soon_ms));
  CHECK(ask(*client, issue("c1")).has_value());
}

TEST_CASE("server: one connection too many is closed, and a free place can be taken") {
  served_coupons world({.bounds = {.connections_max = 2}});
  const auto first = connect(address_of(*world.served));
  {
    raw_peer second(world.served->port());
    raw_peer third(world.served->port());
    CHECK(third.closed_within(soon_ms));
    CHECK(ask(*first, issue("c1")).has_value());
    const auto& seen = world.served->counts();
    CHECK(seen.connections_open == 2);
    CHECK(seen.connections_accepted == 2);
    CHECK(seen.connections_refused == 1);
    CHECK(seen.calls == 1);
  }
  // The place is free when the server has noticed that the second has gone.
  bool in = false;
  for (int i = 0; i < 1000 && !in; ++i) in = remote_client::connect(address_of(*world.served)).has_value();
  CHECK(in);
}

TEST_CASE("server: whoever watches it is told of every call, and which failed for the node's reasons") {
  struct leaderless final : held_node {
    void view(runtime::view_request, runtime::view_handler answer) override {
      answer(failure(error_kind::unavailable, "no_leader", "nobody leads the shard"));
    }
  };
  edge::test::kept_watch watch;
  const auto node = std::make_shared<leaderless>();
  const auto served =
      serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); }, {.watch = &watch});
  const auto client = connect(address_of(*served));
  CHECK_FALSE(view(*client, "c1").has_value());
  const auto entity = issue("c1").entity;
  CHECK(answer_of<std::vector<runtime::logged_event>>([&](auto handler) {
          client->history(entity, 0, 10, std::move(handler));
        }).has_value());
  CHECK_EQ(watch.text(), "view " + entity.text() + " 0 no_leader failed;history " + entity.text() + " 0 ;");
}

TEST_CASE("server: a connection has so many calls in flight, and others are served meanwhile") {
  const auto node = std::make_shared<held_node>();
  const auto served = serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); },
                            {.bounds = {.calls_in_flight_max = 3}});
  const auto greedy = connect(address_of(*served)), modest = connect(address_of(*served));
  std::atomic<int> done{0};
  for (int i = 0; i < 3; ++i)
    greedy->entities().ask(issue("c1"), [&](const result<runtime::receipt>& got) { done += got ? 1 : 0; });
  node->wait_for(3);
  const auto refused = ask(*greedy, issue("c1"));
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error().code == "too_many_calls");
  CHECK(refused.error().retry_after_ms > 0);
  CHECK(view(*modest, "c1").has_value());
  node->answer_all();
  CHECK(view(*greedy, "c1").has_value());
  CHECK(done == 3);
}

TEST_CASE("server: a message that is larger than it may be ends the connection") {
  served_coupons world({.bounds = {.message_size_bytes_max = 64 * 1024}});
  const auto client = connect(address_of(*world.served), {.backoff_min = milliseconds(1)});
  auto request = issue("c1");
  request.command_id = std::string(100'000, 'x');
  CHECK(ask(*client, request).error().code == "connection_lost");
}

TEST_CASE("server: what a command says of its caller is checked before it is kept") {
  served_coupons world;
  const auto client = connect(address_of(*world.served));
  auto request = issue("c1");
  request.from.principal = "no such/user";
  CHECK(ask(*client, request).error().code == "bad_user_id");
  request.from = {.principal = "carol", .trace = {}, .correlation = std::string(129, 'x')};
  CHECK(ask(*client, request).error().code == "bad_correlation_id");
  request.from = {.principal = "carol", .trace = std::string(10'000, 't'), .correlation = "mine"};
  REQUIRE(ask(*client, request).has_value());
  const auto past = answer_of<std::vector<runtime::logged_event>>(
      [&](auto answer) { client->history(coupon_key("c1"), 0, 1, std::move(answer)); });
  REQUIRE(past->size() == 1);
  CHECK(past->front().principal == "carol");
  CHECK(past->front().correlation == "mine");
  CHECK(past->front().trace.empty());
}

TEST_CASE("server: what others reach needs a certificate, or the word that it need not") {
  served_coupons world;
  const auto maker = at_once(world.maker());
  const auto refused = server::start({.places = {{.where = "0.0.0.0:0"}}}, *world.local, maker);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "insecure_listen");
  CHECK(server::start({.places = {{.where = "0.0.0.0:0", .insecure = true}}}, *world.local, maker).has_value());
  CHECK(server::start({.places = {{.where = "127.0.0.1"}}}, *world.local, maker).error().code == "bad_listen_address");
}

TEST_CASE("server: a stop answers what is under way and takes nothing new") {
  const auto node = std::make_shared<held_node>();
  auto served = serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); });
  const auto client = connect(address_of(*served));
  std::promise<result<runtime::receipt>> answer;
  client->entities().ask(issue("c1"), [&](result<runtime::receipt> got) { answer.set_value(std::move(got)); });
  node->wait_for(1);
  std::thread stopping([&] { served->stop(); });
  std::string code;
  while (code.empty()) {
    const auto refused = view(*client, "c1");
    if (!refused) code = refused.error().code;
  }
  CHECK(code == "stopping");
  node->answer_all();
  CHECK(answer.get_future().get().has_value());
  stopping.join();
  served->stop();
}

}  // namespace rpc_tests
