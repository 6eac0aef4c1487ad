#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <vector>

#include "sim/explore/bandit.hpp"
#include "sim/explore/corpus.hpp"
#include "sim/explore/features/coverage.hpp"
#include "sim/explore/plan_rater.hpp"
#include "sim/explore/policy.hpp"
#include "sim/explore/policy_driver.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {

TEST_CASE("coverage: a feature is less novel with each run, and probes are not states") {
  coverage covered;
  const std::vector<sighting> sightings{{state_feature(7), {}}, {probe_feature("election"), {}}};
  const auto first = covered.add_run(sightings);
  CHECK((first.firsts == sightings));
  CHECK(first.novelty == doctest::Approx(2));
  const auto second = covered.add_run(sightings);
  CHECK(second.firsts.empty());
  CHECK(second.novelty == doctest::Approx(0.5));
  CHECK(covered.states() == 1);
}

TEST_CASE("rater: a plan that costs nine times as much is chosen a tenth of the time") {
  const auto cheap = sim::draw(one_item(), 1);
  auto costly = cheap;
  costly.where.nodes = 5;
  plan_rater rater;
  for (int round = 0; round < 500; ++round) {
    rater.learn(traits_of(cheap), 2, 0.1);
    rater.learn(traits_of(costly), 2, 0.9);
  }
  runtime::random_source random(1);
  int costly_choices = 0;
  for (int round = 0; round < 1000; ++round) costly_choices += rater.choose({cheap, costly}, random).where.nodes / 5;
  CHECK(costly_choices > 60);
  CHECK(costly_choices < 140);
}

TEST_CASE("bandit: it prefers novelty per CPU second, and follows a change") {
  runtime::random_source random(1);
  bandit changes;
  const auto uses_of = [&](std::size_t cheap_arm) {
    int uses = 0;
    for (int round = 0; round < 2000; ++round) {
      const auto arm = changes.choose(random);
      changes.learn(arm, 1, arm == cheap_arm ? 0.01 : 0.2);
      if (round >= 1000 && arm == cheap_arm) ++uses;
    }
    return uses;
  };
  CHECK(uses_of(3) > 400);
  CHECK(uses_of(draw_arm) > 400);
}

TEST_CASE("policy: it prefers a familiar action that leads to untried ones") {
  policy learned;
  for (int round = 0; round < 20; ++round) {
    learned.learn({{"start", 1}});
    learned.learn({{"start", 2}, {"beyond", 1}});
  }
  const auto* const values = learned.find("start");
  REQUIRE(values != nullptr);
  CHECK(values->at(1).value < 0.1F);
  CHECK(values->at(2).value > 0.8F);
  CHECK(values->at(2).visits == 20);
  CHECK(learned.find("elsewhere") == nullptr);

  runtime::random_source random(1);
  const std::array<std::size_t, 2> allowed{1, 2};
  std::array<int, policy_actions.size()> chosen{};
  for (int round = 0; round < 200; ++round) ++chosen.at(learned.choose("start", allowed, random));
  CHECK(chosen[2] > 180);
  CHECK(chosen[1] + chosen[2] == 200);
}

TEST_CASE("policy driver: every action is a valid fault, with and without a cluster") {
  for (const char* world : {"", "[world]\nnodes = 3\nreplicas = 3\n"}) {
    auto what = sim::draw(one_item(world), 1);
    trigger when;
    when.on_probe = trigger::probe_match{"before_timer", 2};
    for (std::size_t action = 1; action < policy_actions.size(); ++action) {
      what.faults.push_back(fault_of({action, 0, action}, when, what.where));
      what.faults.push_back(fault_of({action, the_reporter, action}, when, what.where));
    }
    for (const auto& problem : check_scenario(what)) FAIL_CHECK(bv::describe(problem));
  }
}

TEST_CASE("corpus: it branches at the rare feature of the plan that has one") {
  const duration common_at = std::chrono::seconds{1}, rare_at = std::chrono::seconds{2};
  coverage covered;
  covered.add(state_feature(1), 1000);
  covered.add(state_feature(2), 1);
  corpus plans;
  plans.add(sim::draw(one_item(), 1), {{state_feature(1), common_at}}, 0.1, covered);
  plans.add(sim::draw(one_item(), 2), {{state_feature(1), common_at}, {state_feature(2), rare_at}}, 0.1, covered);
  runtime::random_source random(1);
  int rare = 0;
  for (int round = 0; round < 100; ++round) {
    const auto branch = plans.pick(covered, hosted(), random);
    REQUIRE(branch.has_value());
    if (branch->parent->seed == 2 && branch->moment == rare_at) ++rare;
  }
  CHECK(rare > 80);
}

TEST_CASE("corpus: a saved plan that no longer fits the program is dropped") {
  corpus plans;
  plans.restore({.text = "name = \"old\"\n[[client]]\nname = \"a\"\nsteps = [{ ask = \"gone/1\", command = \"go\" }]\n",
                 .firsts = {{state_feature(1), {}}}});
  REQUIRE(plans.entries().size() == 1);
  runtime::random_source random(1);
  CHECK_FALSE(plans.pick(coverage(), hosted(), random).has_value());
  CHECK(plans.entries().empty());
}

}  // namespace bv::sim::explorer
