// covers: sim/explore/space/*.cpp
#include "sim/explore/space/search_space.hpp"

#include <set>

#include "sim/explore/space/operations.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/format.hpp"
#include "tests/sim/run/scripted.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::sim::space_testing {
namespace {

using namespace std::chrono_literals;

search_space space_of(const std::vector<std::string>& domains = {}, const std::string& base_tables = {}) {
  std::optional<scenario> base;
  if (!base_tables.empty()) base = read_scenario("name = 'base'\n" + base_tables, "base.toml", hosted()).value();
  auto created = search_space::create(hosted(), domains, base);
  if (!created) FAIL(describe(created.error()));
  return *std::move(created);
}

void check_valid(const plan& drawn) {
  for (const auto& problem : check_scenario(drawn)) FAIL_CHECK(describe(problem));
  for (const auto& problem : check_by_domains(drawn)) FAIL_CHECK(describe(problem));
  CHECK(drawn.link_streams);
  for (const auto& planned : drawn.faults) CHECK(planned.when.at.value_or(0s) < drawn.time.chaos);
  for (const auto& client : drawn.clients) CHECK(client.start < drawn.time.chaos);
  const auto written = read_scenario(write_scenario(drawn), "written.toml", drawn.hosted);
  if (!written) FAIL(written.error().message);
  CHECK(draw(*written, drawn.seed) == drawn);
}

/// The faults that no change at `moment` may touch.
std::vector<fault> fixed_faults(const plan& source, duration moment) {
  auto faults = source.faults;
  std::erase_if(faults, [&](const fault& planned) {
    return !space::is_operation(planned) && planned.when.at.value_or(moment) >= moment;
  });
  return faults;
}

TEST_CASE("search space: a seed gives one valid plan, which its scenario file repeats") {
  const auto plans = space_of();
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    check_valid(plans.draw(seed));
  }
  CHECK(plans.draw(1) == space_of().draw(1));
  CHECK_FALSE(plans.draw(1) == plans.draw(2));
}

TEST_CASE("search space: plans use every kind of fault, trigger and topology") {
  const auto plans = space_of({"commerce"});
  std::set<std::string_view> seen;
  for (std::uint64_t seed = 1; seed <= 800; ++seed) {
    const auto drawn = plans.draw(seed);
    const auto& where = drawn.where;
    seen.insert(where.has_regions() ? "regions" : where.founders > 0 ? "joins" : where.clustered() ? "cluster" : "one");
    for (const auto& planned : drawn.faults) {
      const auto& when = planned.when;
      seen.insert(format::fault_kinds[planned.what.index()]);
      seen.insert(when.at ? "at" : when.on_event ? "event" : when.on_write ? "write" : "probe");
    }
  }
  // The explorer makes no operator's mistakes, which are the last kinds.
  CHECK(seen.size() == fault_action{wrong_config_fault{}}.index() + 8);
}

TEST_CASE("search space: repeated changes keep a plan valid") {
  const auto plans = space_of();
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    auto current = plans.draw(seed);
    for (std::size_t step = 0; step < 3 * plan_change_names.size(); ++step) {
      const auto change = static_cast<plan_change>(step % plan_change_names.size());
      current = plans.mutate(current, change, static_cast<int>(step) * 100ms, 100 * seed + step);
    }
    CAPTURE(seed);
    check_valid(current);
  }
}

TEST_CASE("search space: a change keeps the operations, and the faults before its moment") {
  const auto plans = space_of();
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto parent = plans.draw(seed);
    for (const auto change : {plan_change::remove_fault, plan_change::shift_fault, plan_change::replace_fault,
                              plan_change::redraw_faults, plan_change::add_burst}) {
      if (parent.faults.empty()) continue;
      CAPTURE(seed);
      CHECK(fixed_faults(plans.mutate(parent, change, 1s, seed), 1s) == fixed_faults(parent, 1s));
    }
  }
}

TEST_CASE("search space: sagas whose attempts can fail after the faults get an hour to end") {
  const auto plans = space_of({"commerce"});
  auto parent = plans.draw(1);
  parent.time.settle_max = 10min;
  parent.bounds.in_flight_per_shard_max = 64;
  parent.network = {};
  parent.responses = {{.service = "locks"}};
  CHECK((plans.mutate(parent, plan_change::reseed, {}, 1).time.settle_max == 10min));
  SUBCASE("a shard admits one request") { parent.bounds.in_flight_per_shard_max = 1; }
  SUBCASE("the network loses messages") { parent.network.loss_percent = 1; }
  SUBCASE("a service fails requests") { parent.responses[0].fail_percent = 10; }
  SUBCASE("a service loses responses") { parent.responses[0].lost_percent = 10; }
  CHECK((plans.mutate(parent, plan_change::reseed, {}, 1).time.settle_max == 1h));
}

TEST_CASE("search space: a moment outside the run is moved into it") {
  const auto plans = space_of();
  const auto parent = plans.draw(1);
  for (const duration moment : {duration{-5s}, duration::max()}) {
    const auto child = plans.mutate(parent, plan_change::add_fault, moment, 1);
    check_valid(child);
    CHECK(child.time.chaos <= parent.time.chaos + 1s);
  }
}

TEST_CASE("search space: a policy gets the same workload and operations") {
  const auto plans = space_of();
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto full = plans.draw(seed), reduced = plans.draw_for_policy(seed);
    CHECK(reduced.clients == full.clients);
    CHECK(fixed_faults(reduced, 0s) == fixed_faults(full, 0s));
    CHECK(reduced.faults.size() < std::max<std::size_t>(full.faults.size(), 1));
  }
}

TEST_CASE("search space: the built-in domains keep their invariants") {
  const auto plans = space_of();
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    const storage::scratch_folder folder;
    testing::run_well(plans.draw(seed), folder.path);
  }
}

TEST_CASE("search space: a domain without a declared workload is explored only by name, with crowds") {
  const auto defaults = space_of().domain_names();
  CHECK(std::ranges::count(defaults, "commerce") == 1);
  CHECK(std::ranges::count(defaults, "bv_support") == 0);
  const auto drawn = space_of({"bv_support"}).draw(1);
  check_valid(drawn);
  CHECK(drawn.clients.at(0).name.starts_with("bv_"));
}

TEST_CASE("search space: a base scenario supplies clients and services, but no faults or expectations") {
  const auto plans = space_of({}, R"(
[[service]]
name = "locks"
status = 200

[[client]]
name = "ada"
steps = [{ await = "cart/ada", path = "lines", in = ["[]"], required = true }]

[[expect]]
entity = "cart/ada"
path = "lines"
in = ["[]"]
)");
  const auto drawn = plans.draw(1);
  check_valid(drawn);
  CHECK(drawn.responses.at(0).service == "locks");
  CHECK(drawn.expectations.empty());
  CHECK_FALSE(std::get<await_step>(drawn.clients.at(0).steps.at(0)).required);
}

TEST_CASE("search space: an unknown domain, or one without commands, is an error") {
  const auto misspelled = search_space::create(hosted(), {"comerce"});
  REQUIRE_FALSE(misspelled.has_value());
  CHECK(misspelled.error().code == "domain_unknown");
  CHECK(misspelled.error().message.find("commerce") != std::string::npos);
  CHECK(search_space::create(hosted(), {"bv_analytics"}).error().code == "nothing_to_explore");
  CHECK(search_space::create(nullptr).error().code == "nothing_to_explore");
}

}  // namespace
}  // namespace bv::sim::space_testing
