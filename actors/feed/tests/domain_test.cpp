// covers: actors/feed/domain.cpp actors/feed/sagas/reactions.cpp
#include "actors/feed/contracts/author.hpp"
#include "actors/feed/contracts/bv_feed.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::feed {

bv::domain domain();

TEST_CASE("feed domain: a post is announced and shown, and a block ends both follows") {
  test::hand_run_node node({domain()});
  const auto home_of = [&](const char* reader) { return node.answer<pages::home>(pages::get_bv_feed_home{}, reader); };
  for (const auto* id : {"ada", "bob"}) node.tell<user::contract>(id, user::set_profile{id});
  node.tell<user::contract>("ada", user::follow{{"bob"}});
  node.tell<user::contract>("bob", user::follow{{"ada"}});
  node.tell<user::contract>("bob", user::post{"p1", "Hello"});
  node.tell<user::contract>("ada", user::like{"bob", "p1"});
  CHECK(node.look<author::contract>("bob").last_post_id == "p1");
  CHECK(home_of("ada").entries.at(0).post.value().liked);

  node.tell<user::contract>("bob", user::block{"ada"});
  node.tell<user::contract>("bob", user::block{"ada", false});
  for (const auto* id : {"ada", "bob"}) {
    CHECK(node.look<user::contract>(id).follows.empty());
    CHECK(home_of(id).me.followers == 0);
  }
  CHECK(home_of("ada").entries.empty());
  CHECK(node.notes.empty());
}

}  // namespace bv::feed
