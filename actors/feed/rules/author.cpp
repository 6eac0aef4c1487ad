// An author's live updates. The author's and the followers' own entities have made every decision already.
#include "actors/feed/contracts/author.hpp"

#include <bitvelocity/aggregate.hpp>

#include "actors/feed_aggregates.hpp"

namespace bv::feed::author {

using events = std::vector<event>;

decision<event> decide(const state&, const set_follower& cmd, const context&) {
  return cmd.following ? events{followed{cmd.user}} : events{unfollowed{cmd.user}};
}

decision<event> decide(const state&, const announce& cmd, const context& ctx) {
  const std::string self(ctx.self.id());
  if (cmd.change == change::posted) return events{posted{self, cmd.post_id}};
  if (cmd.change == change::edited) return events{edited{self, cmd.post_id}};
  return events{deleted{self, cmd.post_id}};
}

void evolve(state& current, const posted& evt) { current.last_post_id = evt.post_id; }
/// The other events only notify subscribers.
void evolve(state&, const auto&) {}

}  // namespace bv::feed::author

bv::aggregate bv::feed::make_author() { return make_aggregate<author::contract>(); }
