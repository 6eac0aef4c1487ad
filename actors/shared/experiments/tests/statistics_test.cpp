#include "actors/shared/experiments/rules/statistics.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>

#include "actors/shared/experiments/contracts/assignment.hpp"
#include "actors/shared/experiments/tests/make_run.hpp"
#include "runtime/random.hpp"

namespace bv::experiments {
namespace {

using results::verdict;

struct arm_counts {
  std::uint32_t conversions, participants;
};

/// A full run with equal weights, whose windows end at time 10.
results::run finished_run(const std::vector<arm_counts>& counts) {
  auto run = make_run(std::vector<std::uint32_t>(counts.size(), 1), 0);
  for (std::size_t i = 0; i < counts.size(); ++i) {
    run.arms[i].conversions = counts[i].conversions;
    run.plan.size += run.arms[i].participants = counts[i].participants;
  }
  run.windows_end_at = timestamp{10};
  return run;
}

results::run evaluated(results::run run, std::int64_t now_ns = 10) {
  evaluate(run, timestamp{now_ns});
  return run;
}

doctest::Approx about(double value) { return doctest::Approx(value).epsilon(1e-4); }

/// The number of runs with the verdict `different`. All have the same 1,000 users, each with a fixed luck, so only the
/// assignment varies. A user converts with a chance of 20 %, plus `lift` outside the control.
int count_differences(std::uint32_t run_count, const std::vector<std::uint32_t>& weights, double lift) {
  runtime::random_source random(46);
  std::vector<std::pair<std::string, double>> users(1000);
  for (std::size_t i = 0; i < users.size(); ++i) users[i] = {"user-" + std::to_string(i), random.fraction()};
  int different = 0;
  for (std::uint32_t number = 1; number <= run_count; ++number) {
    auto run = make_run(weights, static_cast<std::uint32_t>(users.size()));
    run.number = number;
    for (const auto& [user, luck] : users) {
      const auto arm = std::ranges::find(run.arms, assign(run, user).value(), &results::arm::variant);
      ++arm->participants;
      if (luck < (arm == run.arms.begin() ? 0.2 : 0.2 + lift)) ++arm->conversions;
    }
    if (evaluated(std::move(run)).verdict == verdict::different) ++different;
  }
  return different;
}

}  // namespace

TEST_CASE("experiment statistics: the intervals have known values") {
  const auto rate = evaluated(finished_run({{81, 263}, {0, 0}})).arms[0].rate;
  CHECK(rate.low == about(0.2553));
  CHECK(rate.high == about(0.3662));
  const auto run = evaluated(finished_run({{48, 80}, {56, 70}}));
  CHECK(run.verdict == verdict::different);
  CHECK_FALSE(run.arms[0].difference.has_value());
  CHECK(run.arms[1].difference.value().low == about(0.0524));
  CHECK(run.arms[1].difference.value().high == about(0.3339));
  CHECK(evaluated(finished_run({{56, 70}, {48, 80}})).verdict == verdict::different);
  CHECK(evaluated(finished_run({{0, 50}, {0, 50}})).arms[1].difference.value().high == about(0.0713));
  CHECK(evaluated(finished_run({{50, 50}, {50, 50}})).verdict == verdict::no_difference);
}

TEST_CASE("experiment statistics: more arms need stronger evidence") {
  CHECK(evaluated(finished_run({{100, 1000}, {129, 1000}})).verdict == verdict::different);
  CHECK(evaluated(finished_run({{100, 1000}, {129, 1000}, {100, 1000}})).verdict == verdict::no_difference);
}

TEST_CASE("experiment statistics: there is no verdict before the planned size and the end of the last window") {
  auto run = finished_run({{0, 500}, {500, 500}});
  CHECK(evaluated(run, 9).verdict == verdict::waiting);
  CHECK_FALSE(evaluated(run, 9).arms[1].difference.has_value());
  run.stopped_at = timestamp{9};
  CHECK(evaluated(run, 99).verdict == verdict::stopped_early);
  run.stopped_at = timestamp{10};
  CHECK(evaluated(run, 99).verdict == verdict::different);
  ++run.plan.size;
  CHECK(evaluated(run, 99).verdict == verdict::stopped_early);
  run.stopped_at = {};
  CHECK(evaluated(run, 99).verdict == verdict::collecting);
}

TEST_CASE("experiment statistics: a skewed split prevents a verdict (posthog#84351)") {
  CHECK(evaluated(finished_run({{0, 60}, {0, 40}})).split_p == about(0.0455));
  CHECK(evaluated(finished_run({{0, 110}, {0, 110}, {0, 80}})).split_p == about(0.0498));
  CHECK(evaluated(finished_run({{0, 120}, {0, 80}, {0, 100}, {0, 100}})).split_p == about(0.0460));
  CHECK(evaluated(finished_run({{0, 9}, {0, 0}})).split_p == about(1));
  auto run = finished_run({{0, 670}, {330, 330}});
  run.plan.arms[0].weight = 4;
  CHECK(evaluated(run, 9).skewed);
  CHECK(evaluated(run).verdict == verdict::split_skewed);
  CHECK_FALSE(evaluated(run).arms[1].difference.has_value());
  run.plan.arms[0].weight = 2;
  CHECK(evaluated(run).verdict == verdict::different);
}

TEST_CASE("experiment statistics: 1,000 A/A experiments give 3 to 7 % false verdicts") {
  const int different = count_differences(1000, {1, 1}, 0);
  MESSAGE("false verdicts in 1,000 A/A experiments: ", different);
  CHECK(different >= 30);
  CHECK(different <= 70);
}

TEST_CASE("experiment statistics: a rise from 20 to 32 % is found in nearly all runs") {
  CHECK(count_differences(100, {1, 1}, 0.12) >= 85);
}

}  // namespace bv::experiments
