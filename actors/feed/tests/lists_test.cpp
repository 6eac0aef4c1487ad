// A name in parentheses is a public report of the same fault in another product.
#include "actors/feed/tests/feed_model.hpp"

namespace bv::feed {
namespace {

struct lists_model : feed_model {
  void comment(const std::string& id, const std::string& writer, const std::string& post_id,
               const std::string& comment_id, const std::string& text = "Yes") {
    apply(id, user::commented{writer, post_id, comment_id, text, ""});
  }
  [[nodiscard]] pages::thread thread(const std::string& writer, const std::string& post_id) const {
    return ask<pages::thread>(pages::get_bv_feed_thread{writer, post_id});
  }
  [[nodiscard]] std::string comments_of(const std::string& writer, const std::string& post_id) const {
    return ids_of(thread(writer, post_id).comments, &pages::post::post_id);
  }
  [[nodiscard]] std::string people(const pages::list_bv_feed_people& query, const std::string& reader = "ada") const {
    return ids_of(ask<pages::people>(query, reader).items, &pages::person::id);
  }
  [[nodiscard]] std::vector<pages::activity> activity() const {
    return ask<pages::activities>(pages::list_bv_feed_activity{}).groups;
  }
  [[nodiscard]] std::vector<pages::report> reports() const {
    return ask<pages::reports>(pages::list_bv_feed_reports{}).reports;
  }
  template <class Response>
  [[nodiscard]] std::string rejection(const auto& query, const std::string& reader) const {
    const auto response = model.ask<Response>(query, {reader});
    return response ? "" : response.error().code;
  }
};

}  // namespace

TEST_CASE_FIXTURE(lists_model, "feed profile: counts and the author's own posts, newest first") {
  post_many("bob", 1, 4);
  comment("bob", "bob", "1", "c");
  apply("bob", user::deleted{"3", false, ""});
  apply("ada", user::mute_set{"bob", true, ""});
  const auto first = ask<pages::profile>(pages::get_bv_feed_profile{"bob", 2});
  CHECK(first.person == pages::person{"bob", "Name of bob", "", 1, 0, 3, true, true, false});
  CHECK(ids_of(first.posts, &pages::post::post_id) == "4 2");
  const auto second = ask<pages::profile>(pages::get_bv_feed_profile{"bob", 2, first.next_cursor});
  CHECK(ids_of(second.posts, &pages::post::post_id) == "1");
  CHECK(home().me.follows == 1);
  CHECK(rejection<pages::profile>(pages::get_bv_feed_profile{"nobody"}, "ada") == "profile_unknown");
}

TEST_CASE_FIXTURE(lists_model, "feed thread: comments come oldest first, and are edited and deleted like posts") {
  post("bob", "1");
  for (const auto* id : {"z", "y", "x"}) comment("cy", "bob", "1", id);
  apply("cy", user::deleted{"y", false, ""});
  apply("cy", user::edited{"x", "No", ""});
  CHECK(comments_of("bob", "1") == "z x");
  CHECK(thread("bob", "1").post.comments == 2);
  CHECK_FALSE(thread("bob", "1").parent);
  const auto reply = thread("cy", "x");
  CHECK(reply.post.text == "No");
  CHECK(reply.post.edited);
  CHECK(reply.parent.value().post_id == "1");
  CHECK(rejection<pages::thread>(pages::get_bv_feed_thread{"cy", "y"}, "ada") == "post_unknown");
}

TEST_CASE_FIXTURE(lists_model, "feed: a block hides each user from the other in every list") {
  post("ada", "a");
  post("cy", "c");
  post("bob", "1");
  comment("cy", "bob", "1", "by-cy");
  like("cy", "ada", "a");
  std::string blocker = "ada", blocked = "cy";
  SUBCASE("own block") {}
  SUBCASE("the other's block") { std::swap(blocker, blocked); }
  apply(blocker, user::block_set{blocked, true, ""});
  CHECK(comments_of("bob", "1").empty());
  CHECK(activity().empty());
  CHECK(people({}) == "bob");
  CHECK(rejection<pages::thread>(pages::get_bv_feed_thread{"cy", "c"}, "ada") == "post_unknown");
  CHECK(rejection<pages::profile>(pages::get_bv_feed_profile{blocker}, blocked) == "profile_unknown");
  CHECK(ask<pages::profile>(pages::get_bv_feed_profile{blocked}, blocker).posts.empty());
  apply(blocked, user::block_set{blocker, true, ""});
  CHECK(people({pages::relation::blocked}, blocker) == blocked);
  CHECK(people({pages::relation::blocked}, blocked) == blocker);
}

TEST_CASE_FIXTURE(lists_model, "feed: a muted topic does not return in comments (mastodon#32759)") {
  post("bob", "1");
  comment("ada", "bob", "1", "mine", "Finale");
  comment("cy", "bob", "1", "topic", "Das GROẞE Finale");
  like("cy", "ada", "mine");
  apply("ada", user::muted_words_set{{{"große"}, {"finale"}}, ""});
  CHECK(comments_of("bob", "1") == "mine");
  CHECK(activity().size() == 1);
  apply("ada", user::thread_mute_set{"cy", "topic", true, ""});
  CHECK(home().entries.empty());
  CHECK(activity().empty());
  CHECK(thread("bob", "1").muted);
}

TEST_CASE_FIXTURE(lists_model, "feed activity: 300 strangers do not hide a followed user (mastodon#22860)") {
  post_many("ada", 1, 2);
  like("ada", "ada", "2");
  like("bob", "ada", "1");
  comment("cy", "ada", "1", "c1");
  comment("cy", "ada", "1", "c2");
  for (int i = 0; i < 300; ++i) {
    join("u" + std::to_string(i));
    like("u" + std::to_string(i), "ada", "1");
  }
  like("u299", "ada", "1", false);
  follow("ada", "u290");
  const auto groups = activity();
  REQUIRE(groups.size() == 2);
  CHECK(groups[0].kind == pages::kind::like);
  CHECK(groups[0].count == 300);
  CHECK(ids_of(groups[0].people, &pages::person::id) == "bob u290 u298 u297 u296 u295 u294 u293 u292 u291");
  CHECK(groups[1].count == 2);
  CHECK(ids_of(groups[1].people, &pages::person::id) == "cy");
  apply("ada", user::thread_mute_set{"ada", "1", true, ""});
  CHECK(activity().empty());
  CHECK(ids_of(home()) == "2 1");
}

TEST_CASE_FIXTURE(lists_model, "feed activity: a muted user's comments neither count nor displace others") {
  join("d");
  post_many("ada", 1, 3);
  comment("d", "ada", "1", "first");
  like("d", "ada", "2");
  apply("ada", user::mute_set{"cy", true, ""});
  for (int i = 0; i < 25; ++i)
    for (const auto* post_id : {"1", "3"}) comment("cy", "ada", post_id, post_id + std::to_string(i));
  apply("cy", user::deleted{"10", false, ""});
  const auto groups = activity();
  REQUIRE(groups.size() == 2);
  CHECK(groups[0].post.post_id == "2");
  CHECK(groups[1].count == 1);
  CHECK(ids_of(groups[1].people, &pages::person::id) == "d");
  apply("ada", user::mute_set{"cy", false, ""});
  CHECK(activity().at(2).count == 25);
  CHECK(ids_of(activity().at(2).people, &pages::person::id) == "cy d");
}

TEST_CASE_FIXTURE(lists_model, "feed people: the most followed come first, and names are found in any script") {
  join("d", "Zoë Çelik");
  join("e", "茶の店");
  for (const auto* id : {"bob", "cy"}) follow(id, "e");
  follow("cy", "ada");
  apply("ada", user::mute_set{"d", true, ""});
  CHECK(people({}) == "e bob cy d");
  CHECK(people({.text = "ZOE"}) == "d");
  CHECK(people({.text = "茶"}) == "e");
  CHECK(people({pages::relation::following}) == "bob");
  CHECK(people({pages::relation::followers}) == "cy");
  CHECK(people({pages::relation::muted}) == "d");
  for (const auto* id : {"bob", "cy"}) follow(id, "e", false);
  CHECK(people({}) == "bob cy d e");
}

TEST_CASE_FIXTURE(lists_model, "feed reports: each user counts once, and staff see the reported text") {
  post("bob", "1", "Buy now");
  const user::reported complaint{"bob", "1", user::reason::spam, "Again", ""};
  for (const auto* id : {"ada", "ada", "cy"}) apply(id, complaint);
  apply("bob", user::edited{"1", "Harmless", ""});
  REQUIRE(reports().size() == 1);
  CHECK(reports()[0].text == "Buy now");
  CHECK(reports()[0].count == 2);
  CHECK(ids_of(reports()[0].complaints, &pages::complaint::reporter) == "ada cy");
  apply("staff", user::dismissed{"bob", "1", ""});
  CHECK(reports().empty());
  apply("another", complaint);
  CHECK(reports().at(0).text == "Harmless");
  apply("bob", user::deleted{"1", true, ""});
  CHECK(reports().empty());
  CHECK(home().entries.empty());
}

TEST_CASE_FIXTURE(lists_model, "feed reports: a dismissed report can be repeated only after an edit") {
  post("bob", "1", "Mild");
  const user::reported complaint{"bob", "1", user::reason::abuse, "", ""};
  apply("ada", complaint);
  apply("staff", user::dismissed{"bob", "1", ""});
  apply("ada", complaint);
  CHECK(reports().empty());
  apply("bob", user::edited{"1", "Rude", ""});
  apply("ada", complaint);
  CHECK(reports().at(0).text == "Rude");
  CHECK(reports().at(0).count == 1);
}

TEST_CASE_FIXTURE(lists_model, "feed reports: each keeps its text, also after ten reports of another text") {
  post("bob", "1", "Mild");
  const user::reported complaint{"bob", "1", user::reason::abuse, "", ""};
  for (int i = 0; i < 12; ++i) apply("u" + std::to_string(i), complaint);
  apply("bob", user::edited{"1", "Rude", ""});
  apply("u0", complaint);
  apply("bob", user::edited{"1", "Mild", ""});
  const auto report = reports().at(0);
  CHECK(report.count == 12);
  REQUIRE(report.complaints.size() == 11);
  CHECK(report.complaints.front().text == "Mild");
  CHECK(report.complaints.back().text == "Rude");
}

TEST_CASE_FIXTURE(lists_model, "feed: a moderator reads threads and profiles through blocks") {
  post("bob", "1");
  comment("bob", "bob", "1", "c");
  apply("bob", user::block_set{"cy", true, ""});
  const query_caller moderator{"cy", now, {"bv_feed:moderate:any"}};
  const pages::get_bv_feed_thread query{"bob", "1"};
  CHECK(rejection<pages::thread>(query, "cy") == "post_unknown");
  CHECK(model.ask<pages::thread>(query, moderator).value().comments.size() == 1);
  CHECK(model.ask<pages::profile>(pages::get_bv_feed_profile{"bob"}, moderator).value().posts.size() == 1);
  apply("cy", user::block_set{"bob", true, ""});
  CHECK(model.ask<pages::thread>(query, moderator).value().post.text == "Hello");
}

TEST_CASE_FIXTURE(lists_model, "feed: muted words match whole words, or any part in scripts without spaces") {
  apply("ada", user::muted_words_set{{{"ice"}, {" new  york"}, {"кот"}, {"ネタバレ"}, {"แมว"}, {"🍵"}}, ""});
  int number = 0;
  const auto is_hidden = [&](const std::string& text) {
    const auto id = std::to_string(++number);
    post("bob", id, text);
    return ids_of(home({.limit = 1})) != id;
  };
  for (const std::string text : {"Ice!", "juice, “ice”", "New\nYork", "new \u00a0\tyork", "Мой КОТ.",
                                 "これはネタバレです", "รักแมวมาก", "tea🍵time", "新しいiceです"})
    CHECK_MESSAGE(is_hidden(text), text);
  for (const std::string text : {"orange juice", "iced", "ice9", "newyork", "new yorker", "который", "скот"})
    CHECK_MESSAGE(!is_hidden(text), text);
}

TEST_CASE_FIXTURE(lists_model, "feed: erasure removes the profile that the rules look up") {
  REQUIRE(model.apply<identity::person::contract>("bob", identity::person::erased{}));
  CHECK_FALSE(model.contents().find<stored::profile>(keys::profile("bob")).value());
}

}  // namespace bv::feed
