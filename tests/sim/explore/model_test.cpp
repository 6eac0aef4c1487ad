#include "sim/explore/model.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "sim/hunt/run_folder.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {

TEST_CASE("model: what is saved is loaded again, for the same subject only") {
  const run_folder folder("");
  const auto what = sim::draw(one_item(), 5);
  const std::vector<sighting> sightings{{state_feature(~0ULL), duration{123}}};
  search_model saved;
  saved.runs = 9;
  saved.covered.add_run(sightings);
  saved.plans.add(what, sightings, 0.25, saved.covered);
  saved.changes.learn(2, 3, 0.5);
  saved.rater.learn({"regions"}, 4, 0.5);
  saved.faults.learn({{"1 election", 4}});
  saved.cluster_faults.learn({{"leader", 4}});
  REQUIRE(save_model(folder.path(), "shop", saved).has_value());

  auto loaded = required(load_model(folder.path(), "shop"));
  CHECK(loaded.runs == 9);
  CHECK(loaded.covered.runs_of(sightings[0].feature) == 1);
  CHECK(loaded.changes.arms[2].novelty == doctest::Approx(3));
  CHECK(loaded.rater.log_rate({"regions"}) == doctest::Approx(saved.rater.log_rate({"regions"})));
  CHECK((loaded.faults.rows() == saved.faults.rows()));
  CHECK((required(load_policy(folder.path())).rows() == saved.cluster_faults.rows()));
  runtime::random_source random(1);
  const auto branch = loaded.plans.pick(loaded.covered, hosted(), random);
  REQUIRE(branch.has_value());
  CHECK((*branch->parent == what));
  CHECK(branch->moment.count() == 123);

  CHECK(required(load_model(folder.path(), "bank")).runs == 0);
}

TEST_CASE("model: a damaged file or another version is an error, and an unknown action is ignored") {
  const run_folder folder("");
  const auto code_of = [&](const std::string& content) {
    REQUIRE(replace_file(folder.path() + "/policy.json", content).has_value());
    const auto loaded = load_policy(folder.path());
    return loaded ? std::string() : loaded.error().code;
  };
  for (const char* content : {"", "[]", R"({"version": 1, "pol)", R"({"version": 2, "policy": {}})",
                              R"({"version": 1, "policy": {"leader": {"wait": [0.5]}}})"})
    CHECK(code_of(content) == "explorer_state_invalid");
  CHECK(code_of(R"({"version": 1, "policy": {}})") == "policy_not_found");
  CHECK(code_of(R"({"version": 1, "policy": {"leader": {"flood": [0.5, 1]}}})").empty());
}

TEST_CASE("model: reading a policy creates nothing, and a failed write is an error") {
  const run_folder folder("");
  const auto missing = folder.path() + "/missing";
  CHECK(load_policy(missing).error().code == "policy_not_found");
  CHECK(save_policy(missing, policy()).error().code == "file_unwritable");
  CHECK(std::filesystem::is_empty(folder.path()));
}

}  // namespace bv::sim::explorer
