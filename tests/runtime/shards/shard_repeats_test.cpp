// What is asked of a shard again under the same command id, or was taken back.
#include <doctest/doctest.h>

#include "runtime/refusal.hpp"
#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;
using std::chrono::hours;
using std::chrono::minutes;

namespace {

shard_world::answer send_linked(shard_world& world, const counter::command& command, std::string command_id,
                                runtime::command_link link) {
  auto response = std::make_shared<shard_world::answer::element_type>();
  world.ask({.entity = counter_key("a"),
             .command = counter::contract::encode(command),
             .command_id = std::move(command_id),
             .from = {.principal = "ann"},
             .deadline = world.time.now() + minutes{1},
             .link = link,
             .rejection_is_final = true},
            [response](result<runtime::receipt> outcome) { *response = std::move(outcome); });
  world.run_mail();
  return response;
}

}  // namespace

TEST_CASE("shard: a command id gets its first answer again and acts once") {
  shard_world world;
  const auto first = world.send("a", counter::add{5}, "id-1");
  world.settle();
  SUBCASE("while the entity lives") {}
  SUBCASE("after a restart") { world.crash_and_restart(); }
  SUBCASE("after passivation") { world.advance(minutes{11}); }
  const auto again = world.send("a", counter::add{5}, "id-1");
  world.settle();
  CHECK(receipt_of(again).version == receipt_of(first).version);
  CHECK(receipt_of(again).repeated);
  CHECK(world.sum_of("a") == 5);
}

TEST_CASE("shard: a rejection is remembered too, even if the command would be accepted now") {
  shard_world world;
  const auto first = world.send("a", counter::add{-5}, "id-1");
  world.settle();
  world.send("a", counter::add{100});
  world.settle();
  SUBCASE("while the entity lives") {}
  SUBCASE("after a restart") { world.crash_and_restart(); }
  const auto again = world.send("a", counter::add{-5}, "id-1");
  world.settle();
  CHECK(error_of(again).code == "below_zero");
  CHECK(runtime::is_repeated(error_of(again)));
  CHECK_FALSE(runtime::is_repeated(error_of(first)));
  CHECK(world.sum_of("a") == 100);
}

TEST_CASE("shard: a retry of a command that is being written waits with it") {
  shard_world world;
  world.sum_of("a");
  world.send("a", counter::add{5}, "id-1");
  const auto again = world.send("a", counter::add{5}, "id-1");
  CHECK_FALSE(again->has_value());
  world.settle();
  CHECK(receipt_of(again).version == 1);
}

TEST_CASE("shard: one command id with two bodies is a conflict") {
  shard_world world;
  world.send("a", counter::add{5}, "id-1");
  world.settle();
  const auto other = world.send("a", counter::add{6}, "id-1");
  CHECK(error_of(other).code == "command_id_reused");
  CHECK(error_of(other).kind == error_kind::conflict);
}

TEST_CASE("shard: a saga's repeated call gets the first response, even if an upgrade changed its bytes") {
  shard_world world;
  const auto repeat_with_other_body = [&](const std::string& command_id) {
    world.send("a", counter::add{5}, command_id);
    world.settle();
    return world.send("a", counter::add{6}, command_id);
  };
  world.principal = "";
  CHECK(receipt_of(repeat_with_other_body("checkout~o-1#0.2a")).version == 1);
  CHECK(error_of(repeat_with_other_body("reaction:1f")).code == "command_id_reused");
  world.principal = "ann";
  CHECK(error_of(repeat_with_other_body("http/ann/key#0.2a")).code == "command_id_reused");
}

TEST_CASE("shard: a command that was taken back before it came does not act") {
  shard_world world;
  const auto undo = world.send("a", counter::add{0}, "undo-1", {}, "id-1");
  world.settle();
  CHECK(receipt_of(undo).version == 1);
  SUBCASE("while the entity lives") {}
  SUBCASE("after a restart") { world.crash_and_restart(); }
  for (int i = 0; i < 2; ++i) {
    const auto late = world.send("a", counter::add{5}, "id-1");
    world.settle();
    CHECK(error_of(late).code == "command_voided");
  }
  CHECK(world.sum_of("a") == 0);
}

TEST_CASE("shard: what came before it was taken back keeps its answer") {
  shard_world world;
  world.send("a", counter::add{5}, "id-1");
  world.send("a", counter::add{-5}, "undo-1", {}, "id-1");
  const auto again = world.send("a", counter::add{5}, "id-1");
  world.settle();
  CHECK(receipt_of(again).version == 1);
  CHECK(world.sum_of("a") == 0);
}

TEST_CASE("shard: a command id is forgotten after the window, not before") {
  runtime::limits bounds;
  bounds.remember_for = hours{24};
  shard_world world(bounds);
  world.send("a", counter::add{5}, "id-1");
  world.settle();
  world.advance(hours{23});
  world.send("a", counter::add{1}, "id-2");
  world.settle();
  const auto inside = world.send("a", counter::add{5}, "id-1");
  world.settle();
  CHECK(receipt_of(inside).repeated);
  world.advance(hours{2});
  world.send("a", counter::add{1}, "id-3");
  world.settle();
  const auto outside = world.send("a", counter::add{5}, "id-1");
  world.settle();
  CHECK_FALSE(receipt_of(outside).repeated);
}

TEST_CASE("shard: a command that wants its events gets them, also when it is repeated after a restart") {
  shard_world world;
  const auto payloads = [&](const std::string& command_id, bool wants_events) {
    std::vector<bytes> received;
    world.ask({.entity = counter_key("a"),
               .command = counter::contract::encode(counter::command(counter::add{5})),
               .command_id = command_id,
               .deadline = world.time.now() + minutes{1},
               .wants_events = wants_events},
              [&](const result<runtime::receipt>& receipt) { received = receipt.value().payloads; });
    world.settle();
    return received;
  };
  const auto first = payloads("id-1", true);
  REQUIRE(first.size() == 1);
  counter::event event;
  CHECK(counter::contract::decode(first.front(), event).has_value());
  CHECK(payloads("id-2", false).empty());
  world.crash_and_restart();
  CHECK(payloads("id-1", true) == first);
  CHECK(world.sum_of("a") == 10);
}

TEST_CASE("shard: a chain runs without waiting for commits, also past a stored rejection") {
  shard_world world;
  send_linked(world, counter::add{5}, "id-1", {1, 0});
  const auto rejected = send_linked(world, counter::add{-9}, "id-2", {2, 1});
  const auto last = send_linked(world, counter::add{1}, "id-3", {3, 2});
  world.settle();
  CHECK(code_of(rejected) == "below_zero");
  CHECK(receipt_of(last).version == 2);
}

TEST_CASE("shard: a command does not run unless the previous one of its chain is recorded") {
  shard_world world;
  send_linked(world, counter::add{5}, "id-1", {1, 0});
  world.settle();
  SUBCASE("it was lost") {}
  SUBCASE("its rejection was not stored") { send_linked(world, counter::add{5000}, "id-2", {2, 1}); }
  SUBCASE("it is a duplicate that is itself out of order") { send_linked(world, counter::add{5}, "id-1", {2, 9}); }
  SUBCASE("the shard has restarted") {
    send_linked(world, counter::touch{}, "id-2", {2, 1});
    world.crash_and_restart();
  }
  const auto next = send_linked(world, counter::add{1}, "id-3", {3, 2});
  world.settle();
  CHECK(code_of(next) == "out_of_order");
  CHECK(world.sum_of("a") == 5);
}

TEST_CASE("shard: chains of several senders interleave, and a duplicate extends its chain") {
  shard_world world;
  send_linked(world, counter::add{5}, "id-1", {1, 0});
  send_linked(world, counter::add{5}, "id-1", {11, 0});
  send_linked(world, counter::add{1}, "id-2", {2, 1});
  send_linked(world, counter::add{1}, "id-3", {12, 11});
  world.settle();
  CHECK(world.sum_of("a") == 7);
}

TEST_CASE("shard: a temporary rejection is final for a sender that acts on it") {
  shard_world world;
  const auto first = send_linked(world, counter::take{5}, "id-1", {});
  world.send("a", counter::add{100});
  world.settle();
  world.advance(minutes{1});
  const auto again = send_linked(world, counter::take{5}, "id-1", {});
  world.settle();
  CHECK(code_of(again) == code_of(first));
  CHECK(world.sum_of("a") == 100);
}
