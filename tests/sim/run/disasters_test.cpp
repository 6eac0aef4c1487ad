// covers: sim/run/fault_driver_disasters.cpp, sim/world/disk/backup_image.cpp, sim/world/outage/idle_skipper.cpp
#include "sim/hunt/shrink.hpp"
#include "tests/sim/run/scripted.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::sim::testing {
namespace {

using namespace std::chrono_literals;

std::string fault_table(const std::string& kind, const std::string& at, const std::string& more = {}) {
  return "[[fault]]\ndo = '" + kind + "'\nat = '" + at + "'\n" + more + "\n";
}

client_script buyer_of(int quantity, const std::string& name, duration start) {
  return {
      .name = name,
      .user = {},
      .start = start,
      .steps = {ask_step{"cart/" + name, "addItem", R"({"sku":"MUG-1","quantity":)" + std::to_string(quantity) + "}"},
                ask_step{"cart/" + name, "checkout", R"({"orderId":")" + name + "\"}"}}};
}

TEST_CASE("restore: work before the backup stays, later work is lost, and new work succeeds") {
  auto base = one_purchase();
  SUBCASE("single node") {}
  SUBCASE("cluster") { base.where.nodes = base.where.replicas = 3; }
  base.time.chaos = 20s;
  base.clients.push_back(buyer_of(4, "lost", 4s));
  base.clients.push_back(buyer_of(1, "later", 13s));
  base.expectations.back().values = {"7"};
  auto what = with_tables(base, fault_table("backup", "3s") + fault_table("restore", "6s") +
                                    fault_table("backup", "11s") + fault_table("restore", "11s", "down = '2s'"));
  const auto in_memory = run_well(what);
  what.where.tier = storage_tier::rocks;
  const storage::scratch_folder folder;
  CHECK(run_well(what, folder.path).digest == in_memory.digest);
}

TEST_CASE("restore: a backup waits for a node that is down, even beyond the chaos phase") {
  const auto outcome =
      run_well(with_tables(one_purchase(), fault_table("crash", "2s", "down = '1m'") + fault_table("backup", "3s") +
                                               fault_table("restore", "4s")));
  CHECK(std::ranges::any_of(outcome.what_happened.lines(),
                            [](const auto& line) { return line.what.starts_with("restore from"); }));
}

TEST_CASE("restore: the run fails if there is no backup") {
  CHECK(violates(run_plan_here(with_tables(one_purchase(), fault_table("restore", "2s"))), "restores", "no backup"));
}

TEST_CASE("outage: neither the end of the chaos phase nor another fault cuts it short") {
  const auto outcome = run_well(with_tables(
      one_purchase(), fault_table("crash", "2s", "down = '2s'") + fault_table("outage", "3s", "lasts = '90d'")));
  const auto& lines = outcome.what_happened.lines();
  const auto start =
      std::ranges::find_if(lines, [&](const auto& line) { return line.at > outcome.began && line.what == "starts"; });
  REQUIRE(start != lines.end());
  CHECK(start->at - outcome.began == 90 * 24h + 3s);
}

TEST_CASE("outage: the other nodes serve and fire timers on time, and a week takes few steps") {
  auto base = one_purchase();
  base.where = {.nodes = 3, .shards = 1, .replicas = 3, .lost_after = 10s};
  base.steps_max = 500'000;
  base.clients.push_back({.name = "vera",
                          .user = {},
                          .start = 72h,
                          .steps = {ask_step{"inventory/MUG-1", "reserve", R"({"reservationId":"r","quantity":1})"}}});
  const auto outcome = run_well(with_tables(base, fault_table("outage", "3s", "node = 'n2'\nlasts = '7d'")));
  duration expired_after{};
  for (const auto& line : outcome.what_happened.lines())
    if (line.what.starts_with("inventory/MUG-1 v")) expired_after = line.at - outcome.began - 72h;
  CHECK(expired_after >= 5min);
  CHECK(expired_after < 5min + 10s);
}

TEST_CASE("outage: a checkout outlasts hours without the processor") {
  auto base = one_purchase();
  auto& steps = base.clients.front().steps;
  steps.erase(steps.begin() + 2, steps.end());  // the order is never paid
  base.time.settle_max = 10min;
  base.expectations = {{"saga/checkout-o1", "status", {"compensated"}}};
  run_well(with_tables(base, fault_table("outage", "0s", "of = 'processor'\nlasts = '3h'")));
}

TEST_CASE("outage: with eager skipping, ten days of retries take few steps") {
  auto base = one_purchase();
  SUBCASE("single node") {}
  SUBCASE("cluster") { base.where = {.nodes = 3, .shards = 1, .replicas = 3}; }
  auto& steps = base.clients.front().steps;
  steps.erase(steps.begin() + 2, steps.end());  // the order is never paid
  base.steps_max = 500'000;
  base.time.settle_max = 10min;
  base.time.skip_idle_eagerly = true;
  base.expectations = {{"saga/checkout-o1", "status", {"compensated"}}};
  run_well(with_tables(base, fault_table("outage", "0s", "of = 'processor'\nlasts = '10d'")));
}

TEST_CASE("outage: shrinking shortens it") {
  const auto what =
      with_tables(one_purchase(), fault_table("outage", "3s", "of = 'processor'\nlasts = '9d'\nhangs = true"));
  const auto outage_of = [](const plan& candidate) { return std::get<outage_fault>(candidate.faults.at(0).what); };
  const auto fails = [&](const plan& candidate) {
    return !candidate.faults.empty() && outage_of(candidate).lasts > 5min;
  };
  const auto smallest = outage_of(shrink(what, fails, {}).what);
  CHECK(smallest.lasts <= 10min);
  CHECK_FALSE(smallest.hangs);
}

}  // namespace
}  // namespace bv::sim::testing
