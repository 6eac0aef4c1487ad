// covers: runtime/replication/libraft/callbacks/callback_consensus.cpp
// covers: runtime/replication/libraft/callbacks/callback_entries.cpp
// covers: runtime/replication/libraft/callbacks/libraft_io.cpp
// covers: runtime/replication/libraft/callbacks/libraft_leading.cpp
// covers: runtime/replication/libraft/callbacks/libraft_membership.cpp
// covers: runtime/replication/libraft/steps/step_consensus.cpp runtime/replication/libraft/steps/step_leading.cpp
// The defects of either version of libraft, numbered as in libraft_consensus.cpp. Both adapters pass all of these.
#include "runtime/replication/libraft/libraft_consensus.hpp"

#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <vector>

namespace bv::replication {
namespace {

using storage::log_index;
using storage::term_number;

const configuration three{{{1, server_role::voter}, {2, server_role::voter}, {3, server_role::voter}}};

struct hand_world final : consensus_world {
  void save(const storage::hard_state& state) override { saved = state; }
  void append(log_index, std::vector<entry_label> entries, std::uint64_t ticket) override {
    last_ticket = ticket;
    for (const auto& one : entries) appended.push_back(one.kind);
  }
  void truncate(log_index from) override { truncated = from; }
  void send(server_id to, body what, std::size_t entries) override {
    sent.push_back(std::move(what));
    entries_sent[to.value] += entries;
  }
  void left_behind(server_id) override {}
  std::uint64_t now_ms() override { return now; }
  std::uint64_t random_below(std::uint64_t) override { return 0; }

  template <class Message>
  const Message& newest() const {
    for (auto at = sent.rbegin(); at != sent.rend(); ++at)
      if (const auto* const found = std::get_if<Message>(&*at)) return *found;
    FAIL("no such message was sent");
    throw 0;
  }

  storage::hard_state saved;
  std::uint64_t last_ticket = 0, now = 1000;
  std::vector<entry_kind> appended;
  log_index truncated;
  std::vector<body> sent;
  std::map<std::uint64_t, std::size_t> entries_sent;  ///< by receiver
};

/// Server 1 with entry 1, the configuration, committed, and entry 2 of term 1 not.
struct instance {
  explicit instance(configuration members = three, server_id self = server_id{1})
      : adapter(make_libraft(self, {.election_timeout_ms = 100, .heartbeat_ms = 20, .retained_entries = 4}, world)) {
    start_point from;
    from.hard = {term_number{1}, 0};
    from.committed = log_index{1};
    from.committed_term = term_number{1};
    from.configurations[log_index{1}] = std::move(members);
    from.entries.push_back({term_number{1}, entry_kind::batch, {}});
    REQUIRE(raft.start(from));
  }
  void lead() {
    world.now += 200;
    raft.tick();
    raft.receive(server_id{2}, vote_answer{2, true, true}, {});
    raft.receive(server_id{2}, vote_answer{2, true, false}, {});
    REQUIRE(raft.view().is == standing::leader);
  }
  /// Leads term 2, and all three servers have its barrier, which is entry 3.
  void serve() {
    lead();
    raft.durable(world.last_ticket);
    for (const std::uint64_t who : {2U, 3U}) raft.receive(server_id{who}, append_answer{2, 0, 3}, {});
    REQUIRE(raft.view().serving);
  }
  void pass(std::uint64_t time_ms) {
    world.now += time_ms;
    raft.tick();
  }
  hand_world world;
  std::unique_ptr<consensus> adapter;
  consensus& raft = *adapter;
};

}  // namespace

TEST_CASE("libraft 1: an entry of an earlier term is not committed by counting") {
  instance one;
  one.lead();
  CHECK(one.world.saved == storage::hard_state{term_number{2}, 1});
  CHECK(one.world.appended == std::vector{entry_kind::barrier});
  one.raft.receive(server_id{2}, append_answer{2, 0, 2}, {});
  CHECK(one.raft.view().committed == log_index{1});
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.view().committed == log_index{1});
  CHECK_FALSE(one.raft.view().serving);
  one.raft.receive(server_id{2}, append_answer{2, 0, 3}, {});
  CHECK(one.raft.view().committed == log_index{3});
  CHECK(one.raft.view().serving);
}

TEST_CASE("libraft 2: what a majority has is committed while the leader's disk is ahead") {
  instance one;
  one.lead();
  one.raft.durable(one.world.last_ticket);
  one.raft.receive(server_id{2}, append_answer{2, 0, 3}, {});
  for (int i = 0; i < 3; ++i) REQUIRE(one.raft.append());
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.view().last == log_index{6});
  one.raft.receive(server_id{3}, append_answer{2, 0, 5}, {});
  CHECK(one.raft.view().committed == log_index{5});
}

TEST_CASE("libraft 2: nothing is committed that the leader itself has not stored") {
  instance one;
  one.lead();
  one.raft.durable(one.world.last_ticket);
  REQUIRE(one.raft.append());
  one.raft.receive(server_id{2}, append_answer{2, 0, 4}, {});
  CHECK(one.raft.view().committed <= log_index{3});
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.view().committed == log_index{4});
}

TEST_CASE("libraft 3: a rest of an earlier term is not reported as the leader's") {
  instance one;
  one.raft.receive(server_id{2}, append_request{3, 1, 1, 1, {}}, {});
  CHECK(one.world.newest<append_answer>() == append_answer{3, 0, 1});
  one.raft.receive(server_id{2}, append_request{3, 2, 1, 1, {}}, {});
  CHECK(one.world.newest<append_answer>() == append_answer{3, 0, 2});
}

TEST_CASE("libraft 4: a lone voter leads a new term") {
  instance one(configuration{{{1, server_role::voter}}});
  CHECK(one.raft.view().is == standing::leader);
  CHECK(one.raft.view().term == term_number{2});
  CHECK(one.world.saved == storage::hard_state{term_number{2}, 1});
}

TEST_CASE("libraft 5: no election begins while a configuration is being written") {
  instance one;
  const entry_label change{term_number{1}, entry_kind::configuration, three};
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, std::vector{change});
  one.world.now += 1000;
  one.raft.tick();
  CHECK(one.raft.view().is == standing::follower);
  one.raft.durable(one.world.last_ticket);
  one.raft.tick();
  CHECK(one.raft.view().is == standing::candidate);
}

TEST_CASE("libraft 6: of two uncommitted configurations the first is what a rollback of the second leaves") {
  instance one;
  auto four = three;
  four.servers.push_back({4, server_role::observer});
  auto five = four;
  five.servers.push_back({5, server_role::observer});
  const std::vector<entry_label> both{{term_number{1}, entry_kind::configuration, four},
                                      {term_number{1}, entry_kind::configuration, five}};
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, both);
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.members() == five);
  const entry_label other{term_number{2}, entry_kind::barrier, {}};
  one.raft.receive(server_id{3}, append_request{2, 3, 1, 1, {}}, std::vector{other});
  CHECK(one.world.truncated == log_index{4});
  CHECK(one.raft.members() == four);
  CHECK_FALSE(one.raft.view().configuration_committed);
}

TEST_CASE("libraft 7: a message that begins before what is in memory is understood") {
  instance one;
  const std::vector<entry_label> known{{term_number{1}, entry_kind::configuration, three},
                                       {term_number{1}, entry_kind::batch, {}}};
  one.raft.receive(server_id{2}, append_request{1, 0, 0, 1, {}}, known);
  CHECK(one.world.newest<append_answer>() == append_answer{1, 0, 2});
  CHECK(one.raft.view().last == log_index{2});
}

TEST_CASE("libraft 8: a candidate that lost asks for pre-votes again") {
  instance one;
  one.world.now += 200;
  one.raft.tick();
  one.raft.receive(server_id{2}, vote_answer{2, true, true}, {});
  CHECK(one.raft.view().term == term_number{2});
  for (int i = 0; i < 5; ++i) {
    one.world.now += 300;
    one.raft.tick();
  }
  CHECK(one.raft.view().term == term_number{2});
  CHECK(one.world.newest<vote_request>().pre_vote);
}

TEST_CASE("libraft 9: a server votes whatever its own configuration makes of it") {
  instance one(configuration{{{2, server_role::voter}, {1, server_role::learner}}});
  one.raft.receive(server_id{2}, vote_request{2, 2, 2, 1, false, false}, {});
  CHECK(one.world.newest<vote_answer>() == vote_answer{2, true, false});
  CHECK(one.world.saved == storage::hard_state{term_number{2}, 2});
  CHECK(one.raft.members().servers.at(1).role == server_role::learner);
}

TEST_CASE("libraft: a learner forgets a leader that it has not heard of for an election timeout") {
  instance one(configuration{{{2, server_role::voter}, {1, server_role::learner}}});
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, {});
  one.world.now += 50;
  one.raft.receive(server_id{2}, vote_request{2, 2, 2, 1, false, true}, {});
  CHECK_FALSE(one.world.newest<vote_answer>().granted);
  one.world.now += 60;
  one.raft.receive(server_id{2}, vote_request{2, 2, 2, 1, false, true}, {});
  CHECK(one.world.newest<vote_answer>().granted);
}

TEST_CASE("libraft 10: whom the leadership was offered gets one vote in a term as all do") {
  instance one;
  one.lead();
  one.raft.durable(one.world.last_ticket);
  one.raft.receive(server_id{2}, append_answer{2, 0, 3}, {});
  REQUIRE(one.raft.transfer(server_id{3}));
  one.raft.receive(server_id{2}, append_answer{3, 0, 0}, {});
  REQUIRE(one.raft.view().is == standing::follower);
  one.raft.receive(server_id{2}, vote_request{3, 2, 9, 2, false, false}, {});
  CHECK(one.world.newest<vote_answer>() == vote_answer{3, true, false});
  one.raft.receive(server_id{3}, vote_request{3, 3, 9, 2, true, false}, {});
  CHECK(one.world.newest<vote_answer>() == vote_answer{3, false, false});
}

TEST_CASE("libraft 12: the response to an earlier term's request at index 0 acknowledges only stored entries") {
  instance follower;
  const std::vector<entry_label> barrier{{term_number{3}, entry_kind::barrier, {}}};
  follower.raft.receive(server_id{2}, append_request{3, 2, 1, 1, {}}, barrier);
  follower.raft.receive(server_id{2}, append_request{2, 0, 0, 0, {}}, {});
  CHECK(follower.world.newest<append_answer>() == append_answer{3, 0, 2});
  follower.raft.durable(follower.world.last_ticket);
  CHECK(follower.world.newest<append_answer>() == append_answer{3, 0, 3});
}

TEST_CASE("libraft 13: a candidate whose term is too low learns that from a pre-vote") {
  instance ahead(three, server_id{2});
  ahead.raft.receive(server_id{3}, vote_request{5, 3, 1, 1, false, false}, {});
  REQUIRE(ahead.raft.view().term == term_number{5});
  instance behind;
  behind.pass(200);
  ahead.raft.receive(server_id{1}, behind.world.newest<vote_request>(), {});
  CHECK(ahead.world.newest<vote_answer>() == vote_answer{5, false, true});
  behind.raft.receive(server_id{2}, ahead.world.newest<vote_answer>(), {});
  behind.pass(200);
  ahead.raft.receive(server_id{1}, behind.world.newest<vote_request>(), {});
  CHECK(ahead.world.newest<vote_answer>() == vote_answer{6, true, true});
}

TEST_CASE("libraft 14: a new leader whose log is committed appends a barrier too") {
  instance one;
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 2, {}}, {});
  REQUIRE(one.raft.view().committed == log_index{2});
  one.lead();
  CHECK(one.world.appended == std::vector{entry_kind::barrier});
  CHECK_FALSE(one.raft.view().serving);
}

TEST_CASE("libraft 15: two followers do not commit an entry that the leader has not stored") {
  instance one;
  one.serve();
  REQUIRE(one.raft.append());
  for (const std::uint64_t who : {2U, 3U}) one.raft.receive(server_id{who}, append_answer{2, 0, 4}, {});
  CHECK(one.raft.view().committed == log_index{3});
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.view().committed == log_index{4});
}

TEST_CASE("libraft: a write that completes after its entries were replaced acknowledges none of the new ones") {
  instance one;
  const std::vector<entry_label> first(2, {term_number{1}, entry_kind::batch, {}});
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, first);
  const auto replaced_ticket = one.world.last_ticket;
  const std::vector<entry_label> second(2, {term_number{2}, entry_kind::batch, {}});
  one.raft.receive(server_id{3}, append_request{2, 2, 1, 1, {}}, second);
  one.raft.durable(replaced_ticket);
  one.raft.receive(server_id{3}, append_request{2, 4, 2, 1, {}}, {});
  CHECK(one.world.newest<append_answer>() == append_answer{2, 0, 2});
}

TEST_CASE("libraft 16: a learner's silence keeps growing") {
  instance one(configuration{{{2, server_role::voter}, {1, server_role::learner}}});
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, {});
  for (int i = 0; i < 3; ++i) one.pass(100);
  CHECK(one.raft.view().silent_ms == 300);
  CHECK(one.raft.view().leader == server_id{});
}

TEST_CASE("libraft 18: a follower that responds less often than the ticks gets each entry immediately") {
  instance one;
  one.serve();
  for (int i = 0; i < 3; ++i) {
    one.pass(1);
    one.raft.receive(server_id{2}, append_answer{2, 0, 3}, {});
  }
  one.world.entries_sent.clear();
  REQUIRE(one.raft.append());
  CHECK(one.world.entries_sent[3] == 1);
}

TEST_CASE("libraft 18: a leader steps down between one and two election timeouts after the last response") {
  instance one;
  one.serve();
  for (int i = 0; i < 9; ++i) one.pass(10);
  CHECK(one.raft.view().is == standing::leader);
  for (int i = 0; i < 11; ++i) one.pass(10);
  CHECK(one.raft.view().is == standing::follower);
}

TEST_CASE("libraft 18: a leader that was busy has one election timeout to read the responses") {
  instance one;
  one.serve();
  one.pass(1000);
  for (int i = 0; i < 9; ++i) one.pass(10);
  CHECK(one.raft.view().is == standing::leader);
  for (int i = 0; i < 2; ++i) one.pass(10);
  CHECK(one.raft.view().is == standing::follower);
}

TEST_CASE("libraft 19: heartbeats to a silent follower do not repeat its entries") {
  instance one;
  one.serve();
  one.world.entries_sent.clear();
  REQUIRE(one.raft.append());
  for (int i = 0; i < 50; ++i) {
    one.raft.receive(server_id{2}, append_answer{2, 0, 4}, {});
    one.pass(20);
  }
  CHECK(one.world.entries_sent[3] == 1);
}

TEST_CASE("libraft 20: a late rejection does not resend acknowledged entries") {
  instance one;
  one.serve();
  REQUIRE(one.raft.append());
  one.raft.receive(server_id{3}, append_answer{2, 4, 3}, {});
  REQUIRE(one.raft.follower(server_id{3})->is == pace::probing);
  one.raft.receive(server_id{3}, append_answer{2, 3, 1}, {});
  one.pass(20);
  CHECK(one.world.newest<append_request>().previous_index >= 3);
}

TEST_CASE("libraft 21: a transfer is requested when its target has the last entry") {
  instance one;
  one.serve();
  for (int i = 0; i < 2; ++i) REQUIRE(one.raft.append());
  one.raft.durable(one.world.last_ticket);
  one.raft.receive(server_id{3}, append_answer{2, 4, 3}, {});
  REQUIRE(one.raft.transfer(server_id{3}));
  one.raft.receive(server_id{3}, append_answer{2, 0, 4}, {});
  one.world.sent.clear();
  one.raft.receive(server_id{3}, append_answer{2, 0, 5}, {});
  CHECK(one.world.newest<take_over>() == take_over{2, 5, 2});
}

TEST_CASE("libraft 22: the target of a transfer starts its election even if it was still writing") {
  instance one;
  const std::vector<entry_label> batch{{term_number{1}, entry_kind::batch, {}}};
  one.raft.receive(server_id{2}, append_request{1, 2, 1, 1, {}}, batch);
  one.raft.receive(server_id{2}, take_over{1, 3, 1}, {});
  one.raft.durable(one.world.last_ticket);
  CHECK(one.raft.view().is == standing::candidate);
}

TEST_CASE("libraft: a second leader of a term stops the instance") {
  instance one;
  one.lead();
  one.raft.receive(server_id{2}, append_request{2, 2, 1, 1, {}}, {});
  CHECK(one.raft.view().is == standing::failed);
  CHECK(one.raft.why_failed().code == "consensus_failed");
}

}  // namespace bv::replication
