// covers: actors/feed/views/*.cpp
// A name in parentheses is a public report of the same fault in another product.
#include "actors/feed/tests/feed_model.hpp"

namespace bv::feed {
namespace {

using namespace std::chrono_literals;
using commerce::sale_ticker::phase;
constexpr auto ranked = pages::order::ranked;

struct shop_model : feed_model {
  shop_model() {
    const commerce::product::created mug{"mug", "MUG", "Mug", "", "kitchen", {1200, "USD"}, 10, now};
    REQUIRE(model.apply<commerce::product::contract>("mug", mug));
  }

  void sale(const commerce::sale::event& evt) { REQUIRE(model.apply<commerce::sale::contract>("s1", evt)); }
  void announce(phase current, std::uint32_t left) { sale(commerce::sale::announced{current, left, 1, now}); }
  void schedule() { sale(commerce::sale::scheduled{"s1", {"MUG", {900, "USD"}, now, now + 1h, 5}, now}); }
  void publish(commerce::product::publication publication) {
    const commerce::product::details details{.publication = publication};
    const commerce::product::updated mug{"mug", "MUG", "Mug", "", "kitchen", {1200, "USD"}, now, details};
    REQUIRE(model.apply<commerce::product::contract>("mug", mug));
  }
  [[nodiscard]] bool advertised() const {
    const auto page = home();
    REQUIRE(page.ticker.size() == page.entries.size());
    return !page.ticker.empty();
  }
};

}  // namespace

TEST_CASE_FIXTURE(feed_model, "feed home: a reader who returns to a lost cache sees everything (mastodon#5634)") {
  post_many("bob", 1, 3);
  const auto before = home();
  CHECK(ids_of(before) == "3 2 1");
  model.drop_caches();
  CHECK(home() == before);
  post_many("cy", 1, 2100);  // more than the cache catches up with
  post("bob", "4");
  CHECK(ids_of(home()) == "4 3 2 1");
}

TEST_CASE_FIXTURE(feed_model, "feed home: filtering neither shortens a page nor ends the list (atproto#4871)") {
  post_many("bob", 1, 3);
  post_many("bob", 4, 300, "A SPOILER");
  post("bob", "301");
  post("bob", "302", "#spoiler!");
  post("bob", "303");
  apply("ada", user::muted_words_set{{{"Spoiler"}}, ""});
  CHECK(ids_of(home({.limit = 2})) == "303 301");
  const auto first = home({.limit = 3});
  CHECK(ids_of(first) == "303 301");
  REQUIRE(first.older_cursor);
  const auto second = home({.limit = 3, .cursor = first.older_cursor});
  CHECK(ids_of(second) == "3 2 1");
  CHECK_FALSE(second.older_cursor);
}

TEST_CASE_FIXTURE(feed_model, "feed home: the second ranked page does not repeat the first (atproto#3039)") {
  post_many("bob", 1, 5);
  like("cy", "bob", "2");
  const auto first = home({ranked, 2});
  CHECK(ids_of(first) == "2 5");
  like("cy", "bob", "2", false);
  like("cy", "bob", "1");
  post("bob", "6");
  model.drop_caches();
  CHECK(ids_of(home({ranked, 10, first.older_cursor})) == "4 3 1");
  CHECK(ids_of(home({ranked})) == "1 6 5 4 3 2");
}

TEST_CASE_FIXTURE(feed_model, "feed home: a comment outranks two likes, and age outranks both") {
  post_many("bob", 1, 2);
  apply("cy", user::commented{"bob", "1", "c", "Yes", ""});
  for (const auto* id : {"ada", "cy"}) like(id, "bob", "2");
  CHECK(ids_of(home({ranked})) == "1 2");
  now = now + 7h;
  post("bob", "3");
  now = now + 1h;
  post("bob", "4");
  CHECK(ids_of(home({ranked})) == "4 1 3 2");
}

TEST_CASE_FIXTURE(feed_model, "feed home: newer posts come page by page without a gap (atproto#2143)") {
  const auto empty = home();
  post_many("bob", 1, 3);
  const auto first = home({.limit = 2, .cursor = empty.newer_cursor});
  CHECK(ids_of(first) == "2 1");
  CHECK(first.has_newer);
  now = now - 1h;  // the clock of another node
  post("bob", "4");
  const auto second = home({.limit = 2, .cursor = first.newer_cursor});
  CHECK(ids_of(second) == "4 3");
  CHECK_FALSE(second.has_newer);
  CHECK(home({.cursor = second.newer_cursor}).entries.empty());
}

TEST_CASE_FIXTURE(feed_model, "feed home: it ends instead of showing strangers (social-app#7682)") {
  post_many("cy", 1, 30);
  post("bob", "b");
  post("ada", "a");
  for (const auto order : {pages::order::chronological, ranked}) {
    CHECK(ids_of(home({order})) == "a b");
    CHECK_FALSE(home({order}).older_cursor);
  }
}

TEST_CASE_FIXTURE(feed_model, "feed home: a post that cannot be shown is left out alone (atproto#4459)") {
  follow("ada", "cy");
  post("bob", "1");
  post("cy", "2");
  post_many("bob", 3, 4);
  apply("cy", user::profile_set{});  // an erased name reads as empty
  apply("bob", user::deleted{"3", false, ""});
  apply("bob", user::edited{"3", "Back again", ""});
  CHECK(ids_of(home()) == "4 1");
}

TEST_CASE_FIXTURE(feed_model, "feed home: a like raises the count and the revision together (mastodon#8324)") {
  post("bob", "1");
  const auto before = *home().entries.at(0).post;
  like("ada", "bob", "1");
  like("ada", "bob", "1");
  const auto after = *home().entries.at(0).post;
  CHECK(after.likes == 1);
  CHECK(after.liked);
  CHECK(after.revision > before.revision);
  CHECK(after.author_name == "Name of bob");
  CHECK_FALSE(home({}, "bob").entries.at(0).post->liked);
}

TEST_CASE_FIXTURE(feed_model, "feed home: a reader continues where they stopped (mastodon#19036)") {
  post_many("bob", 1, 4);
  CHECK_FALSE(home().resume_cursor);
  apply("ada", user::position_set{"bob", "2", ""});
  post("bob", "5");
  const auto resumed = home({.cursor = home().resume_cursor});
  CHECK(ids_of(resumed) == "2 1");
  CHECK(ids_of(home({.cursor = resumed.newer_cursor})) == "5 4 3");
}

TEST_CASE_FIXTURE(feed_model, "feed home: posts beyond the cached ones can be read (stream-js#485)") {
  post_many("bob", 1, 700);
  for (const auto order : {pages::order::chronological, ranked}) {
    int expected = 700;
    pages::get_bv_feed_home query{order, 50};
    do {
      const auto page = home(query);
      for (const auto& entry : page.entries) REQUIRE(entry.post->post_id == std::to_string(expected--));
      query.cursor = page.older_cursor;
    } while (query.cursor);
    CHECK(expected == 0);
  }
}

TEST_CASE_FIXTURE(feed_model, "feed home: a cached page reads no rows per followed author") {
  for (int i = 0; i < 1000; ++i) {
    const auto id = "writer" + std::to_string(i);
    join(id);
    follow("ada", id);
    post(id, id);
  }
  const auto rows_for_page = [&](std::string_view newest) {
    const auto before = model.rows_read();
    CHECK(ids_of(home({.limit = 1})) == newest);
    return model.rows_read() - before;
  };
  CHECK(rows_for_page("writer999") > 2000);
  post("writer7", "new");
  CHECK(rows_for_page("new") < 40);
}

TEST_CASE_FIXTURE(feed_model, "feed home: a cached page reads three rows per post, in either order") {
  for (int i = 0; i < 300; ++i) {
    const auto id = "writer" + std::to_string(i);
    join(id);
    follow("ada", id);
    post(id, id);
  }
  SUBCASE("ordinary authors") {}
  SUBCASE("a large author") {
    for (std::uint32_t i = 0; i < default_timeline_limits.ordinary_followers_max; ++i)
      follow("fan" + std::to_string(i), "bob");
    post_many("bob", 1, 10);
  }
  for (const auto order : {pages::order::chronological, ranked}) {
    const auto uncached = home({order, 20});
    const auto before = model.rows_read();
    CHECK(home({order, 20}) == uncached);
    CHECK(uncached.entries.size() == 20);
    CHECK(model.rows_read() - before <= 3 * 20 + 8);
  }
}

TEST_CASE_FIXTURE(feed_model, "feed home: ranking sees a like that is no longer in the list of changes") {
  post_many("bob", 1, 2);
  post("cy", "other");
  CHECK(ids_of(home({ranked})) == "2 1");
  like("cy", "bob", "1");
  for (std::uint64_t i = 0; i < keys::score_changes_kept; ++i) like("bob", "cy", "other", i % 2 == 0);
  CHECK_FALSE(model.contents().find<stored::ref>(keys::score_change(1)).value());
  like("ada", "cy", "other");
  CHECK(ids_of(home({ranked})) == "1 2");
}

TEST_CASE_FIXTURE(feed_model, "feed home: a score that changes while it is read is not cached") {
  constexpr std::size_t slots = 8;
  post_many("bob", 1, 2);
  const std::vector<std::uint64_t> numbers{1, 2};
  const auto all = model.contents();
  score_cache cache;
  const auto change_count = cache.find(all, numbers, slots).value().change_count;
  like("cy", "bob", "1");
  REQUIRE(cache.find(all, numbers, slots));  // another request
  REQUIRE(cache.insert(all, std::vector<scored_post>{{0.5, 1}, {0.5, 2}}, change_count, slots));
  CHECK(cache.find(all, numbers, slots).value().missing == std::vector<std::uint64_t>{1});
}

TEST_CASE_FIXTURE(feed_model, "feed home: a timeline is cached although posts arrive while it is built") {
  timeline_cache cache;
  post("bob", "1");
  post("cy", "2");
  post_many("bob", 3, 4);
  REQUIRE(cache.catch_up(model.contents(), {}));  // another request
  post("bob", "5");
  REQUIRE(cache.insert(model.contents(), "ada", {.numbers = {1}}, {"ada", "bob"}, 1, {}));
  REQUIRE(cache.catch_up(model.contents(), {}));
  CHECK(cache.find("ada", 0).value().numbers == std::vector<std::uint64_t>{1, 3, 4, 5});
}

TEST_CASE_FIXTURE(feed_model, "feed home: a promotion or a comment does not become the saved position") {
  apply("cy", user::promoted{"old", "Free shipping", "", now + 1s, ""});
  post_many("bob", 1, 3);
  apply("cy", user::commented{"bob", "1", "c", "Yes", ""});
  apply("ada", user::position_set{"bob", "2", ""});
  for (const auto* id : {"old", "c"}) {
    apply("ada", user::position_set{"cy", id, ""});
    CHECK(ids_of(home({.cursor = home().resume_cursor})) == "2 1");
  }
}

TEST_CASE_FIXTURE(feed_model, "feed home: a blank muted word hides nothing") {
  post("bob", "1", "Two words");
  apply("ada", user::muted_words_set{{{"\u00a0"}}, ""});
  CHECK(ids_of(home()) == "1");
}

TEST_CASE_FIXTURE(feed_model, "feed home: the cache evicts the least recently read timeline to stay within its size") {
  const timeline_limits limits{.cache_size_bytes_max = 6000};
  timeline_cache cache;
  const auto all = model.contents();
  REQUIRE(cache.insert(all, "ada", {}, {"ada", "bob"}, 0, limits));
  REQUIRE(cache.insert(all, "bob", {}, {"bob"}, 0, limits));
  CHECK(cache.find("ada", 0));
  REQUIRE(cache.insert(all, "cy", {}, {"cy"}, 0, limits));
  CHECK(cache.size_bytes() <= limits.cache_size_bytes_max);
  CHECK(cache.find("ada", 0));
  CHECK_FALSE(cache.find("bob", 0));
  REQUIRE(cache.insert(all, "late", {}, {}, 1, limits));  // built for another point of the log
  CHECK_FALSE(cache.find("late", 0));
}

TEST_CASE_FIXTURE(feed_model, "feed home: an invalid cursor is rejected, and a forged one reveals nothing") {
  post("cy", "1");
  for (const auto* cursor : {"", "o", "x.1.1.0.0.0", "o.1.1.0.0", "o.1.1.0.0.0.", "o.1.-1.0.0.0", "o,1.1.0.0.0",
                             "o.zzzzzzzzzzzzzz.1.0.0.0", "o.1.1.0.0.0.0"}) {
    const auto page = model.ask<pages::home>(pages::get_bv_feed_home{.cursor = cursor}, {"ada"});
    REQUIRE_FALSE_MESSAGE(page, cursor);
    CHECK(page.error().code == "cursor_invalid");
  }
  CHECK(home({ranked, 20, "o.1.0.0.0.0.0.zz"}).entries.empty());
  CHECK(home({.cursor = "n.3w5e11264sgsf.0.0.0.0"}).entries.empty());
}

TEST_CASE_FIXTURE(shop_model, "feed home: promotions are marked, have fixed places and appear once in a reading") {
  apply("cy", user::promoted{"week", "Free shipping", "/shop", now + 168h, ""});
  CHECK(ids_of(home()) == "[week]");
  CHECK(home().entries.at(0).post->promoted);
  CHECK(home().entries.at(0).post->link == "/shop");
  schedule();
  announce(phase::running, 5);
  post_many("bob", 1, 13);
  const auto first = home({.limit = 4});
  CHECK(ids_of(first) == "13 12 [s1] 11 10");
  apply("cy", user::promoted{"minute", "Hurry", "", now + 1min, ""});
  CHECK(ids_of(home({.cursor = first.older_cursor})) == "9 8 7 [week] 6 5 4 3 2 1");
  CHECK(ids_of(home()) == "13 12 [minute] 11 10 9 8 7 [s1] 6 5 4 3 2 [week] 1");
  now = now + 2h;
  apply("cy", user::deleted{"week", false, ""});
  CHECK(ids_of(home({.limit = 3})) == "13 12 11");
}

TEST_CASE_FIXTURE(shop_model, "feed home: a sale is advertised only while it can be bought") {
  schedule();
  announce(phase::planned, 5);
  CHECK_FALSE(advertised());
  announce(phase::running, 4);
  REQUIRE(advertised());
  CHECK(home().ticker[0] == pages::sale{"s1", "mug", "MUG", "Mug", {900, "USD"}, now + 1h, 5, 4});
  CHECK(model.ask<pages::home>(pages::get_bv_feed_home{}, {"ada", now})->ticker.empty());
  SUBCASE("sold out") { announce(phase::running, 0); }
  SUBCASE("withdrawn") { sale(commerce::sale::withdrawn{"MUG", now}); }
  SUBCASE("ended, before its timer fires") { now = now + 1h; }
  SUBCASE("a draft again") { publish({.draft = true}); }
  SUBCASE("published later") { publish({.from = now + 1s}); }
  SUBCASE("removed from the catalogue") {
    REQUIRE(model.apply<commerce::product::contract>("mug", commerce::product::removed{"mug", "MUG", now, false}));
  }
  CHECK_FALSE(advertised());
}

}  // namespace bv::feed
