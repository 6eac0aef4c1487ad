#include "runtime/replicas/cluster_survey.hpp"

#include <doctest/doctest.h>

#include <thread>

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

namespace {

const node_id a{1}, b{2}, c{3};

frames::welcome answer_to(std::uint64_t question, std::vector<std::uint64_t> reached = {}) {
  frames::welcome said;
  said.reached = std::move(reached);
  said.status.question = question;
  return said;
}

frames::led_shard led(std::uint16_t shard, std::uint64_t term, std::vector<frames::follower> followers = {}) {
  return {.shard = shard, .term = term, .committed = 10 * term, .followers = std::move(followers)};
}

/// As node a sees it: everybody is reached, and b leads both shards.
cluster_status seen_by_a() {
  cluster_status seen;
  for (const auto id : {a, b, c})
    seen.nodes.push_back({.node = id, .name = {}, .address = {}, .self = id == a, .reached = true});
  seen.shards.resize(2);
  for (auto& one : seen.shards) one.leader = b;
  return seen;
}

}  // namespace

TEST_CASE("cluster survey: ends when all have answered, and waits no longer than it is told for who does not") {
  cluster_survey survey;
  const auto question = survey.begin({b, c});
  std::thread others([&] {
    survey.hear(b, answer_to(question));
    survey.hear(c, answer_to(question));
  });
  CHECK(survey.end(question, 1min).size() == 2);
  others.join();

  const auto next = survey.begin({b, c});
  survey.hear(b, answer_to(question));  // late
  survey.hear(c, answer_to(next));
  const auto said = survey.end(next, 10ms);
  CHECK(said.size() == 1);
  CHECK(said.contains(c));
  CHECK(survey.end(next, 1min).empty());
}

TEST_CASE("cluster survey: a shard is as its leader says, of the latest term") {
  survey_answers said{{a, answer_to(1)}, {b, answer_to(1)}, {c, answer_to(1)}};
  said[b].status.leads = {led(0, 4), led(1, 7)};
  said[c].status.leads = {led(0, 5, {{3, true, 0}, {1, true, 12}})};
  const auto now = surveyed(seen_by_a(), said);
  CHECK(now.shards[0].leader == c);
  CHECK(now.shards[0].term.value == 5);
  CHECK(now.shards[0].committed.value == 50);
  REQUIRE(now.shards[0].followers.size() == 2);
  CHECK(now.shards[0].followers[1].entries_behind == 12);
  CHECK(now.shards[1].leader == b);
}

TEST_CASE("cluster survey: a shard that nobody says to lead has no leader") {
  CHECK(surveyed(seen_by_a(), {{a, answer_to(1)}, {c, answer_to(1)}}).shards[0].leader == node_id{});  // b is silent
  CHECK(surveyed(seen_by_a(), {{a, answer_to(1)}, {b, answer_to(1)}}).shards[0].leader == node_id{});
  const auto earlier = surveyed(seen_by_a(), {{a, answer_to(1)}, {b, answer_to(0)}});
  CHECK(earlier.shards[0].leader == b);  // it can't say
  CHECK(earlier.nodes[1].answers);
  CHECK_FALSE(earlier.nodes[1].tells);
}

TEST_CASE("cluster survey: who is reached by anybody lives") {
  auto seen = seen_by_a();
  seen.nodes[1].reached = seen.nodes[2].reached = false;
  auto now = surveyed(seen, {{a, answer_to(1, {1})}});
  CHECK_FALSE(now.nodes[1].lives);
  seen.nodes[1].reached = true;
  now = surveyed(seen, {{a, answer_to(1, {1})}, {b, answer_to(1, {2, 3})}});
  CHECK(now.nodes[2].lives);
  CHECK_FALSE(now.nodes[2].answers);
}

TEST_CASE("cluster survey: a node says itself why it is not ready") {
  auto unready = answer_to(1);
  unready.status.code = "disk_full";
  unready.status.message = "it is";
  const auto now = surveyed(seen_by_a(), {{b, unready}});
  CHECK(now.nodes[1].tells);
  CHECK(now.nodes[1].unready_code == "disk_full");
  CHECK(now.nodes[1].unready == "it is");
}
