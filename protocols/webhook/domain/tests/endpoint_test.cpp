#include "protocols/webhook/domain/contracts/endpoint.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/webhooks_aggregates.hpp"
#include "runtime/upgrading.hpp"

namespace bv::webhooks::endpoint {
namespace {

using namespace std::chrono_literals;
using test::start;

constexpr auto day = 24h;
const std::string url = "https://partner.invalid/hooks", ops = "ops@partner.invalid";
const std::string first_secret = "whsec_" + std::string(32, 'A'), second_secret = "whsec_" + std::string(32, 'B');

struct endpoint_story : test::scenario<contract> {
  endpoint_story() : scenario(make_endpoint(), "wh-1") {}

  endpoint_story& made() {
    given({created{start, first_secret}, aimed{url, {"order"}, "", ops, "ada", {"order"}, ""}});
    return *this;
  }
  /// Reports it in the present round; `besides`: the events beside the progress.
  void reports(report news, std::vector<event> besides = {}) {
    news.round = now_held().round;
    besides.insert(besides.begin(), progressed{news});
    when(news).then(besides);
  }
};

report failure_at(duration after) { return {.attempts = {{.at = start + after, .status = 500}}, .failed = 1}; }
report success_at(duration after) { return {.attempts = {{.at = start + after, .status = 204}}, .delivered = 1}; }

}  // namespace

TEST_CASE("webhook: it is made once, and when it is removed it has no secret any more") {
  endpoint_story story;
  const create wish{url, {"order"}, first_secret, {}, ops, {"order"}};
  story.when(pause{}).rejected("webhook_unknown", error_kind::not_found);
  story.by("ada").when(wish).then({created{start, first_secret}, aimed{url, {"order"}, "", ops, "ada", {"order"}, ""}});
  story.when(wish).rejected("webhook_exists");
  story.when(remove{}).then({removed{}});
  CHECK(story.now_held().secret.empty());
  story.when(resume{}).rejected("webhook_unknown", error_kind::not_found);
  story.when(wish).rejected("webhook_exists");
}

TEST_CASE("webhook: the secret from before signs for a while, also if the rotation is sent twice") {
  endpoint_story story;
  story.made().when(rotate{second_secret}).then({rotated{second_secret, start + day}});
  story.when(rotate{second_secret}).without_effect();
  CHECK(story.now_held().former_secret == first_secret);
}

TEST_CASE("webhook: a report counts once, and not after the endpoint was told to begin anew") {
  endpoint_story story;
  report news{.round = story.made().now_held().round, .live = {.retries = {{"order/1", 2, 3, 4, start + 1h}}}};
  story.when(news).then({progressed{news}});
  story.when(news).rejected("report_stale");
  for (const command& anew : {command{resume{}}, command{replay{.since = start}}, command{change{url, {"cart"}}}}) {
    news.round = story.now_held().round;
    story.when(anew).when(news).rejected("report_stale");
  }
  CHECK((story.now_held().live.retries == std::vector<retry>{{"order/1", 2, 3}}));
  news.round = story.now_held().round;
  story.when(pause{}).then({paused{}});
  story.when(rotate{second_secret}).when(news).then({progressed{news}});
}

TEST_CASE("webhook: five days of failures disable it, and the first success after a resume is told") {
  endpoint_story story;
  story.made();
  for (auto after = 0h; after < 5 * day; after += 10h) story.reports(failure_at(after));
  story.reports(failure_at(5 * day), {disabled{url, ops, "failing"}});
  story.reports(success_at(5 * day));  // it was under way
  story.when(pause{}).without_effect();
  story.when(resume{}).then({resumed{}});
  story.reports(failure_at(5 * day + 1h));
  story.reports(success_at(6 * day), {recovered{url, ops}});
  story.reports(success_at(7 * day));
}

TEST_CASE("webhook: a success begins the five days anew, and a failure after a quiet week does not disable it") {
  endpoint_story story;
  story.made();
  for (auto after = 0h; after < 9 * day; after += 10h)
    story.reports(after == 100h ? success_at(after) : failure_at(after));
  story.reports(failure_at(20 * day));
  story.reports(failure_at(20 * day + 10h));
  story.reports(failure_at(20 * day + 20h), {disabled{url, ops, "failing"}});
}

TEST_CASE("webhook: 410 and an erased secret disable it at once, and a loss is told") {
  endpoint_story().made().reports({.gone = true}, {disabled{url, ops, "gone"}});
  endpoint_story().made().reports({.secret_erased = true}, {disabled{url, ops, "secret_erased"}});
  endpoint_story().made().reports({.loss = "dropped"}, {events_lost{url, ops, "dropped"}});
}

TEST_CASE("webhook: the last thousand missed events are kept until they arrive") {
  endpoint_story story;
  report news;
  for (int offset = 1; offset <= 1002; ++offset) news.given_up.push_back({"0-" + std::to_string(offset)});
  story.made().reports(news);
  story.reports({.arrived = {"0-3"}});
  CHECK(story.now_held().missed.size() == 999);
  CHECK(story.now_held().missed.front().id == "0-4");
}

TEST_CASE("webhook: a replay says where it begins, and runs until a report has none") {
  endpoint_story story;
  story.made().when(replay{.before = start}).rejected("replay_unbounded", error_kind::invalid);
  story.when(replay{.since = start, .before = start}).rejected("window_empty", error_kind::invalid);
  story.when(replay{.only_missed = true}).then({replay_asked{{.only_missed = true}}});
  story.reports({.replayed = progress{}});
  CHECK(story.now_held().replay.has_value());
  story.reports({});
  CHECK_FALSE(story.now_held().replay.has_value());
}

TEST_CASE("webhook: missed events are replayed or discarded by ID, and a replay can be cancelled") {
  using ids = std::vector<std::string>;
  endpoint_story story;
  story.made().when(replay_dead_letters{}).without_effect();
  story.when(discard_dead_letters{}).without_effect();
  story.when(cancel_replay{}).without_effect();
  story.reports({.given_up = {{"0-1"}, {"0-2"}, {"0-3"}}});
  story.when(replay_dead_letters{ids{"0-9"}}).rejected("dead_letter_unknown", error_kind::not_found);
  story.when(discard_dead_letters{ids{"0-1", "0-9"}}).rejected("dead_letter_unknown", error_kind::not_found);
  story.when(replay_dead_letters{ids{"0-2"}}).then({replay_asked{{.only_missed = true, .ids = {"0-2"}}}});
  story.when(replay_dead_letters{}).rejected("replay_running");
  const report outdated{.round = story.now_held().round, .replayed = progress{}};
  story.when(cancel_replay{}).then({replay_cancelled{}});
  story.when(outdated).rejected("report_stale");
  story.when(discard_dead_letters{ids{"0-1"}}).then({dead_letters_discarded{{"0-1"}}});
  story.when(discard_dead_letters{}).then({dead_letters_discarded{ids{"0-2", "0-3"}}});
}

TEST_CASE("webhook: nothing that a node of 0.2.0 would misread is stored during an upgrade") {
  endpoint_story story;
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  story.made().reports({.given_up = {{"0-1"}}});
  story.when(replay_dead_letters{std::vector<std::string>{"0-1"}})
      .rejected("cluster_upgrading", error_kind::unavailable);
  story.when(discard_dead_letters{}).rejected("cluster_upgrading", error_kind::unavailable);
  story.when(replay_dead_letters{}).then({replay_asked{{.only_missed = true}}});
  story.when(cancel_replay{}).rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("webhook: after its maker has lost the permissions, it resumes only under a new maker") {
  endpoint_story story;
  story.made().when(pause_unauthorized{"eve", ""}).without_effect();
  story.when(pause_unauthorized{"ada", "another-key"}).without_effect();
  story.when(pause_unauthorized{"ada", ""}).then({paused{"maker_unauthorized"}});
  story.when(pause_unauthorized{"ada", ""}).without_effect();
  story.by("bob").when(resume{{"cart"}, "k1"}).rejected("takeover_denied");
  story.by("bob").when(resume{{"cart", "order"}, "k1"});
  story.then({aimed{url, {"order"}, "", ops, "bob", {"order"}, "k1"}, resumed{}});
  CHECK(story.now_held().paused_for.empty());

  story.when(pause_unauthorized{"bob", "k1"}).then({paused{"maker_unauthorized"}});
  story.by("cy").when(change{url, {"cart"}, {}, {}, {"cart"}});
  story.then({aimed{url, {"cart"}, "", "", "cy", {"cart"}, ""}, resumed{}});
}

TEST_CASE("webhook: an ordinary resume keeps the maker") {
  endpoint_story story;
  story.made().when(pause{}).then({paused{}});
  story.by("bob").when(resume{{"order"}, "k1"}).then({resumed{}});
  CHECK(story.now_held().maker == "ada");
}

}  // namespace bv::webhooks::endpoint
