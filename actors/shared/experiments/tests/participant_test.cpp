#include "actors/shared/experiments/contracts/participant.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/experiments_aggregates.hpp"
#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shared/experiments/tests/make_run.hpp"

namespace bv::experiments::participant {
namespace {

/// bob is in arm "a" of the first run and in arm "b" of the second.
struct participant_fixture {
  test::scenario<contract>& when_exposed() {
    story.facts().put(std::string(view_name), "default/" + latest_run_key("banner"), encode(run));
    return story.when(expose{"banner"});
  }

  results::run run = make_run();
  test::scenario<contract> story{make_participant(), "bob"};
};

}  // namespace

TEST_CASE_FIXTURE(participant_fixture, "participant: an exposure and a goal are recorded once for each run") {
  story.when(report_goal{"banner"}).without_effect();
  when_exposed().then({exposed{"banner", 1, "a"}});
  when_exposed().without_effect();
  story.when(report_goal{"banner"}).then({goal_reported{"banner"}});
  story.when(report_goal{"banner"}).without_effect();
  run.number = 2;
  when_exposed().then({exposed{"banner", 2, "b"}});
  story.when(report_goal{"banner"}).then({goal_reported{"banner"}});
  run.number = 1;  // a read model that lags
  when_exposed().without_effect();
}

TEST_CASE_FIXTURE(participant_fixture, "participant: nothing is recorded outside a run that has room") {
  story.when(expose{"banner"}).rejected("experiment_not_assigned");
  run.plan.share_percent = 38;
  when_exposed().rejected("experiment_not_assigned");
  run.plan.share_percent = 39;
  run.arms[0].participants = 100;
  when_exposed().without_effect();
  run.stopped_at = test::start;
  when_exposed().rejected("experiment_not_assigned");
}

TEST_CASE_FIXTURE(participant_fixture, "participant: the state holds at most 1,000 experiments") {
  for (int i = 0; i < 1000; ++i) story.given({exposed{std::to_string(i), 1, "a"}});
  when_exposed().without_effect();
}

}  // namespace bv::experiments::participant
