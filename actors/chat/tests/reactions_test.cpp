// covers: actors/chat/domain.cpp
#include <bitvelocity/domain.hpp>

#include "actors/chat/tests/chat_world.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "protocols/identity_aggregates.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications_aggregates.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::chat {

bv::domain domain();

namespace {

TEST_CASE("reactions: only the member who has not read a mention is notified, and an erased user leaves") {
  namespace letter = notifications::letter;
  namespace person = identity::person;
  test::hand_run_node node(
      {domain(), bv::domain("others").aggregate(identity::make_person()).aggregate(notifications::make_letter())});
  node.tell<person::contract>("bob", person::enrol{"bob@example.com"}, "");
  node.tell<room::contract>("tea", room::create{"Tea", "", true}, "bob");
  for (const auto* user_id : {"ada", "cleo"}) node.tell<room::contract>("tea", room::join{}, user_id);
  node.tell<room::contract>("tea", room::post{"m1", "secret", "", {"bob", "cleo"}}, "ada");
  node.tell<user::contract>("cleo", user::mark_read{"tea", "m1"});
  const auto stamp = node.look<room::contract>("tea").last_stamp;
  const auto letter_to = [&](const char* user_id) {
    return node.look<letter::contract>(digest(join_key({"mention", user_id, "tea", stamp})));
  };
  const auto advance_seconds = [&](int seconds) {
    for (int passed = 0; passed < seconds; ++passed) node.advance(std::chrono::seconds{1});
  };

  advance_seconds(118);
  CHECK(letter_to("bob").status == letter::status::unwritten);
  advance_seconds(5);
  CHECK(letter_to("bob").email == "bob@example.com");
  CHECK(letter_to("bob").topic == notifications::topic::mentions);
  CHECK(letter_to("bob").content.subject == "You were mentioned in Tea");
  CHECK(letter_to("cleo").status == letter::status::unwritten);

  const queries::get_bv_chat_presence bob{"bob"};
  CHECK_FALSE(node.answer<queries::bv_chat_presence>(bob, "ada").user.erased);
  node.tell<person::contract>("bob", person::erase{}, "");
  advance_seconds(2);
  CHECK(node.answer<queries::bv_chat_presence>(bob, "ada").user.erased);
  const auto members = node.look<room::contract>("tea").members;
  CHECK(members.size() == 2);
  CHECK(members.front() == room::room_member{"ada", room::room_role::owner});
  CHECK(node.notes.empty());
}

}  // namespace
}  // namespace bv::chat
