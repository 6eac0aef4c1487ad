// covers: runtime/cluster/heartbeat.cpp
#include "runtime/replicas/shard_links.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/runtime/charters.hpp"
#include "tests/runtime/linked_nodes.hpp"
#include "tests/runtime/links_world.hpp"

using namespace bv;
using namespace bv::runtime;
using bv::test::links_world;

TEST_CASE("shard links: a frame reaches the actor of its shard at the other node") {
  links_world here;
  CHECK(here.links.send(node_id{2}, storage::shard_id{1}, frames::look{5, "default/counter/a", 100}));
  REQUIRE(here.net.sent.size() == 1);
  links_world there;
  there.links.on_frame(node_id{1}, here.net.sent.front());
  there.run();
  CHECK(there.heard == std::vector<std::string>{"1: default/counter/a from 1"});
  CHECK(there.noted.empty());
}

TEST_CASE("shard links: a frame's credit is released when every recipient has taken the frame") {
  links_world here;
  hybrid_clock stamps;
  const auto closer = here.actors.system().spawn<test::listening_shard>(9, std::ref(here.heard));
  here.all.push_back(closer);
  here.links.stamp_with(stamps, closer);
  frames::content content;
  std::size_t recipients = 1;
  SUBCASE("a shard") { content = frames::look{5, "default/counter/a", 100}; }
  SUBCASE("the time closer") { content = frames::ask_closed{}; }
  SUBCASE("the shards of a heartbeat") {
    content = frames::beat{{{0, replication::append_answer{}}, {1, replication::append_answer{}}}};
    recipients = 2;
  }
  std::optional<std::size_t> taken_at_release;
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, content}),
                      frame_credit(&here, [&](const void*) { taken_at_release = here.heard.size(); }));
  CHECK_FALSE(taken_at_release);
  here.run();
  CHECK(taken_at_release == recipients);
}

TEST_CASE("shard links: what a node understands is what it said of itself") {
  links_world here;
  auto earlier = test::hello_of(2, 7), same = test::hello_of(3, 7);
  earlier.feature_level = level_of(feature::log_mending) - 1;
  same.feature_level = level_of(feature::log_mending);
  here.links.on_link_up(earlier);
  here.links.on_link_up(same);
  CHECK_FALSE(here.links.understands(node_id{2}, feature::log_mending));
  CHECK(here.links.understands(node_id{3}, feature::log_mending));
  CHECK(here.links.understands(node_id{4}, feature::log_mending));  // what is sent there is lost anyway
}

TEST_CASE("shard links: what another node's clock says at least is known from its heartbeats") {
  links_world here, there;
  there.time.advance(std::chrono::hours{1});
  there.net.reachable = node_id{1};
  there.links.on_link_up(test::hello_of(1, 7));
  there.links.greet();
  there.links.flush();
  REQUIRE(there.net.sent.size() == 1);
  const auto left = there.time.now();
  here.time.advance(std::chrono::milliseconds{3});  // its way
  const auto came = here.time.now();
  CHECK(here.links.by_clock_of(node_id{2}, came) < timestamp{} + std::chrono::seconds{1});
  here.links.on_frame(node_id{2}, there.net.sent.front());
  CHECK(here.links.by_clock_of(node_id{2}, came) == left);
  CHECK(here.links.by_clock_of(node_id{2}, came - std::chrono::seconds{5}) == left - std::chrono::seconds{5});
  here.links.on_link_down(node_id{2});
  CHECK(here.links.by_clock_of(node_id{2}, came) < timestamp{} + std::chrono::seconds{1});
}

TEST_CASE("shard links: what shards say in one heartbeat is one frame for each node, once the last has let go") {
  links_world here;
  auto heartbeat = here.links.begin_heartbeat();
  auto other = heartbeat;
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{0},
                               replication::append_answer{.term = 3, .rejected = 0, .last_index = 9});
  heartbeat.reset();
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{1},
                               replication::append_answer{.term = 4, .rejected = 0, .last_index = 1});
  here.links.send_in_heartbeat(node_id{3}, storage::shard_id{1}, replication::append_answer{});
  CHECK(here.net.sent.empty());
  other.reset();
  REQUIRE(here.net.sent.size() == 1);
  frames::frame said;
  REQUIRE(frames::decode(here.net.sent.front(), said));
  const auto& all = std::get<frames::beat>(said.content).said;
  REQUIRE(all.size() == 2);
  CHECK(all[0].shard == 0);
  CHECK(std::get<replication::append_answer>(all[0].body).last_index == 9);
  CHECK(all[1].shard == 1);
  CHECK(std::get<replication::append_answer>(all[1].body).term == 4);
}

TEST_CASE("shard links: a busy shard holds up what others have said until the links are flushed") {
  links_world here;
  const auto held = here.links.begin_heartbeat();
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{0}, replication::append_answer{});
  here.links.flush();
  CHECK(here.net.sent.size() == 1);
  here.links.flush();
  CHECK(here.net.sent.size() == 1);
}

TEST_CASE("shard links: what is gathered when they close never leaves") {
  links_world here;
  auto heartbeat = here.links.begin_heartbeat();
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{0}, replication::append_answer{});
  here.links.close();
  heartbeat.reset();
  CHECK(here.net.sent.empty());
}

TEST_CASE("shard links: a heartbeat reaches each of its shards, and is known to have come from a leader or not") {
  links_world here;
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{0}, replication::append_request{});
  here.links.send_in_heartbeat(node_id{2}, storage::shard_id{1}, replication::append_answer{});
  here.links.flush();
  REQUIRE(here.net.sent.size() == 1);
  links_world there;
  there.links.on_frame(node_id{1}, here.net.sent.front());
  there.run();
  CHECK(there.heard == std::vector<std::string>{"0: in a heartbeat from 1", "1: in a heartbeat from 1"});
  CHECK(there.links.has_heard_leader(storage::shard_id{0}));
  CHECK_FALSE(there.links.has_heard_leader(storage::shard_id{0}));
  CHECK_FALSE(there.links.has_heard_leader(storage::shard_id{1}));
  CHECK(there.noted.empty());
}

TEST_CASE("shard links: what somebody waits for does not wait for a heartbeat") {
  CHECK(fits_a_heartbeat(replication::append_request{}));
  CHECK_FALSE(fits_a_heartbeat(replication::append_request{.entries = {"one"}}));
  CHECK(fits_a_heartbeat(replication::append_answer{.term = 1, .rejected = 0, .last_index = 9}));
  CHECK_FALSE(fits_a_heartbeat(replication::append_answer{.term = 1, .rejected = 9, .last_index = 3}));
  CHECK_FALSE(fits_a_heartbeat(replication::read_round{}));
}

TEST_CASE("shard links: who sends learns that there is no way") {
  links_world here;
  CHECK_FALSE(here.links.send(node_id{3}, storage::shard_id{1}, frames::look{5, "default/counter/a", 100}));
}

TEST_CASE("shard links: what can't be read, or is for no shard, is noted and dropped") {
  links_world here;
  SUBCASE("no frame at all") { here.links.on_frame(node_id{2}, "nonsense"); }
  SUBCASE("a shard that there is not") {
    here.links.send(node_id{2}, storage::shard_id{2}, frames::look{5, "default/counter/a", 100});
    here.links.on_frame(node_id{2}, here.net.sent.front());
  }
  SUBCASE("a heartbeat with a shard that there is not") {
    here.links.send_in_heartbeat(node_id{2}, storage::shard_id{2}, replication::append_answer{});
    here.links.flush();
    here.links.on_frame(node_id{2}, here.net.sent.front());
  }
  here.run();
  CHECK(here.heard.empty());
  REQUIRE(here.noted.size() == 1);
  CHECK(here.noted.front().starts_with("node 2 sent a frame that can't be read: "));
}

TEST_CASE("shard links: every shard hears of a link, in the order of what happened") {
  links_world here;
  here.links.on_link_up({.node = node_id{2}, .cluster = 7, .name = "n2", .address = "n2"});
  here.links.on_link_down(node_id{2});
  here.run();
  std::vector<std::string> first;
  for (const auto& one : here.heard)
    if (one.starts_with("0")) first.push_back(one);
  CHECK(first == std::vector<std::string>{"0: 2 up", "0: 2 down"});
  CHECK(here.heard.size() == 4);
}

TEST_CASE("shard links: they know whom they reach") {
  links_world here;
  CHECK_FALSE(here.links.reaches(node_id{2}));
  here.links.on_link_up({.node = node_id{2}, .cluster = 7, .name = "n2", .address = "n2"});
  CHECK(here.links.reaches(node_id{2}));
  CHECK_FALSE(here.links.reaches(node_id{3}));
  here.links.on_link_down(node_id{2});
  CHECK_FALSE(here.links.reaches(node_id{2}));
}

TEST_CASE("shard links: who asks how the cluster began is told, and whether it is a member") {
  for (const std::uint64_t id : {2, 3}) {
    links_world here;
    here.net.reachable = node_id{id};
    here.links.on_frame(node_id{id}, frames::encode(frames::frame{0, frames::ask_charter{.node = id}}));
    REQUIRE(here.net.sent.size() == 1);
    frames::frame said;
    REQUIRE(frames::decode(here.net.sent.front(), said));
    const auto& told = std::get<frames::welcome>(said.content);
    CHECK(told.charter == here.members_known.founded());
    CHECK(told.members.size() == 2);
    CHECK(told.admitted == (id == 2));
    here.run();
    CHECK(here.heard.empty());
  }
}

TEST_CASE("shard links: members are admitted, and who belongs to no cluster yet, for a question only") {
  links_world here;
  CHECK(here.links.admit(test::hello_of(2, 7)));
  CHECK(here.links.admit(test::hello_of(3, 0)));
  CHECK(here.net.dialed == std::vector<std::string>{"n1", "n2", "n3"});  // for the answer
  here.links.on_link_up(test::hello_of(3, 0));
  CHECK(here.members_known.waiting().size() == 1);
  here.net.reachable = node_id{1};
  REQUIRE(here.links.send(node_id{1}, storage::shard_id{0}, frames::look{5, "default/counter/a", 100}));
  here.links.on_frame(node_id{3}, here.net.sent.front());
  here.run();
  CHECK(here.heard.empty());
  here.links.on_link_down(node_id{3});
  CHECK(here.members_known.waiting().empty());
}

TEST_CASE("shard links: strangers, members under another name and other clusters are refused") {
  links_world here;
  CHECK(here.links.admit(test::hello_of(2, 8)).error().code == "another_cluster");
  CHECK(here.links.admit(test::hello_of(3, 7)).error().code == "not_a_member");
  auto renamed = test::hello_of(2, 7);
  renamed.name = "n9";
  CHECK(here.links.admit(renamed).error().code == "name_changed");
}

TEST_CASE("shard links: a stranger that knows more of the members than this node is let in, and dialed") {
  links_world here;
  auto stranger = test::hello_of(3, 7);
  stranger.members_version = 5;
  CHECK(here.links.admit(stranger));
  CHECK(here.net.dialed == std::vector<std::string>{"n1", "n2", "n3"});
  here.net.reachable = node_id{1};
  REQUIRE(here.links.send(node_id{1}, storage::shard_id{0}, frames::look{5, "default/counter/a", 100}));
  here.links.on_frame(node_id{3}, here.net.sent.front());
  here.run();
  CHECK(here.heard.size() == 1);
}

TEST_CASE("shard links: no link stays with a node that is not listened to, so that it is admitted anew") {
  links_world here;
  REQUIRE(here.links.start({}));
  auto leader = test::hello_of(2, 7);
  leader.members_version = 9;
  REQUIRE(here.links.admit(leader));
  here.links.on_link_up(leader);
  members::state before_it_joined{.cluster = 7, .replicas = 3};
  before_it_joined.nodes.push_back({.id = 5, .name = "n5", .address = "n5"});
  here.members_known.update(4, before_it_joined);
  here.run();
  here.heard.clear();  // of the link

  const auto said = frames::encode(frames::frame{0, frames::look{5, "default/counter/a", 100}});
  here.links.on_frame(leader.node, said);
  CHECK(here.net.ended == std::vector<node_id>{leader.node});
  REQUIRE(here.links.admit(leader));
  here.links.on_frame(leader.node, said);
  here.run();
  CHECK(here.heard.size() == 1);
  CHECK(here.net.ended.size() == 1);
}

TEST_CASE("shard links: follow the members: whom they dial, what they say of themselves, and whom they leave") {
  links_world here;
  REQUIRE(here.links.start({"seed"}));
  CHECK(here.net.announced == 0);
  CHECK(here.net.dialed == std::vector<std::string>{"n1", "n2", "seed"});
  here.links.on_link_up(test::hello_of(2, 7));
  here.members_known.update(4, [] {
    members::state now{.cluster = 7, .replicas = 3};
    now.nodes.push_back({.id = 1, .name = "n1", .address = "n1"});
    now.nodes.push_back({.id = 5, .name = "n5", .address = "n5"});
    return now;
  }());
  CHECK(here.net.announced == 4);
  CHECK(here.net.dialed == std::vector<std::string>{"n1", "n5"});
  CHECK(here.net.ended == std::vector<node_id>{node_id{2}});
  CHECK_FALSE(here.links.admit(test::hello_of(2, 7)));
  CHECK(here.links.admit(test::hello_of(5, 7)));
}

TEST_CASE("shard links: a member that has moved is dialed at its new address until all members know that") {
  links_world here;
  REQUIRE(here.links.start({}));
  auto moved = test::hello_of(2, 7);
  moved.address = "elsewhere";
  CHECK(here.links.admit(moved));
  CHECK(here.net.dialed == std::vector<std::string>{"elsewhere", "n1", "n2"});
  const auto members_with = [](const std::string& address) {
    members::state now{.cluster = 7, .replicas = 3};
    now.nodes.push_back({.id = 1, .name = "n1", .address = "n1"});
    now.nodes.push_back({.id = 2, .name = "n2", .address = address});
    return now;
  };
  here.members_known.update(4, members_with("n2"));  // of something else
  CHECK(here.net.dialed == std::vector<std::string>{"elsewhere", "n1", "n2"});
  here.members_known.update(5, members_with("elsewhere"));
  CHECK(here.net.dialed == std::vector<std::string>{"elsewhere", "n1"});
}

TEST_CASE("shard links: who was a member and is refused as none was removed; a newcomer that is refused was not") {
  const error none{error_kind::forbidden, "not_a_member",
                   "node n1 is not a cluster member, according to node n2's membership list"};
  links_world here;
  REQUIRE(here.links.start({"n1", "n2"}));
  here.links.on_refused(none);
  CHECK_FALSE(here.links.expelled());
  members::state known{.cluster = 7, .replicas = 2};
  for (std::uint64_t id = 1; id <= 3; ++id)
    known.nodes.push_back({.id = id, .name = "n" + std::to_string(id), .address = "n" + std::to_string(id)});
  here.members_known.update(5, known);
  here.links.on_refused({error_kind::forbidden, "feature_level_too_low", "too old"});
  CHECK_FALSE(here.links.expelled());
  here.links.on_refused(none);
  CHECK(here.links.expelled());
  // The other was behind, and is no more.
  here.links.on_link_up(test::hello_of(2, 7));
  CHECK_FALSE(here.links.expelled());
}

TEST_CASE("shard links: a node is heard until it has let some heartbeats pass without a word") {
  links_world here;
  CHECK_FALSE(here.links.hears(node_id{2}));
  here.links.on_link_up(test::hello_of(2, 7));
  for (unsigned i = 0; i < shard_links::heartbeats_missed_max; ++i) {
    CHECK(here.links.hears(node_id{2}));
    static_cast<void>(here.links.fallen_silent());
  }
  CHECK_FALSE(here.links.hears(node_id{2}));
}

TEST_CASE("shard links: members that have moved at the same moment find each other through one that has not") {
  for (const std::uint64_t count : {3, 4, 5}) {
    CAPTURE(count);
    std::vector<founder> members;
    for (std::uint64_t id = 1; id <= count; ++id)
      members.push_back({id, "n" + std::to_string(id), "n" + std::to_string(id)});
    test::linked_nodes here;
    for (const auto& one : members) here.open(one.node, one.address, members);
    here.pass_seconds(2);
    REQUIRE(here.all_reach_all());
    for (std::uint64_t id = 2; id <= count; ++id) here.close(id);
    here.pass_seconds(3);
    for (std::uint64_t id = 2; id <= count; ++id) here.open(id, "elsewhere " + std::to_string(id), members);
    here.pass_seconds(10);
    CHECK(here.all_reach_all());
  }
}

TEST_CASE("shard links: a chain of nodes that each know where the next one is becomes a whole") {
  test::linked_nodes here;
  for (std::uint64_t id = 1; id <= 5; ++id) {
    std::vector<founder> members;
    for (std::uint64_t other = 1; other <= 5; ++other) {
      const auto name = "n" + std::to_string(other);
      members.push_back({other, name, other == id || other == id + 1 ? name : "once " + name});
    }
    here.open(id, "n" + std::to_string(id), std::move(members));
  }
  here.pass_seconds(1);
  CHECK(here.reached_from(1) == std::vector<std::uint64_t>{2});
  CHECK(here.reached_from(3) == std::vector<std::uint64_t>{2, 4});
  here.pass_seconds(20);
  CHECK(here.all_reach_all());
}
