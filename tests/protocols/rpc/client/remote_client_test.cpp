// covers: protocols/rpc/client/link.cpp
// covers: protocols/rpc/wire_values.cpp
// covers: protocols/rpc/follower_call.cpp
#include "protocols/rpc/client/remote_client.hpp"

#include <doctest/doctest.h>

#include "base/schema/ordinal.hpp"
#include "tests/protocols/local/deep_folder.hpp"
#include "tests/protocols/rpc/follower_notes.hpp"
#include "tests/protocols/rpc/held_node.hpp"
#include "tests/protocols/rpc/served_coupons.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;
using names = std::vector<std::string>;

namespace {

namespace search = bv::test::coupon_search;

/// Hears what a client says of its connection.
class news_notes {
 public:
  std::function<void(const connection_news&)> handler() {
    return [this](const connection_news& news) {
      {
        const std::lock_guard lock(guard_);
        all_.push_back(news);
      }
      changed_.notify_all();
    };
  }
  void wait_until(bool connected, std::size_t news_min) {
    std::unique_lock lock(guard_);
    REQUIRE(changed_.wait_for(lock, std::chrono::seconds(20),
                              [&] { return all_.size() >= news_min && all_.back().connected == connected; }));
  }

 private:
  std::mutex guard_;
  std::condition_variable changed_;
  std::vector<connection_news> all_;
};

}  // namespace

TEST_CASE("remote client: everything that a node_client does, over TCP and over a Unix socket") {
  const local::deep_folder place;
  const auto path = "unix:" + place.path + "/rpc.sock";
  served_coupons world({.places = {{.where = "127.0.0.1:0"}, {.where = path}}});
  int round = 0;
  for (const auto& address : {address_of(*world.served), path}) {
    const auto id = "c" + std::to_string(++round);
    const auto client = connect(address, {.principal = "bob"});
    REQUIRE(client->aggregates().size() == 2);
    follower_notes notes;
    const auto following = client->follow({{{"coupon", {}}}, {}}, notes.handler());
    static_cast<void>(notes.cursor());

    const auto done = ask(*client, issue(id, 10, "once"));
    REQUIRE(done.has_value());
    CHECK(done->version == 1);
    CHECK(done->events == std::vector{schema::ordinal_of<bv::test::coupon::event, bv::test::coupon::issued>()});
    CHECK(ask(*client, issue(id, 10, "once"))->repeated);
    const auto seen = view(*client, id);
    REQUIRE(seen.has_value());
    CHECK(seen->state == view(*world.local, id)->state);
    CHECK(notes.ids(1) == names{id});

    const auto past = answer_of<std::vector<runtime::logged_event>>(
        [&](auto answer) { client->history(coupon_key(id), 0, 10, std::move(answer)); });
    REQUIRE(past->size() == 1);
    CHECK(past->front().principal == "bob");
    CHECK(past->front().entity == coupon_key(id));
    const auto found = answer_of<bytes>([&](auto answer) {
      client->ask_query({}, "FindCoupons", encode(search::find_coupons{.min_percent = 1, .limit = 2}),
                        std::move(answer));
    });
    search::coupon_page page;
    REQUIRE(decode(*found, page).has_value());
    CHECK(page.asked_by == "bob");
    const auto status = answer_of<std::string>([&](auto answer) { client->cluster(std::move(answer)); });
    CHECK(status->starts_with(R"({"nodes":[{"id":"n1",)"));
  }
}

TEST_CASE("remote client: a refusal comes as the node gave it") {
  served_coupons world;
  const auto client = connect(address_of(*world.served));
  auto wrong = issue("c1");
  wrong.expected_version = 7;
  const auto refused = ask(*client, wrong);
  REQUIRE_FALSE(refused.has_value());
  CHECK(refused.error() == ask(*world.local, wrong).error());
  CHECK(refused.error().kind == error_kind::precondition_failed);
  CHECK(ask(*client, to_coupon("c1", bv::test::coupon::expire{})).error().code == "unknown_command");
}

TEST_CASE("remote client: nobody there, or nobody who lets us in") {
  CHECK(remote_client::connect("127.0.0.1:1").error().code == "node_unreachable");
  CHECK(remote_client::connect("unix:/nowhere/rpc.sock").error().code == "node_unreachable");
  served_coupons world;
  CHECK(remote_client::connect(address_of(*world.served), {.principal = "no such/user"}).error().code == "bad_user_id");
}

TEST_CASE("remote client: a node that goes and comes back is followed on, and calls meanwhile are told") {
  const local::deep_folder place;
  const server_options how{.places = {{.where = "unix:" + place.root + "/rpc.sock"}}};
  auto world = std::make_unique<served_coupons>(how);
  news_notes news;
  const auto client =
      connect(how.places[0].where, {.backoff_min = std::chrono::milliseconds(1), .on_news = news.handler()});
  follower_notes notes;
  const auto following = client->follow({}, notes.handler());
  static_cast<void>(notes.cursor());
  REQUIRE(ask(*client, issue("a")).has_value());
  CHECK(notes.ids(1) == names{"a"});

  world->served.reset();
  news.wait_until(false, 2);
  const auto meanwhile = ask(*client, issue("b"));
  REQUIRE_FALSE(meanwhile.has_value());
  CHECK(meanwhile.error().code == "node_unreachable");
  CHECK(meanwhile.error().kind == error_kind::unavailable);
  REQUIRE(ask(*world->local, issue("unseen")).has_value());

  world->served = serve(*world->local, world->maker(), how);
  news.wait_until(true, 3);
  REQUIRE(ask(*client, issue("c")).has_value());
  CHECK(notes.ids(3) == names{"a", "c", "unseen"});
}

TEST_CASE("remote client: what was under way when the connection was lost may have happened") {
  const auto node = std::make_shared<held_node>();
  server_options how;
  how.bounds.drain_timeout = std::chrono::milliseconds(0);
  auto served = serve(
      *node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); }, how);
  const auto client = connect(address_of(*served));
  std::promise<result<runtime::receipt>> answer;
  client->entities().ask(issue("c1"), [&](result<runtime::receipt> got) { answer.set_value(std::move(got)); });
  node->wait_for(1);
  served.reset();
  const auto lost = answer.get_future().get();
  REQUIRE_FALSE(lost.has_value());
  CHECK(lost.error().code == "connection_lost");
  CHECK(lost.error().kind == error_kind::timeout);
}

TEST_CASE("remote client: a node that does not answer is waited for no longer than was said") {
  const auto node = std::make_shared<held_node>();
  const auto served = serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); },
                            {.bounds = {.drain_timeout = std::chrono::milliseconds(0)}});
  const auto client = connect(address_of(*served), {.patience = std::chrono::milliseconds(30)});
  auto request = issue("c1");
  CHECK(ask(*client, request).error().code == "timeout");
  request.deadline = runtime::system_clock().now() + std::chrono::milliseconds(10);
  CHECK(ask(*client, request).error().code == "timeout");
  request.deadline = {1};  // long past
  CHECK(ask(*client, request).error().code == "timeout");
}

TEST_CASE("remote client: one that goes answers all that it was asked") {
  const auto node = std::make_shared<held_node>();
  const auto served = serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); },
                            {.bounds = {.drain_timeout = std::chrono::milliseconds(0)}});
  auto client = connect(address_of(*served));
  std::atomic<int> lost{0};
  for (int i = 0; i < 10; ++i)
    client->entities().ask(issue("c1"), [&](const result<runtime::receipt>& got) {
      lost += got.error().code == "connection_lost" ? 1 : 0;
    });
  node->wait_for(10);
  client.reset();
  CHECK(lost == 10);
  node->answer_all();
}

}  // namespace rpc_tests
