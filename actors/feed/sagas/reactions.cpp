#include "actors/feed/sagas/reactions.hpp"

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/saga.hpp>

#include "actors/feed/contracts/author.hpp"
#include "actors/feed/contracts/user.hpp"

namespace bv::feed {
namespace {

call set_follower(std::string_view followed, std::string_view follower, bool following) {
  return to<author::contract>(std::string(followed), author::set_follower{std::string(follower), following});
}

/// Users get live updates of their own posts too.
call follow_self(const happened<user::joined>& fact) { return set_follower(fact.id, fact.id, true); }

std::vector<call> update_followers(const happened<user::follows_set>& fact) {
  std::vector<call> calls;
  if (mutated("feed-unfollow-not-forwarded") && !fact.event.following) return calls;
  calls.reserve(fact.event.users.size());
  for (const auto& id : fact.event.users) calls.push_back(set_follower(id, fact.id, fact.event.following));
  return calls;
}

call note_block(const happened<user::block_set>& fact) {
  return to<user::contract>(fact.event.user, user::note_block{std::string(fact.id), fact.event.blocked});
}

template <class Event>
reaction announce(std::string name, author::change change) {
  return react_to<user::contract, Event>(std::move(name), [change](const happened<Event>& fact) {
    return to<author::contract>(std::string(fact.id), author::announce{fact.event.post_id, change});
  });
}

}  // namespace

std::vector<reaction> reactions() {
  // In entity order, an unfollow cannot overtake its follow, nor a deletion its post.
  return {react_to<user::contract, user::joined>("feed-follow-self", follow_self),
          react_to<user::contract, user::follows_set>("feed-update-followers", update_followers).in_entity_order(),
          react_to<user::contract, user::block_set>("feed-note-block", note_block).in_entity_order(),
          announce<user::posted>("feed-announce-post", author::change::posted).in_entity_order(),
          announce<user::edited>("feed-announce-edit", author::change::edited).in_entity_order(),
          announce<user::deleted>("feed-announce-deletion", author::change::deleted).in_entity_order()};
}

}  // namespace bv::feed
