#include "actors/feed/contracts/bv_feed.hpp"
#include "actors/shared/experiments/contracts/bv_experiments.hpp"
#include "actors/shared/experiments/contracts/participant.hpp"
#include "sagas/engine/linking/link_domains.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::experiments {
bv::domain domain();
}

namespace bv::feed {

bv::domain domain();

namespace {

/// The first post of a reader's ranked home page, and the experiment that the page names.
std::string top_post(test::hand_run_node& node, const std::string& reader, bool may_join = true) {
  const pages::get_bv_feed_home query{pages::order::ranked};
  runtime::asking request{{.principal = reader}, node.time.now()};
  request.grants = [may_join](std::string_view) { return may_join; };
  pages::home page;
  for (const auto& handler :
       node.application.queries([&](std::string_view name) { return node.node->projection_of(name); }))
    if (&handler->contract() == &contract_of(query))
      REQUIRE(decode(handler->answer(encode(query), request, entity_key::default_tenant).value(), page));
  return page.entries.at(0).post.value().post_id + " " + page.experiment.value_or("-");
}

}  // namespace

TEST_CASE("feed ranking: an experiment gives each arm its own order, and counts likes") {
  namespace experiment = experiments::experiment;
  namespace participant = experiments::participant;
  test::hand_run_node node(sagas::link_domains({experiments::domain(), domain()}).value());
  for (const auto* id : {"ada", "dan", "star"}) node.tell<user::contract>(id, user::set_profile{id});
  for (const auto* id : {"ada", "dan"}) node.tell<user::contract>(id, user::follow{{"star"}});
  node.tell<user::contract>("star", user::post{"liked", "Hello"});
  for (const auto* id : {"ada", "dan"}) node.tell<user::contract>(id, user::like{"star", "liked"});
  node.advance(std::chrono::hours{3});
  node.tell<user::contract>("star", user::post{"new", "Hello again"});
  CHECK(top_post(node, "ada") == "liked -");

  // The hash puts dan into the first arm and ada into the second.
  const experiment::plan plan{{{"control"}, {"fresh"}}, experiment::goal::feed_like, 100};
  node.tell<experiment::contract>("feed-ranking", experiment::start{plan});
  CHECK(top_post(node, "ada") == "new feed-ranking");
  CHECK(top_post(node, "dan") == "liked feed-ranking");
  CHECK(top_post(node, "ada", false) == "liked -");

  for (const auto* id : {"ada", "dan"}) node.tell<participant::contract>(id, participant::expose{"feed-ranking"});
  node.tell<user::contract>("ada", user::like{"star", "new"});
  node.tell<user::contract>("dan", user::like{"star", "liked", false});
  node.tell<user::contract>("dan", user::comment{"star", "new", "c1", "Hello"});
  node.advance(std::chrono::seconds{1});
  const auto run = node.answer<experiments::results::runs>(experiments::results::list_bv_experiments{}).items.at(0);
  CHECK(run.arms.at(0).participants == 1);
  CHECK(run.arms.at(0).conversions == 0);
  CHECK(run.arms.at(1).conversions == 1);
}

}  // namespace bv::feed
