// Commands that arrive with the value that they were encoded from.
// covers: base/decoded_value.hpp
#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>

#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;

namespace {

bytes add_message(std::int64_t amount) { return counter::contract::encode(counter::command(counter::add{amount})); }

decoded_value add_value(std::int64_t amount, bytes_view message) {
  return {counter::command(counter::add{amount}), message};
}

result<runtime::receipt> send_with_value(shard_world& world, bytes message, decoded_value value, std::string id = {}) {
  std::optional<result<runtime::receipt>> response;
  world.ask({.entity = counter_key("a"),
             .command = std::move(message),
             .command_id = std::move(id),
             .deadline = world.time.now() + std::chrono::seconds{10},
             .value = std::move(value)},
            [&response](result<runtime::receipt> outcome) { response = std::move(outcome); });
  world.settle();
  REQUIRE(response.has_value());
  return *std::move(response);
}

}  // namespace

TEST_CASE("shard: a command that has its value is not decoded") {
  shard_world world;
  const bytes undecodable = "not a message";
  CHECK(send_with_value(world, undecodable, {}).error().code == "malformed_message");
  CHECK(send_with_value(world, undecodable, add_value(3, undecodable)).has_value());
  CHECK(world.sum_of("a") == 3);
}

TEST_CASE("shard: a command that has its value is validated") {
  shard_world world;
  const auto message = add_message(1001);
  const auto rejection = send_with_value(world, message, add_value(1001, message)).error();
  CHECK(rejection.code == "above_max");
  CHECK(rejection == send_with_value(world, message, {}).error());
}

TEST_CASE("shard: the value is ignored if the message was rewritten, or the value has another type") {
  shard_world world;
  CHECK(send_with_value(world, add_message(5), add_value(700, add_message(700))).has_value());
  CHECK(world.sum_of("a") == 5);
  CHECK(send_with_value(world, add_message(2), {counter::add{700}, add_message(2)}).has_value());
  CHECK(world.sum_of("a") == 7);
}

TEST_CASE("shard: a command with its value and its forwarded copy without one are duplicates, also after a restart") {
  shard_world world;
  const auto message = add_message(4);
  CHECK_FALSE(send_with_value(world, message, add_value(4, message), "id-1").value().repeated);
  world.crash_and_restart();
  CHECK(send_with_value(world, message, {}, "id-1").value().repeated);
  CHECK(send_with_value(world, add_message(9), add_value(9, add_message(9)), "id-1").error().code ==
        "command_id_reused");
  CHECK(world.sum_of("a") == 4);
}

TEST_CASE("shard: a record has the trace and correlation of its command's cause") {
  shard_world world;
  const auto cause = std::make_shared<runtime::caller>(runtime::caller{{}, "the-trace", "the-correlation"});
  world.ask({.entity = counter_key("a"),
             .command = add_message(1),
             .from = {.cause = cause},
             .deadline = world.time.now() + std::chrono::seconds{10}},
            [](const result<runtime::receipt>&) {});
  world.settle();
  const auto batch = world.store().log->read(only_shard, storage::log_index{1}, 1).value().at(0).data;
  CHECK(batch.find("the-trace") != bytes::npos);
  CHECK(batch.find("the-correlation") != bytes::npos);
}
