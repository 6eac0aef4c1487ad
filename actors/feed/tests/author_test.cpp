#include "actors/feed/contracts/author.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/feed_aggregates.hpp"

namespace bv::feed::author {

TEST_CASE("feed author: followers and posts become events, and the state does not grow") {
  test::scenario<contract> story(make_author(), "ada");
  story.when(set_follower{"bob", true}).then({followed{"bob"}});
  story.when(set_follower{"bob", false}).then({unfollowed{"bob"}});
  CHECK(story.now_held() == state{});
  story.when(announce{"p1", change::posted}).then({posted{"ada", "p1"}});
  story.when(announce{"p0", change::edited}).then({edited{"ada", "p0"}});
  story.when(announce{"p0", change::deleted}).then({deleted{"ada", "p0"}});
  CHECK(story.now_held() == state{"p1"});
}

}  // namespace bv::feed::author
