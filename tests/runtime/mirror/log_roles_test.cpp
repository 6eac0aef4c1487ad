// covers: runtime/node/node_roles.cpp
#include <doctest/doctest.h>

#include "runtime/shard_of.hpp"
#include "tests/runtime/mirror/mirror_world.hpp"

namespace bv::test {
namespace {

/// Lists the versions of the events that it has handled.
class version_lister final : public runtime::event_handler {
 public:
  [[nodiscard]] std::string name() const override { return "lister"; }
  [[nodiscard]] std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  void handle(const runtime::logged_event& event, runtime::gateway&, std::function<void(result<void>)> done) override {
    handled += std::to_string(event.version);
    done({});
  }
  std::string handled;
};

error test_fence() { return {error_kind::unavailable, "region_fenced", "another region is the primary"}; }

/// The members 1 to 3 are a cluster, and 4 to 6 are its mirrors.
struct mirrored_clusters : mirror_world {
  mirrored_clusters() {
    west_charter.cluster = 2;
    for (int i = 0; i < 6; ++i) add_member();
    for (std::size_t i = 0; i < 3; ++i) start_in(members[i], east_charter);
    for (std::size_t i = 3; i < 6; ++i) start_mirror(members[i]);
    await_ready({0, 1, 2});
  }
  void await_ready(const std::vector<std::size_t>& numbers) {
    run_until([&] { return std::ranges::all_of(numbers, [&](std::size_t i) { return members[i].node->ready(); }); });
  }
  /// To every shard.
  void add_to_all(member& at, std::int64_t amount) {
    for (const auto* id : {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"}) add(at, id, amount);
  }
  const runtime::charter east_charter = charter_of(three_nodes, 3);
  runtime::charter west_charter = charter_of({runtime::node_id{4}, runtime::node_id{5}, runtime::node_id{6}}, 3);
};

}  // namespace

TEST_CASE_FIXTURE(mirror_world, "log roles: a fenced or passive node appends nothing, and still serves reads") {
  auto& east = add_member();
  start_alone(east);
  REQUIRE(ask(east, "a", counter::remind_at{time.now() + std::chrono::seconds{1}}));
  const auto before = east.node->source().committed();
  east.node->fence(test_fence());
  for (const bool restarts : {false, true}) {
    if (restarts) {
      stop(east);
      start_alone(east, test_fence());
    }
    CHECK(failure_code(ask(east, "a", counter::add{1})) == "region_fenced");
    CHECK(state_of(east, "a").reminders == 0);
    pass(std::chrono::seconds{3});
    CHECK(east.node->source().committed() == before);
    CHECK_FALSE(east.node->events().led_here({}));
  }
  stop(east);
  start_alone(east);
  pass(std::chrono::seconds{1});
  CHECK(state_of(east, "a").reminders == 1);
}

TEST_CASE_FIXTURE(mirror_world, "log roles: a promotion resumes timers and subscriptions in a new epoch") {
  const auto lister = std::make_shared<version_lister>();
  handlers = {lister};
  auto &east = add_member(), &west = add_member();
  east.clock.set({std::chrono::hours{1}});
  start_alone(east);
  start_mirror(west);
  add(east, "a", 1);
  pass(std::chrono::seconds{1});
  copy(east, west);
  REQUIRE(ask(east, "a", counter::remind_at{beginning + std::chrono::hours{2}}));
  auto without_cursors = stage(east, west);
  without_cursors.cursors.clear();
  REQUIRE(commit(west, without_cursors));
  crash(east);
  lister->handled.clear();

  const auto promotion = promotion_at(west);
  prepare_as_primary(west, promotion);
  west.clock.set({std::chrono::hours{3}});
  start_alone(west);
  pass(std::chrono::seconds{1});
  CHECK(lister->handled == "23");
  CHECK(state_of(west, "a").reminders == 1);
  const auto history = west.node->events().history(counter_key("a"), 0, 9).value();
  CHECK(history.front().epoch == 0);
  CHECK(history.back().epoch == storage::epoch_of(promotion.term));

  prepare_as_primary(west, promotion);  // as every later start does
  start_alone(west);
  CHECK(state_of(west, "a").reminders == 1);
}

TEST_CASE_FIXTURE(mirror_world, "log roles: a former primary loses what is past the cut, and its cursors go back") {
  handlers = {std::make_shared<version_lister>()};
  auto &east = add_member(), &west = add_member();
  start_alone(east);
  start_mirror(west);
  add(east, "a", 1);
  copy(east, west);
  for (int i = 0; i < 3; ++i) add(east, "a", 10);
  CHECK(row_of(east, "a") == "31");
  const auto promotion = promotion_at(west);
  prepare_as_primary(west, promotion);
  start_alone(west);
  add(west, "a", 100);

  stop(east);
  start_mirror(east, promotion);
  CHECK(state_of(east, "a").sum == 1);
  CHECK(east.store.log->read_cursor("lister", runtime::shard_of(counter_key("a"), shards))->value <= 1);
  copy(west, east);
  CHECK(east.node->events().epoch() == storage::epoch_of(promotion.term));
  stop(east);
  start_mirror(east, promotion);
  CHECK(state_of(east, "a").sum == 101);
  CHECK(row_of(east, "a") == "101");
}

TEST_CASE_FIXTURE(mirrored_clusters, "log roles: a fenced leader rejects forwarded commands, and time still closes") {
  add_to_all(members[0], 1);
  pass(std::chrono::seconds{10});  // until every node leads a shard
  REQUIRE_FALSE(members[0].node->events().led_here(storage::shard_id{1}));
  members[1].node->fence(test_fence());
  members[2].node->fence(test_fence());
  for (const auto* id : {"a", "b", "c", "d", "e", "f", "g", "h"}) {
    const bool led_by_unfenced = members[0].node->events().led_here(runtime::shard_of(counter_key(id), shards));
    CHECK(failure_code(ask(members[0], id, counter::add{1})) == (led_by_unfenced ? "none" : "region_fenced"));
  }
  members[0].node->fence(test_fence());
  copy(members[1], members[3]);
  CHECK(row_of(members[3], "l") == "1");

  // The elections after a planned switch append only control batches, which are no reason to rebuild.
  const auto promotion = promotion_at(members[3]);
  stop(members[0]);
  pass(std::chrono::seconds{2});
  REQUIRE(members[1].node->source().committed() != promotion.at.cut.last);
  stop(members[1]);
  members[1].open({.catches_up = false});
  CHECK(runtime::needs_rebuild(members[1].log(), promotion) == false);
  start_mirror(members[1], promotion);
  CHECK(row_of(members[1], "l") == "1");
}

TEST_CASE_FIXTURE(mirrored_clusters, "log roles: founders that have more or less than the cut form one cluster") {
  auto &behind = members[3], &exact = members[4], &ahead = members[5];
  add_to_all(members[0], 1);
  SUBCASE("one has a prefix") { copy(members[0], behind); }
  SUBCASE("one has nothing") {}
  add_to_all(members[0], 2);
  copy(members[0], exact);
  add_to_all(members[0], 4);
  copy(members[0], ahead);
  CHECK(row_of(ahead, "a") == "7");
  const auto promotion = promotion_at(exact);
  for (auto* founder : {&behind, &exact, &ahead}) prepare_as_primary(*founder, promotion);

  start_in(behind, west_charter);
  start_in(exact, west_charter);
  await_ready({3, 4});
  add_to_all(behind, 10);
  add(behind, "ada@example.com", 1);  // needs a feature level that the absent founder has not reported
  start_in(ahead, west_charter);
  await_ready({5});
  crash(exact);
  add_to_all(ahead, 100);
  start_in(exact, west_charter);
  await_ready({3, 4, 5});
  for (auto* founder : {&behind, &exact, &ahead}) CHECK(row_of(*founder, "a") == "113");
  run_until([&] { return exact.node->members()->now()->version > 0; });
}

TEST_CASE_FIXTURE(mirrored_clusters, "log roles: a replica that was behind rejoins without serving its own log") {
  auto &absent = members[2], &west = members[3];
  add_to_all(members[0], 1);
  stop(absent);
  add_to_all(members[0], 2);
  copy(members[0], west);
  const auto promotion = promotion_at(west);
  prepare_as_primary(west, promotion);
  start_alone(west);

  start_mirror(absent, promotion);
  CHECK(failure_code(view(absent, "a")) == "region_catching_up");
  copy(west, absent);
  CHECK(state_of(absent, "a").sum == 3);
}

}  // namespace bv::test
