// covers: actors/chat/views/message_rows.cpp
#include <bitvelocity/stamp.hpp>

#include "actors/chat/tests/chat_world.hpp"
#include "tests/sagas/library/two_regions.hpp"

namespace bv::chat::testing {
namespace {

const std::vector<std::string> region_users{"ada", "bob", "cleo"};

std::vector<queries::bv_chat_message> whole_history(const memory_view& model) {
  return model.ask<queries::bv_chat_history>(queries::list_bv_chat_messages{.room = "tea", .limit = 100}).value().items;
}

std::vector<queries::bv_chat_my_room> rooms_in(const memory_view& model, const std::string& user_id) {
  return model.ask<queries::bv_chat_my_rooms>(queries::list_bv_chat_rooms{}, {.principal = user_id}).value().items;
}

void change_membership_or_read_all(test::two_regions& regions, const std::string& user_id) {
  const auto stamp = regions.next_command(false);
  if (rooms_in(regions.primary, user_id).empty())
    regions.store<room::contract>("tea", room::joined{user_id, room::room_role::member, user_id});
  else if (regions.random.below(3) == 0)
    regions.store<room::contract>("tea", room::left{user_id, user_id});
  else
    regions.store<user::contract>(user_id, user::all_read{stamp});
}

/// A command for a message that its region does not have posts it, so both regions post some IDs.
void store_random_chat_event(test::two_regions& regions, std::uint64_t step) {
  auto& random = regions.random;
  const auto& user_id = region_users[random.below(region_users.size())];
  const auto kind = random.below(12);
  if (kind == 0) return change_membership_or_read_all(regions, user_id);
  const auto stamp = regions.next_command(true);
  const auto number = step / 4 + random.below(8);
  const auto id = "m" + std::to_string(number);
  const auto known = regions.here().ask<queries::bv_chat_message_result>(queries::get_bv_chat_message{"tea", id});
  const auto store = [&](const room::event& event) { regions.store<room::contract>("tea", event); };
  if (!known) return store(room::posted{id, stamp, region_users[number % 2], "text " + stamp, "", {"cleo"}, {}, 0});
  if (kind == 1) return store(room::message_deleted{id, stamp, user_id});
  if (kind < 5) return store(room::edited{id, stamp, "edit " + stamp});
  if (kind < 9) return store(room::reacted{id, stamp, user_id, "👍", kind % 2 == 0});
  regions.store<user::contract>(user_id, user::room_read{"tea", id, known->message.stamp});
}

void require_unread_equals_recount(const memory_view& model, const std::string& user_id) {
  const auto history = whole_history(model);
  for (const auto& item : rooms_in(model, user_id)) {
    const auto is_unread = [&](const auto& message) { return message.stamp > item.read_up_to; };
    const auto is_mention = [&](const auto& message) {
      return is_unread(message) && std::ranges::count(message.mentions, user_id) > 0;
    };
    REQUIRE(item.unread == std::ranges::count_if(history, is_unread));
    REQUIRE(item.unread_mentions == std::ranges::count_if(history, is_mention));
  }
}

/// Whether bob's entity sends a notification of the mention with this stamp, given the read model.
bool notifies_bob(const memory_view& model, const std::string& stamp) {
  test::scenario<user::contract> story(make_user(), "bob");
  const auto key = keys::member("tea", "bob");
  given_row(story, key, model.contents().find<stored::member_row>(key).value().value_or(stored::member_row{}));
  story.given({user::mention_noted{{"tea", stamp, test::start}}}).when(user::check_mentions{});
  return !story.now_held().recent_notifications.empty();
}

TEST_CASE("chat regions: histories and unread counts converge, and the counts equal a recount") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    test::two_regions regions(make_chat_view(), seed);
    for (const auto& user_id : region_users) change_membership_or_read_all(regions, user_id);
    for (std::uint64_t step = 1; step <= 120; ++step) {
      store_random_chat_event(regions, step);
      if (regions.random.below(6) == 0) regions.exchange();
      if (step % 20 != 0) continue;
      regions.heal();
      REQUIRE(whole_history(regions.follower) == whole_history(regions.primary));
      for (const auto& user_id : region_users) {
        REQUIRE(rooms_in(regions.follower, user_id) == rooms_in(regions.primary, user_id));
        require_unread_equals_recount(regions.primary, user_id);
      }
    }
    CHECK(whole_history(regions.primary).size() > 25);
  }
}

TEST_CASE("chat regions: a mention is notified once if it arrives late, or if both regions have posted it") {
  memory_view model(make_chat_view());
  const auto apply = [&](const room::event& event) { REQUIRE(model.apply<room::contract>("tea", event)); };
  apply(room::joined{"bob", room::room_role::member, "bob"});
  apply(room::posted{"own", "5", "bob", "text", "", {}, {}, 0});
  apply(room::posted{"late", "4", "ada", "text", "", {"bob"}, {}, 0});
  CHECK(notifies_bob(model, "4"));

  apply(room::posted{"twice", "7", "ada", "text", "", {"bob"}, {}, 0});
  apply(room::posted{"twice", "6", "ada", "text", "", {"bob"}, {}, 0});
  CHECK(notifies_bob(model, "7"));
  CHECK_FALSE(notifies_bob(model, "6"));
  apply(room::message_deleted{"twice", "8", "ada"});
  CHECK_FALSE(notifies_bob(model, "7"));
}

TEST_CASE("chat regions: a post is counted if it arrives before the creation of its room") {
  memory_view model(make_chat_view());
  const auto apply = [&](const room::event& event) { REQUIRE(model.apply<room::contract>("tea", event)); };
  const room::posted post{"m1", next_stamp("", test::start), "ada", "text", "", {}, {}, 0};
  apply(post);
  apply(room::created{room::room_kind::public_, "Tea", "", true, {}});
  apply(room::joined{"ada", room::room_role::owner, "ada"});
  apply(post);
  CHECK(rooms_in(model, "ada").at(0).unread == 0);
}

TEST_CASE("chat regions: a room accepts posts after it has stored copies of a message") {
  test::scenario<room::contract> story(make_room(), "tea");
  story.given({room::joined{"ada", room::room_role::owner, "ada"}});
  for (const auto* stamp : {"1", "2", "3"}) story.given({room::posted{"m1", stamp, "ada", "text", "", {}, {}, 0}});
  story.by("ada").when(room::post{"m2", "text"}).rejected("room_busy");
  given_row(story, keys::room("tea"), stored::room_row{.message_count = 1});
  given_row(story, keys::message("tea", "m1"), stored::message_row{.stamp = "1", .author = "ada"});
  given_row(story, keys::history("tea", "1"), stored::message_row{.id = "m1", .stamp = "1", .author = "ada"});
  story.when(room::post{"m2", "text"});
  story.then({room::posted{"m2", next_stamp("", test::start), "ada", "text", "", {}, {}, 1}});
}

}  // namespace
}  // namespace bv::chat::testing
