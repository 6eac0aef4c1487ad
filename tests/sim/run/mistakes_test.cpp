// covers: sim/run/mistakes/*.cpp, sim/world/mistakes/*.cpp, sim/plan/scenario/check_mistakes.cpp
// covers: sim/run/runner_mistakes.cpp
#include <set>
#include <string>

#include "sim/hunt/shrink.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "tests/sim/run/scripted.hpp"
#include "tests/storage/worlds.hpp"

namespace sim_mistake_tests {

using namespace bv::sim;
using namespace bv::sim::testing;
using namespace std::chrono_literals;
using codes = std::set<std::string>;

plan purchase_with(std::uint16_t replicas, const fault_action& mistake) {
  auto what = one_purchase();
  what.where = {.nodes = std::max<std::uint16_t>(replicas, 1), .shards = 1, .replicas = replicas};
  what.time.chaos = 8s;
  what.faults = {{{.at = 1s}, 0, mistake}};
  return what;
}

/// Also writes the plan as a scenario, and reads it again.
codes reports_of(const plan& what) {
  const auto parsed = with_tables(what, "");
  CHECK(parsed.faults == what.faults);
  const bv::storage::scratch_folder folder;
  return run_well(parsed, folder.path).reports;
}

bool is_rejected(const plan& what, const char* text) {
  const auto problems = check_mistakes(what);
  return problems.size() == 1 && problems.front().message.find(text) != std::string::npos && !bv::sim::run(what, {});
}

TEST_CASE("mistakes: a member reports each with its own code") {
  CHECK(reports_of(purchase_with(3, wrong_config_fault{.down = 2s})) == codes{"cluster_required"});
  CHECK(reports_of(purchase_with(3, wrong_config_fault{wrong_config_fault::kind::other_member})) ==
        codes{"name_changed"});
  CHECK(reports_of(purchase_with(3, missing_files_fault{missing_files_fault::kind::identity})) ==
        codes{"identity_missing"});
  CHECK(reports_of(purchase_with(3, wrong_clock_fault{.ahead_by = -1h, .lasts = 6s, .at_boot = true})) ==
        codes{"clock_skewed"});
  CHECK(reports_of(purchase_with(3, second_copy_fault{.lasts = 6s})) == codes{"data_folder_copied"});
}

TEST_CASE("mistakes: a single node reports deleted files") {
  auto what = purchase_with(0, missing_files_fault{});
  what.where.tier = storage_tier::rocks;
  CHECK(reports_of(what) == codes{"journal_corrupt"});
}

TEST_CASE("mistakes: an old directory catches up without an alarm while both peers run") {
  auto what = purchase_with(3, old_directory_fault{.age = 3s, .down = 10ms});
  what.clients.front().start = 2s;
  CHECK(reports_of(what).empty());
}

TEST_CASE("mistakes: the witness of a loss is quarantined and replaced") {
  auto what = purchase_with(3, old_directory_fault{.age = 4s});
  what.time.chaos = 12s;
  what.clients.front().start = 3s;
  what.faults.push_back({{.at = 1s}, 1, crash_fault{.down = 5s}});
  what.faults.push_back({{.at = 5s}, 2, crash_fault{.down = 6s}});
  what.expectations = {{"inventory/MUG-1", "available", {"10"}}, {"cluster/members", "nodes.2.id", {"1003"}}};
  const auto outcome = run_well(what);
  CHECK(outcome.records_lost > 0);
  CHECK(outcome.reports.contains("replica_diverged"));
}

TEST_CASE("mistakes: one that does not fit the nodes is rejected with a remedy") {
  CHECK(is_rejected(purchase_with(0, wrong_config_fault{}), "set replicas"));
  CHECK(is_rejected(purchase_with(2, old_directory_fault{}), "at least 3"));
  CHECK(is_rejected(purchase_with(0, second_copy_fault{}), "at least 3"));
  CHECK(is_rejected(purchase_with(3, missing_files_fault{}), "rocks"));
  CHECK(is_rejected(purchase_with(0, wrong_clock_fault{.at_boot = true}), "downtime"));
  CHECK(is_rejected(purchase_with(3, wrong_clock_fault{.ahead_by = 5s}), "smaller offsets"));
  auto restored = purchase_with(3, old_directory_fault{});
  restored.faults.push_back({{.at = 2s}, 0, restore_fault{}});
  CHECK(is_rejected(restored, "restore"));
}

TEST_CASE("mistakes: shrinking shortens them and removes the reboot") {
  auto what = purchase_with(3, old_directory_fault{.age = 1min});
  what.faults.push_back({{.at = 2s}, 0, wrong_clock_fault{.at_boot = true}});
  const auto faults = shrink(what, [](const plan& smaller) { return smaller.faults.size() == 2; }, {}).what.faults;
  CHECK(std::get<old_directory_fault>(faults.at(0).what).age <= 2s);
  CHECK(faults.at(1).what == fault_action{wrong_clock_fault{.lasts = 1s}});
}

}  // namespace sim_mistake_tests
