// A real `bv node` and the client library, over the node's Unix socket and its port: what is
// told survives a kill, whoever follows goes on, and strangers at the port disturb nobody.
#include <doctest/doctest.h>
#include <signal.h>

#include <atomic>
#include <cstdlib>
#include <set>

#include "base/schema/json/json.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "tests/protocols/local/deep_folder.hpp"
#include "tests/protocols/rpc/answers.hpp"
#include "tests/protocols/rpc/follower_notes.hpp"
#include "tests/protocols/rpc/raw_peer.hpp"
#include "tools/server/processes/child_process.hpp"
#include "tools/server/processes/reserved_port.hpp"

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

namespace {

processes::reserved_port kept_port() {
  auto taken = processes::reserved_port::take();
  REQUIRE(taken);
  return *std::move(taken);
}

class node_process {
 public:
  explicit node_process(std::string folder) : folder_(std::move(folder)), port_(kept_port()) { start(); }

  void start() {
    const char* const program = std::getenv("BV_BINARY");
    REQUIRE_MESSAGE(program != nullptr, "BV_BINARY names the program under test");
    auto started = processes::child_process::start(
        {.program = program,
         .arguments = {"node"},
         .variables = {{"BV_NODE_DATA_DIR", folder_ + "/data"},
                       {"BV_NODE_SAMPLE_DATA", "true"},
                       {"BV_HTTP_ENABLED", "false"},
                       {"BV_RPC_LISTEN", "127.0.0.1:" + std::to_string(port_.number())}},
         .folder = folder_,
         .log_file = folder_ + "/log"});
    REQUIRE(started.has_value());
    process_.emplace(*std::move(started));
  }
  void kill() { process_->kill(); }
  /// Its exit code.
  int stop() {
    process_->signal(SIGTERM);
    const auto end = process_->wait(std::chrono::seconds(30));
    REQUIRE(end.has_value());
    return end->code;
  }

  /// Once it listens.
  std::unique_ptr<remote_client> connect(const std::string& address, remote_options how = {}) const {
    for (;;) {
      auto made = remote_client::connect(address, how);
      if (made) return *std::move(made);
      REQUIRE_MESSAGE(made.error().code == "node_unreachable", describe(made.error()));
      REQUIRE(process_running());
    }
  }
  [[nodiscard]] std::string socket() const { return "unix:" + folder_ + "/data/rpc.sock"; }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(port_.number()); }
  [[nodiscard]] std::uint16_t port() const { return port_.number(); }

 private:
  [[nodiscard]] bool process_running() const { return ::kill(process_->pid(), 0) == 0; }

  const std::string folder_;
  const processes::reserved_port port_;  // the node comes back to it
  std::optional<processes::child_process> process_;
};

/// A command as a person writes it, by the contracts that the node sent.
runtime::command_request command(const node_client& to, std::string_view type, std::string_view id,
                                 std::string_view json, std::string command_id) {
  for (const auto* contract : to.aggregates())
    if (contract->name() == type) {
      auto message = schema::to_message(contract->command_root(), json);
      REQUIRE_MESSAGE(message.has_value(), describe(message.error()));
      return {.entity = entity_key::trusted("default", type, id),
              .command = *std::move(message),
              .command_id = std::move(command_id),
              .from = {},
              .deadline = {},
              .expected_version = {}};
    }
  FAIL("the node has no such aggregate");
  return {};
}

/// A command's answer when the node is through with its start. Without an id it is sent
/// until the sample data is there that it needs; with one, a refusal would be remembered.
result<runtime::receipt> ask_when_ready(node_client& client, const runtime::command_request& request) {
  const auto latest = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  for (;;) {
    auto got = ask(client, request);
    if (std::chrono::steady_clock::now() > latest) return got;
    const bool too_early = !got && (request.command_id.empty() || got.error().kind == error_kind::unavailable ||
                                    got.error().kind == error_kind::timeout);
    if (!too_early) return got;
  }
}

constexpr std::string_view one_mug = R"({"addItem":{"sku":"MUG-1","quantity":1}})";

}  // namespace

TEST_CASE("a node that is killed is the same for its clients when it is back") {
  const local::deep_folder place;
  node_process node(place.root);
  const auto client = node.connect(node.socket(), {.principal = "alice", .backoff_min = std::chrono::milliseconds(10)});
  REQUIRE(ask_when_ready(*client, command(*client, "cart", "bob", one_mug, {})).has_value());
  follower_notes notes;
  const auto following = client->follow({{{"cart", {}}}, {}}, notes.handler());
  static_cast<void>(notes.cursor());
  const auto first = ask_when_ready(*client, command(*client, "cart", "alice", one_mug, "first"));
  REQUIRE_MESSAGE(first.has_value(), describe(first.error()));
  CHECK(notes.ids(1) == std::vector<std::string>{"alice"});

  node.kill();
  node.start();
  const auto again = ask_when_ready(*client, command(*client, "cart", "alice", one_mug, "first"));
  REQUIRE_MESSAGE(again.has_value(), describe(again.error()));
  CHECK(again->repeated);
  CHECK(again->version == first->version);
  const auto second = ask_when_ready(*client, command(*client, "cart", "alice", one_mug, "second"));
  REQUIRE(second.has_value());
  CHECK(notes.ids(2) == std::vector<std::string>{"alice", "alice"});

  const auto past = answer_of<std::vector<runtime::logged_event>>(
      [&](auto answer) { client->history(entity_key::trusted("default", "cart", "alice"), 0, 10, std::move(answer)); });
  REQUIRE(past.has_value());
  CHECK(past->size() == 2);
  CHECK(past->front().principal == "alice");
  CHECK(node.stop() == 0);
}

TEST_CASE("strangers and greedy clients at the port keep nobody from being served") {
  constexpr int asked = 5'000;
  const local::deep_folder place;
  node_process node(place.root);
  const auto client = node.connect(node.address());
  REQUIRE(ask_when_ready(*client, command(*client, "cart", "bob", one_mug, {})).has_value());
  for (int i = 0; i < 20; ++i) {
    raw_peer stranger(node.port());
    stranger.send(i % 2 == 0 ? "GET /api/cart HTTP/1.1\r\nHost: x\r\n\r\n" : std::string(10'000, static_cast<char>(i)));
    CHECK(stranger.closed_within(10'000));
  }

  const auto greedy = node.connect(node.address(), {.calls_in_flight_max = asked});
  std::atomic<int> done{0}, refused{0}, others{0};
  std::promise<void> all;
  for (int i = 0; i < asked; ++i)
    greedy->entities().ask(command(*client, "cart", "greedy-" + std::to_string(i), one_mug, {}),
                           [&](const result<runtime::receipt>& got) {
                             ++(got ? done : got.error().kind == error_kind::overloaded ? refused : others);
                             if (done + refused + others == asked) all.set_value();
                           });
  CHECK(ask(*client, command(*client, "cart", "carol", one_mug, {})).has_value());
  all.get_future().wait();
  CHECK(done > 0);
  CHECK(refused > 0);
  CHECK(others == 0);
  CHECK(node.stop() == 0);
}
