#include "sim/explore/search.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "sim/explore/planner.hpp"
#include "sim/explore/trial.hpp"
#include "sim/hunt/run_folder.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {
namespace {

search_options small_search(const run_folder& folder, strategy method, std::uint64_t runs) {
  search_options options;
  options.hosted = hosted();
  options.workload = one_item();
  options.method = method;
  options.limits.runs = runs;
  options.out_folder = folder.path();
  return options;
}

}  // namespace

TEST_CASE("search: a second search continues with the saved model, and a third cannot share it") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::rl, 3);
  options.state_folder = folder.path() + "/state";
  options.campaign.at_once = 2;
  const auto first = required(explorer::search(options));
  CHECK(first.runs == 3);
  CHECK(first.invalid_plans == 0);
  CHECK(first.findings.empty());
  CHECK(first.corpus_size > 0);
  CHECK(load_policy(options.state_folder).has_value());

  options.method = strategy::bandit;
  options.limits.runs = 1;
  const auto second = required(explorer::search(options));
  CHECK(second.earlier_runs == 3);
  CHECK(second.states == first.states + second.new_states);

  const auto lock = required(storage::folder_lock::take(options.state_folder));
  const auto third = explorer::search(options);
  REQUIRE_FALSE(third.has_value());
  CHECK(third.error().code == "explorer_state_locked");
}

TEST_CASE("search: a run does not hold the lock of the state folder") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::bandit, 1);
  options.state_folder = folder.path() + "/state";
  options.campaign.prepare = [&] {
    std::error_code ignored;
    for (const auto& descriptor : std::filesystem::directory_iterator("/proc/self/fd"))
      if (std::filesystem::equivalent(descriptor, options.state_folder + "/LOCK", ignored)) std::_Exit(3);
  };
  CHECK(required(explorer::search(options)).findings.empty());
}

TEST_CASE("search: the model is saved although its folder was deleted during the search") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::bandit, 1);
  options.state_folder = folder.path() + "/state";
  options.campaign.prepare = [&] { std::filesystem::remove_all(options.state_folder); };
  CHECK_FALSE(required(explorer::search(options)).problem.has_value());
  CHECK(required(explorer::search(options)).earlier_runs == 1);
}

TEST_CASE("search: the baseline `storms` collects no feedback and keeps no model") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::storms, 1);
  options.workload.reset();
  options.domains.clear();
  options.state_folder = folder.path() + "/state";
  const auto summary = required(explorer::search(options));
  CHECK(summary.runs == 1);
  CHECK(summary.states == 0);
  CHECK(summary.probe_runs.empty());
  CHECK_FALSE(std::filesystem::exists(options.state_folder));
}

TEST_CASE("search: crashes and hangs are findings, and a run that Ctrl-C ended is none") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::random, 3);
  SUBCASE("crash") {
    options.campaign.prepare = [] { std::_Exit(3); };
    const auto summary = required(explorer::search(options));
    REQUIRE(summary.findings.size() == 1);
    CHECK(summary.findings[0].invariant == "crashes");
    CHECK(summary.findings[0].count == 3);
    CHECK(std::filesystem::exists(summary.findings[0].file));
  }
  SUBCASE("hang") {
    options.limits.stop_at_first = true;
    options.campaign.prepare = [] { std::raise(SIGALRM); };
    const auto summary = required(explorer::search(options));
    CHECK(summary.runs == 1);
    REQUIRE(summary.findings.size() == 1);
    CHECK(summary.findings[0].invariant == "ends");
  }
  SUBCASE("Ctrl-C") {
    int polls = 0;
    options.campaign.prepare = [] { std::raise(SIGINT); };
    options.interrupted = [&] { return ++polls > 10; };
    const auto summary = required(explorer::search(options));
    CHECK(summary.interrupted);
    CHECK(summary.findings.empty());
  }
}

TEST_CASE("search: an earlier finding is known while its file fails, and ends only a search that stops at the first") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::random, 1);
  options.campaign.prepare = [] { std::_Exit(3); };
  const auto first = required(explorer::search(options));
  REQUIRE(first.findings.size() == 1);
  CHECK_FALSE(first.findings[0].known);
  REQUIRE(replace_file(folder.path() + "/other.toml", "[").has_value());
  REQUIRE(replace_file(folder.path() + "/damaged.toml", "about = \"Found by bv sim explore: ").has_value());

  const auto second = required(explorer::search(options));
  CHECK(second.runs == 1);
  CHECK(second.warnings.size() == first.warnings.size() + 1);
  REQUIRE(second.findings.size() == 1);
  CHECK(second.findings[0].known);
  CHECK(second.findings[0].file == first.findings[0].file);

  options.limits.stop_at_first = true;
  CHECK(required(explorer::search(options)).runs == 0);
  options.campaign.prepare = nullptr;
  CHECK(required(explorer::search(options)).findings.empty());
}

TEST_CASE("search: a file that cannot be written loses no finding") {
  const run_folder folder("");
  auto options = small_search(folder, strategy::random, 1);
  options.campaign.prepare = [] { std::_Exit(3); };
  options.state_folder = folder.path() + "/state";
  SUBCASE("the model") {
    options.on_progress = [&](const search_summary&) {
      std::filesystem::remove_all(options.state_folder);
      std::filesystem::create_symlink("missing/state", options.state_folder);  // so it cannot be created again
    };
  }
  SUBCASE("the scenario") { options.out_folder += "/missing"; }
  const auto summary = required(explorer::search(options));
  REQUIRE(summary.problem.has_value());
  CHECK(summary.problem->code == "file_unwritable");
  CHECK(summary.findings.size() == 1);
}

TEST_CASE("planner: the bandit derives plans from the corpus, and still draws new ones") {
  auto plans = required(planner::create(strategy::bandit, hosted(), {}, one_item()));
  search_model model;
  model.runs = 100;
  const auto parent = plans.plans()->draw(1);
  model.plans.add(parent, {{state_feature(1), {}}}, 0.1, model.covered);
  runtime::random_source random(1);
  int derived = 0;
  for (int round = 0; round < 50; ++round) {
    const auto next = plans.next_large(model, random);
    REQUIRE(next.arm.has_value());
    if (*next.arm != draw_arm && next.what.where.nodes == parent.where.nodes) ++derived;
  }
  CHECK(derived > 20);
  CHECK(derived < 50);
}

TEST_CASE("trial: the parent rebuilds a policy's plan, also if the run dies") {
  const trial chosen{.what = sim::draw(one_item("[world]\nnodes = 3\nreplicas = 3\nshards = 1\n"), 1), .guided = true};
  const auto work = [&](const std::function<void(std::string_view)>& say) { run_trial(chosen, {}, {}, say); };
  auto end = required(in_child(work, 60));
  const auto whole = read_trial(chosen.what, end);
  CHECK_FALSE(whole.broken.has_value());
  REQUIRE_FALSE(whole.what.faults.empty());

  const trial replay{.what = whole.what};
  const auto rerun = [&](const std::function<void(std::string_view)>& say) { run_trial(replay, {}, {}, say); };
  CHECK((read_trial(replay.what, required(in_child(rerun, 60))).sightings == whole.sightings));

  end.said.resize(end.said.size() - 5);
  end.signal = SIGSEGV;
  const auto died = read_trial(chosen.what, end);
  CHECK((died.what == whole.what));
  REQUIRE(died.broken.has_value());
  CHECK(died.broken->invariant == "crashes");
}

}  // namespace bv::sim::explorer
