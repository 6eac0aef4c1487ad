// covers: actors/chat/sim/mutants.cpp actors/chat/sim/playbook.cpp
#include "actors/chat/sim/invariants.hpp"

#include <bitvelocity/system_invariant.hpp>

#include "actors/chat/tests/chat_world.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"

namespace bv::chat::testing {
namespace {

invariant invariant_named(const std::string& name) {
  const auto all = make_invariants();
  return *std::ranges::find(all, name, &invariant::name);
}

room::posted post_by(const std::string& author, const std::string& id) {
  return {id, id, author, "text", "", {"bob"}, {}, 0};
}

template <class Contract>
complaint offer(detail::system_watcher& watcher, const std::string& id, const typename Contract::event_type& event) {
  runtime::logged_event logged;
  logged.entity = entity_key::trusted("default", Contract::reflection().name(), id);
  logged.payload = Contract::encode(event);
  return watcher.on(logged);
}

TEST_CASE("invariants: a repeated message ID and a post by a non-member are reported") {
  const auto encoded = [](const room::event& event) { return room::contract::encode(event); };
  const auto posted_once = invariant_named("chat_posted_once").begin();
  CHECK_FALSE(posted_once(encoded(post_by("ada", "m1"))));
  CHECK(posted_once(encoded(post_by("ada", "m1"))));

  const auto only_members = make_members_invariant(false).begin();
  CHECK(only_members(encoded(post_by("ada", "m1"))));
  only_members(encoded(room::joined{"ada", room::room_role::member, ""}));
  CHECK_FALSE(only_members(encoded(post_by("ada", "m2"))));
  only_members(encoded(room::left{"ada", ""}));
  CHECK(only_members(encoded(post_by("ada", "m3"))));
}

TEST_CASE("invariants: with regions a former member may post, but a stranger may not") {
  const auto encoded = [](const room::event& event) { return room::contract::encode(event); };
  const auto only_members = make_members_invariant(true).begin();
  CHECK(only_members(encoded(post_by("ada", "m1"))));
  only_members(encoded(room::joined{"ada", room::room_role::member, ""}));
  only_members(encoded(room::left{"ada", ""}));
  CHECK_FALSE(only_members(encoded(post_by("ada", "m2"))));
}

TEST_CASE("invariants: a second notification of a mention is reported") {
  namespace letter = notifications::letter;
  const auto watcher = invariant_named("chat_mention_notified_once").begin_system();
  const user::mention_missed missed{"tea", "m1", "Tea", ""};
  const letter::written written{"l1", "bob", "", notifications::topic::mentions, "", {}, {}};
  CHECK_FALSE(offer<room::contract>(*watcher, "tea", post_by("ada", "m1")));
  CHECK_FALSE(offer<user::contract>(*watcher, "bob", missed));
  CHECK_FALSE(offer<letter::contract>(*watcher, "l1", written));
  CHECK(offer<letter::contract>(*watcher, "l2", written));
  CHECK(offer<user::contract>(*watcher, "bob", missed));
}

TEST_CASE("invariants: the reference reports a read model that has missed a deletion") {
  chat_world world;
  world.open_room();
  world.must("ada", room::post{"m1", "text", "", {"bob"}});
  world.lagging = true;
  world.must("ada", room::delete_message{"m1"});
  CHECK(world.expected.check_history(world.model) == "tea serves 'm1 by ada: text' instead of 'm1 by ada deleted: '");
  CHECK(world.expected.check_unread(world.model) ==
        "bob has 1 unread messages and 1 mentions in tea, but a recount gives 1 and 0");
  world.catch_up();
  CHECK_FALSE(world.expected.check_history(world.model));
  CHECK_FALSE(world.expected.check_unread(world.model));
}

}  // namespace
}  // namespace bv::chat::testing
