// An author's live updates. The author's and the followers' own entities have made every decision already.
#include "actors/domains/feed/contracts/author.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/domains/feed_aggregates.hpp"

namespace bv::feed::author {

decision<event> decide(const state&, const command& cmd, const context& ctx) {
  const auto on_follower = [](const set_follower& follower) -> event {
    if (follower.following) return followed{follower.user};
    return unfollowed{follower.user};
  };
  const auto on_post = [&](const announce& post) -> event {
    const std::string self(ctx.self.id());
    if (post.change == change::posted) return posted{self, post.post_id};
    if (post.change == change::edited) return edited{self, post.post_id};
    return deleted{self, post.post_id};
  };
  return std::vector<event>{std::visit(overloaded{on_follower, on_post}, cmd)};
}

void evolve(state& current, const event& evt) {
  if (const auto* post = std::get_if<posted>(&evt)) current.last_post_id = post->post_id;
}

}  // namespace bv::feed::author

bv::aggregate bv::feed::make_author() { return make_aggregate<author::contract>(); }
