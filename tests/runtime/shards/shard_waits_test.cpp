#include <doctest/doctest.h>

#include "runtime/entities/noted_facts.hpp"
#include "runtime/refusal.hpp"
#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;
using std::chrono::seconds;

TEST_CASE(
    "shard: what a read model does not show yet is no reason to refuse: the decision is made again when it has all "
    "that was committed") {
  shard_world world;
  world.facts_trail = true;
  world.sum_of("a");
  const auto asked = world.send("a", counter::add_known{"five"}, "id-1");
  world.settle();
  CHECK_FALSE(asked->has_value());
  const auto other = world.send("a", counter::add{1});
  world.settle();
  CHECK(receipt_of(other).version == 1);  // nobody waits for it
  world.facts.put("amounts", "five", "5");
  world.facts_are({});
  world.settle();
  CHECK(receipt_of(asked).version == 2);
  CHECK(world.sum_of("a") == 6);
}

TEST_CASE("shard: what is there is used at once, and what is not there then is refused") {
  shard_world world;
  world.facts_trail = true;
  world.facts.put("amounts", "five", "5");
  const auto known = world.send("a", counter::add_known{"five"});
  world.settle();
  CHECK(receipt_of(known).version == 1);
  const auto unknown = world.send("a", counter::add_known{"six"});
  world.settle();
  CHECK_FALSE(unknown->has_value());
  world.facts_are({});
  world.settle();
  CHECK(code_of(unknown) == "amount_unknown");
  CHECK(world.wait_for_facts.empty());
}

TEST_CASE("shard: what was refused for now is decided anew under the same id, unless the system acts on it") {
  shard_world world;
  counter::command wish;
  SUBCASE("the rule says so") { wish = counter::take{5}; }
  SUBCASE("it rests on a read model") { wish = counter::add_known{"five"}; }
  for (const auto& who : {"ada", ""}) {
    world.principal = who;
    const auto refused = world.send("of-" + world.principal, wish, "id-1");
    world.settle();
    CHECK(error_of(refused).kind != error_kind::internal);
  }
  world.facts.put("amounts", "five", "5");
  for (const auto& who : {"ada", ""}) {
    world.principal = who;
    const std::string id = "of-" + world.principal;
    world.send(id, counter::add{5});
    const auto again = world.send(id, wish, "id-1");
    world.settle();
    CHECK((*again)->has_value() == !world.principal.empty());
  }
}

TEST_CASE("shard: a copy of a refused command that was under way by then does nothing, however late it comes") {
  shard_world world;
  world.principal = "ada";
  const auto refused = world.send("a", counter::take{5}, "id-1");
  world.advance_without_disk(std::chrono::milliseconds{50});
  const auto came = world.time.now();  // after it was refused, and before anybody was told
  world.advance_without_disk(std::chrono::milliseconds{50});
  world.settle();
  CHECK(runtime::passes(error_of(refused)));
  world.send("a", counter::add{5});
  world.advance(std::chrono::seconds{5});
  SUBCASE("the shard is as it was") {}
  SUBCASE("the entity was out of the memory") { world.advance(std::chrono::minutes{11}); }
  SUBCASE("the shard was read back from the log") { world.crash_and_restart(); }
  const auto late = std::make_shared<std::optional<result<runtime::receipt>>>();
  world.shard().deliver(
      runtime::admitted_command{{.entity = counter_key("a"),
                                 .command = counter::contract::encode(counter::command(counter::take{5})),
                                 .command_id = "id-1",
                                 .from = {.principal = "ada", .trace = {}, .correlation = {}},
                                 .deadline = world.time.now() + std::chrono::seconds{5},
                                 .expected_version = {}},
                                [late](result<runtime::receipt> answer) { *late = std::move(answer); },
                                world.time.now(),
                                came});
  world.settle();
  CHECK(code_of(late) == code_of(refused));
  CHECK(world.sum_of("a") == 5);
  const auto again = world.send("a", counter::take{5}, "id-1");
  world.settle();
  CHECK((*again)->has_value());
  CHECK(world.sum_of("a") == 0);
}

TEST_CASE("shard: a restart with an earlier clock keeps a temporary rejection for copies from just before it") {
  for (const auto earlier : {std::chrono::seconds{1}, std::chrono::seconds{60}}) {
    shard_world world;
    world.principal = "ada";
    world.send("a", counter::take{5}, "id-1");
    world.send("a", counter::add{5});
    world.settle();
    world.time.advance(-2 * earlier);
    world.crash_and_restart();
    world.advance(earlier);
    world.send("a", counter::take{5}, "id-1");
    world.settle();
    CHECK(world.sum_of("a") == (earlier < runtime::limits{}.default_deadline ? 5 : 0));
  }
}

TEST_CASE("shard: a command that was refused for now can be taken back") {
  shard_world world;
  world.principal = "ada";
  world.send("a", counter::take{5}, "id-1");
  world.settle();
  world.send("a", counter::add{5}, "id-2", {}, "id-1");
  const auto late = world.send("a", counter::take{5}, "id-1");
  world.settle();
  CHECK(code_of(late) == "command_voided");
}

TEST_CASE("shard: a setting is no read model: what is refused by it stays refused") {
  shard_world world;
  const runtime::noted_facts known(world.facts);
  world.facts.put(std::string(runtime::settings_name), "five", "5");
  CHECK(known.find(runtime::settings_name, "five") == "5");
  CHECK_FALSE(known.looked_up());
  CHECK_FALSE(known.find("amounts", "five"));
  CHECK(known.looked_up());
}

TEST_CASE("shard: if the read models don't get level nothing is done, and that is said") {
  shard_world world;
  world.facts_trail = true;
  world.principal = "ada";
  const auto asked = world.send("a", counter::add_known{"five"}, "id-1");
  world.settle();
  SUBCASE("they are late") {
    world.facts_are(failure(error_kind::unavailable, "read_models_behind", "not in time"));
    CHECK(code_of(asked) == "read_models_behind");
  }
  SUBCASE("the shard serves no more") {
    world.shard().step_down({error_kind::timeout, "leadership_lost", "another node leads"});
    CHECK(code_of(asked) == "leadership_lost");
    world.facts_are({});
    return;
  }
  world.facts.put("amounts", "five", "5");
  const auto again = world.send("a", counter::add_known{"five"}, "id-1");
  world.settle();
  CHECK(receipt_of(again).version == 1);
}

TEST_CASE("shard: a stop does not wait for read models, nor for versions that are to come") {
  shard_world world;
  world.facts_trail = true;
  const auto asked = world.send("a", counter::add_known{"five"});
  const auto awaited = world.look("b", runtime::consistency::linearizable, 1);
  world.settle();
  bool stopped = false;
  world.shard().stop([&] { stopped = true; });
  world.settle();
  CHECK(stopped);
  CHECK(code_of(asked) == "stopping");
  REQUIRE(awaited->has_value());
  CHECK((*awaited)->error().code == "stopping");
}

TEST_CASE("shard: what was accepted before a stop, and would have to wait, is told of the stop") {
  shard_world world;
  world.facts_trail = true;
  world.sum_of("a");
  world.send("a", counter::add{1});
  world.settle();
  world.crash_and_restart();
  const auto asked = world.send("a", counter::add_known{"five"});
  const auto awaited = world.look("a", runtime::consistency::linearizable, 7);
  REQUIRE(world.recoveries_waiting() == 1);
  bool stopped = false;
  world.shard().stop([&] { stopped = true; });
  world.settle();
  CHECK(stopped);
  CHECK(code_of(asked) == "stopping");
  REQUIRE(awaited->has_value());
  CHECK((*awaited)->error().code == "stopping");
}

TEST_CASE("shard: a view can wait for a version that is to come") {
  shard_world world;
  world.sum_of("a");
  const auto awaited = world.look("a", runtime::consistency::linearizable, 2);
  world.send("a", counter::add{1});
  world.settle();
  CHECK_FALSE(awaited->has_value());
  world.send("a", counter::add{1});
  CHECK_FALSE(awaited->has_value());  // not committed yet
  world.settle();
  REQUIRE(awaited->has_value());
  REQUIRE((*awaited)->has_value());
  CHECK((*awaited)->value().version == 2);
}

TEST_CASE("shard: a view without the state waits for its commit, and not for a view of a later version") {
  shard_world world;
  world.sum_of("a");
  const auto later = world.look("a", runtime::consistency::linearizable, 2);
  std::optional<runtime::entity_view> seen;
  world.view(
      {.entity = counter_key("a"), .deadline = world.time.now() + seconds{5}, .at_least = 1, .without_state = true},
      [&seen](const result<runtime::entity_view>& view) { seen = view.value(); });
  world.send("a", counter::add{1});
  CHECK_FALSE(seen.has_value());
  world.settle();
  REQUIRE(seen.has_value());
  CHECK(seen->version == 1);
  CHECK(seen->state.empty());
  CHECK((seen->phase == runtime::process_phase::ended));
  CHECK_FALSE(later->has_value());
}

TEST_CASE("shard: nobody waits for a version beyond the deadline") {
  shard_world world;
  world.sum_of("a");
  const auto awaited = world.look("a", runtime::consistency::linearizable, 1);
  world.advance(seconds{9});
  CHECK_FALSE(awaited->has_value());
  world.advance(seconds{2});
  REQUIRE(awaited->has_value());
  CHECK((*awaited)->error().code == "deadline_passed");
}

TEST_CASE("shard: each who waits for a version is told at his own deadline, not at the shard's next tick") {
  shard_world world;
  world.sum_of("a");
  std::vector<int> told;
  for (const int ms : {300, 100, 200})
    world.view(
        {.entity = counter_key("a"), .deadline = world.time.now() + std::chrono::milliseconds{ms}, .at_least = 1},
        [&told, ms](const auto&) { told.push_back(ms); });
  world.run_mail();
  world.advance(std::chrono::milliseconds{250});
  CHECK(told == std::vector{100, 200});
  world.advance(std::chrono::milliseconds{50});
  CHECK(told == std::vector{100, 200, 300});
}

TEST_CASE("shard: under an id of the client's own only what was accepted is remembered") {
  shard_world world;
  const auto id = std::string(runtime::own_id_prefix) + "ann/t-1";
  const auto first = world.send("a", counter::add{-5}, id);
  world.settle();
  CHECK(error_of(first).code == "below_zero");
  world.send("a", counter::add{100});
  world.settle();
  const auto later = world.send("a", counter::add{-5}, id), again = world.send("a", counter::add{-5}, id);
  world.settle();
  CHECK_FALSE(receipt_of(later).repeated);
  CHECK(receipt_of(again).repeated);
  CHECK(world.sum_of("a") == 95);
}

TEST_CASE("shard: a saga gets its response at append on a single node, and everyone else at the commit") {
  shard_world world;
  const auto without_order = world.send_as_saga(counter_key("a"), counter::add{1});
  CHECK_FALSE(without_order->has_value());
  world.use_commit_order();
  const auto of_client = world.send("a", counter::add{1});
  const auto of_saga = world.send_as_saga(counter_key("a"), counter::add{1});
  const auto seen = world.look("a");
  CHECK(receipt_of(of_saga).version == 2);
  CHECK_FALSE(of_client->has_value());
  CHECK_FALSE(seen->has_value());
  CHECK(world.committed_offsets.empty());
  world.settle();
  CHECK(receipt_of(of_client).version == 1);
  CHECK(world.sum_of("a") == 2);
}

TEST_CASE("shard: a saga's batches exceed the shard's limit up to the node's, and then its response waits") {
  runtime::limits bounds;
  bounds.batches_in_flight_max = 1;
  bounds.early_batches_max = 3;
  shard_world world(bounds);
  world.use_commit_order();
  for (int i = 0; i < 3; ++i) CHECK(world.send_as_saga(counter_key("a"), counter::add{1})->has_value());
  const auto in_open_batch = world.send_as_saga(counter_key("a"), counter::add{1});
  CHECK_FALSE(in_open_batch->has_value());
  world.disk.commit(1);
  world.run_mail();
  CHECK(receipt_of(in_open_batch).version == 4);
  CHECK(world.disk.queued() == 3);
}

TEST_CASE("shard: a saga's command is rejected for a missing row only after its earlier steps are committed") {
  shard_world world;
  world.use_commit_order();
  world.send_as_saga(counter_key("five"), counter::add{5});
  const auto dependent = world.send_as_saga(counter_key("a"), counter::add_known{"five"});
  CHECK_FALSE(dependent->has_value());
  world.facts.put("amounts", "five", "5");
  world.settle();
  CHECK(receipt_of(dependent).version == 1);
}
