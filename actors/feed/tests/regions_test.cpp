// covers: actors/feed/views/record_users.cpp
#include <algorithm>
#include <map>
#include <set>

#include "actors/feed/views/read_model.hpp"
#include "tests/sagas/library/two_regions.hpp"

namespace bv::feed {
namespace {

const std::vector<std::string> region_users{"ada", "bob", "cy"};

/// Everyone follows everyone else.
void store_profiles(test::two_regions& regions) {
  for (const auto& id : region_users) {
    auto others = region_users;
    std::erase(others, id);
    const auto stamp = regions.next_command(false);
    regions.store<user::contract>(id, user::profile_set{"Name of " + id, "", stamp});
    regions.store<user::contract>(id, user::follows_set{others, true, stamp});
  }
  regions.heal();
}

/// For each like: its latest stamp and value, by author, post and user.
using latest_likes = std::map<std::string, std::pair<std::string, bool>>;

/// A command for a post that its region does not have publishes it, so both regions publish some IDs. The post "pN" is
/// by the user N modulo 3, and "cN" is the next user's comment on it.
void store_random_feed_event(test::two_regions& regions, std::uint64_t step, latest_likes& likes) {
  auto& random = regions.random;
  const auto stamp = regions.next_command(true);
  const auto number = step / 8 + random.below(4);
  const auto has = [&](const std::string& author, const std::string& id) {
    return regions.here().contents().find<stored::content>(keys::content(author, id)).value().has_value();
  };
  auto author = region_users[number % 3], id = "p" + std::to_string(number);
  if (!has(author, id)) return regions.store<user::contract>(author, user::posted{id, "text " + stamp, stamp});
  if (random.below(3) == 0) {
    const user::commented comment{author, id, "c" + std::to_string(number), "comment " + stamp, stamp};
    author = region_users[(number + 1) % 3];
    id = comment.comment_id;
    if (!has(author, id)) return regions.store<user::contract>(author, comment);
  }
  const auto kind = random.below(16);
  const auto& reader = region_users[random.below(3)];
  if (kind == 0) return regions.store<user::contract>(author, user::deleted{id, false, stamp});
  if (kind < 4) return regions.store<user::contract>(author, user::edited{id, "edit " + stamp, stamp});
  if (kind < 6) return regions.store<user::contract>(reader, user::position_set{author, id, stamp});
  auto& like = likes[join_key({author, id, reader})];
  like = std::max(like, std::pair(stamp, kind < 12));
  regions.store<user::contract>(reader, user::like_set{author, id, kind < 12, stamp});
}

/// What a reader sees, without what depends on the order of arrival: revisions, and the order of the timeline.
struct visible_feed {
  std::map<std::string, std::vector<pages::post>> threads;  ///< the post, then its comments
  std::set<std::string> activity;
  pages::person me;
  std::string position;

  bool operator==(const visible_feed&) const = default;
};

visible_feed feed_of(const memory_view& model, const std::string& reader) {
  const auto home = model.ask<pages::home>(pages::get_bv_feed_home{pages::order::chronological, 50}, {reader}).value();
  visible_feed seen{.me = home.me};
  for (const auto& entry : home.entries) {
    const auto post = entry.post.value_or(pages::post{});
    auto thread = model.ask<pages::thread>(pages::get_bv_feed_thread{post.author, post.post_id}, {reader}).value();
    thread.comments.insert(thread.comments.begin(), post);
    for (auto& item : thread.comments) item.revision = 0;
    REQUIRE(seen.threads.emplace(post.post_id, thread.comments).second);
  }
  const auto activity = model.ask<pages::activities>(pages::list_bv_feed_activity{.limit = 50}, {reader}).value();
  for (const auto& group : activity.groups)
    seen.activity.insert(join_key({group.post.post_id, to_string(group.kind), std::to_string(group.count)}));
  const auto position = row_or_default<stored::preferences>(model.contents(), keys::preferences(reader))->position;
  seen.position = row_or_default<stored::item>(model.contents(), keys::item(position))->post_id;
  return seen;
}

void require_latest_likes(const visible_feed& seen, latest_likes& likes) {
  for (const auto& [id, thread] : seen.threads) {
    REQUIRE(thread.front().comments == thread.size() - 1);
    for (const auto& post : thread) {
      const auto likes_it = [&](const auto& user_id) {
        return likes[join_key({post.author, post.post_id, user_id})].second;
      };
      REQUIRE(post.likes == std::ranges::count_if(region_users, likes_it));
      REQUIRE(post.liked == likes_it(seen.me.id));
    }
  }
}

TEST_CASE("feed regions: posts, comments and likes converge, and each user's latest like counts") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    test::two_regions regions(read_model(), seed);
    latest_likes likes;
    store_profiles(regions);
    for (std::uint64_t step = 0; step < 120; ++step) {
      store_random_feed_event(regions, step, likes);
      if (regions.random.below(10) == 0) regions.exchange();
    }
    regions.heal();
    for (const auto& reader : region_users) {
      const auto seen = feed_of(regions.primary, reader);
      REQUIRE((feed_of(regions.follower, reader) == seen));
      REQUIRE(seen.threads.size() > 5);
      require_latest_likes(seen, likes);
    }
  }
}

}  // namespace
}  // namespace bv::feed
