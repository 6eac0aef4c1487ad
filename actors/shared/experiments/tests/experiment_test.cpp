#include "actors/shared/experiments/contracts/experiment.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/experiments_aggregates.hpp"

namespace bv::experiments::experiment {

TEST_CASE("experiment: runs follow each other, and only the share can change during one") {
  const plan half{{{"control"}, {"fresh"}}, goal::feed_like, 100, 60, 50};
  test::scenario<contract> story(make_experiment(), "banner");
  story.when(stop{}).rejected("experiment_not_running");
  story.when(start{half}).then({started{1, half}});
  story.when(start{half}).rejected("experiment_running");
  story.when(widen{49}).rejected("experiment_narrowed");
  story.when(widen{50}).without_effect();
  story.when(widen{80}).then({widened{80}});
  story.when(widen{79}).rejected("experiment_narrowed");
  story.when(stop{}).then({stopped{}});
  story.when(widen{100}).rejected("experiment_not_running");
  story.when(start{half}).then({started{2, half}});
}

TEST_CASE("experiment: arms need different variants and 50 participants each") {
  test::scenario<contract> story(make_experiment(), "banner");
  const plan repeated{{{"a"}, {"b"}, {"a"}}, goal::purchase, 1000};
  story.when(start{repeated}).rejected("experiment_arms_invalid", error_kind::invalid);
  plan uneven{{{"a", 9}, {"b", 1}}, goal::purchase, 499};
  story.when(start{uneven}).rejected("experiment_arms_invalid", error_kind::invalid);
  uneven.size = 500;
  story.when(start{uneven}).then({started{1, uneven}});
}

}  // namespace bv::experiments::experiment
