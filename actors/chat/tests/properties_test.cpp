// covers: actors/chat/sim/reference.cpp
#include <bitvelocity/stamp.hpp>

#include "actors/chat/tests/chat_world.hpp"
#include "runtime/random.hpp"

namespace bv::chat::testing {
namespace {

const std::vector<std::string> all_users{"ada", "bob", "cleo", "dan"}, all_emoji{"👍", "🍵"};

const std::string& pick(runtime::random_source& random, const std::vector<std::string>& values) {
  return values[random.below(values.size())];
}

/// Returns whether the command had an effect.
bool send_random_command(chat_world& world, runtime::random_source& random) {
  const auto& user_id = pick(random, all_users);
  const std::string room_id = random.below(2) == 0 ? "tea" : "green";
  const auto id = "m" + std::to_string(random.below(30)), text = "text " + std::to_string(random.below(1'000));
  const auto send = [&](const room::command& cmd) { return world.send(user_id, cmd, room_id) == "ok"; };
  switch (random.below(16)) {
    case 0:
    case 1: return send(room::join{});
    case 2: return user_id != "ada" && send(room::leave{});
    case 3:
    case 4: return send(room::edit{id, text});
    case 5: return send(room::delete_message{id});
    case 6:
    case 7: return send(room::react{id, pick(random, all_emoji)});
    case 8: return send(room::unreact{id, pick(random, all_emoji)});
    case 9:
    case 10: return world.send_own(user_id, user::mark_read{room_id, id}) == "ok";
    case 11: return random.below(4) == 0 && world.send_own(user_id, user::mark_all_read{}) == "ok";
    default: return send(room::post{id, text, "", {pick(random, all_users), pick(random, all_users)}});
  }
}

/// What two regions may store. Each posts some of the messages, and changes those that it has or has merged.
std::vector<room::event> events_of_two_regions(runtime::random_source& random) {
  std::vector<room::event> events;
  for (const int region : {1, 2}) {
    std::string stamp;
    const auto next = [&] {  // the regions often read the same time
      const timestamp now{static_cast<std::int64_t>(random.below(20))};
      return stamp = next_stamp(stamp, now, static_cast<std::uint16_t>(region));
    };
    for (int number = 0; number < 6; ++number)
      if (const auto id = "m" + std::to_string(number); number % 3 != region)
        events.emplace_back(room::posted{id, next(), "ada", "text of " + id, "m0", {"bob"}, {}, 0});
    for (int count = 0; count < 12; ++count) {
      const auto id = "m" + std::to_string(random.below(6));
      const auto kind = random.below(12);
      if (kind == 0)
        events.emplace_back(room::message_deleted{id, next(), "ada"});
      else if (kind < 5)
        events.emplace_back(room::edited{id, next(), "edit " + std::to_string(random.below(1'000))});
      else
        events.emplace_back(room::reacted{id, next(), "bob", pick(random, all_emoji), kind % 2 == 0});
    }
  }
  return events;
}

std::vector<queries::bv_chat_message> history_after(const std::vector<room::event>& events) {
  memory_view model(make_chat_view());
  for (const auto& event : events) REQUIRE(model.apply<room::contract>("tea", event));
  return model.ask<queries::bv_chat_history>(queries::list_bv_chat_messages{"tea"}).value().items;
}

TEST_CASE("properties: history and unread counts equal a naive reference, while the read model lags at random") {
  int effective_count = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    chat_world world;
    world.open_room("tea");
    world.open_room("green");
    world.lagging = true;
    for (int step = 0; step < 300; ++step) {
      effective_count += send_random_command(world, random) ? 1 : 0;
      if (random.below(8) != 0) continue;
      world.catch_up();
      REQUIRE(world.expected.check_unread(world.model).value_or("") == "");
      REQUIRE(world.expected.check_history(world.model).value_or("") == "");
    }
  }
  CHECK(effective_count > 3'000);
}

TEST_CASE("properties: the events of two regions give the same messages in any order") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    auto events = events_of_two_regions(random);
    const auto expected = history_after(events);
    REQUIRE(expected.size() == 6);
    for (int round = 0; round < 5; ++round) {
      for (auto size = events.size(); size > 1; --size) std::swap(events[size - 1], events[random.below(size)]);
      REQUIRE(history_after(events) == expected);
    }
  }
}

}  // namespace
}  // namespace bv::chat::testing
