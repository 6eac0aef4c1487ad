// covers: sim/region/*.cpp, sim/run/runner_regions.cpp, sim/plan/scenario/regions.cpp
#include "sim/plan/scenario/regions.hpp"
#include "tests/sim/run/scripted.hpp"

namespace bv::sim::testing {
namespace {

using namespace std::chrono_literals;

plan purchase_in_regions(std::uint16_t nodes_each) {
  auto made = one_purchase();
  made.where.nodes = static_cast<std::uint16_t>(2 * nodes_each);
  made.where.replicas = made.where.regions.west_nodes = nodes_each;
  made.where.shards = 2;
  made.time.chaos = 10s;
  return made;
}

client_script cart_filler(const std::string& name, duration start, std::uint16_t node) {
  return {.name = name,
          .user = {},
          .start = start,
          .node = node,
          .steps = {ask_step{"cart/" + name, "addItem", R"({"sku":"MUG-1"})"}}};
}

TEST_CASE("regions: a promotion loses only what the old primary accepted while they were separated") {
  std::uint16_t nodes_each = 1;
  SUBCASE("single nodes") {}
  SUBCASE("clusters") { nodes_each = 3; }
  auto base = purchase_in_regions(nodes_each);
  base.clients.front().node = nodes_each;
  base.clients.push_back(cart_filler("lost", 4500ms, 0));
  base.clients.push_back(cart_filler("later", 9s, 0));
  base.expectations.push_back({"cart/later", "lines.0.sku", {"MUG-1"}});
  base.expectations.push_back({"cart/lost", "lines.0.sku", {"MUG-1"}});
  base.faults = {
      {{.at = 4s}, 0, link_fault{.a = "east", .b = "west", .conditions = {.cut = true}, .lasts = 3s}},
      {{.at = 5s}, nodes_each, region_fault{.force = true}},
      {{.at = 6s}, 0, region_fault{.command = region_fault::operation::rejoin}},
  };
  const auto outcome = run_plan_here(with_tables(base, ""));
  for (const auto& found : outcome.violations) CHECK_MESSAGE(found.what.starts_with("cart/lost"), found.what);
  CHECK(violates(outcome, "expected", "cart/lost"));
}

// In some seeds, the link is cut after west has the whole log, and before east hears that west is the primary.
constexpr std::string_view switch_unheard = R"(
name = "switch_unheard"
[world]
nodes = 2
replicas = 1
shards = 2
[regions]
west_nodes = 1
[phases]
chaos = "10s"
[[shelf]]
sku = "MUG-1"
[[client]]
name = "late"
node = "n1"
start = "8s"
steps = [{ ask = "cart/c", command = "addItem", body = '{"sku": "MUG-1"}', optional = true }]
[[fault]]
do = "region"
at = "2s"
command = "switch"
[[fault]]
do = "link"
on_probe = "role_restart"
after = { min = "150ms", max = "450ms" }
between = ["west", "east"]
one_way = true
cut = true
lasts = "7s"
[[fault]]
do = "region"
at = "4s"
force = true
[[fault]]
do = "region"
at = "5s"
node = "n2"
command = "rejoin"
)";

TEST_CASE("regions: the operator does not cancel a switch by force once the other region is the primary") {
  const auto written = read_scenario(switch_unheard, "test.toml", one_purchase().hosted);
  REQUIRE(written);
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    CHECK(run_plan_here(draw(*written, seed)).violations.empty());
  }
}

TEST_CASE("regions: a plan must have nodes and replicas for them") {
  auto wrong = purchase_in_regions(1);
  REQUIRE(check_regions(wrong).empty());
  SUBCASE("east is empty") { wrong.where.nodes = 1; }
  SUBCASE("no replicas") { wrong.where.replicas = 0; }
  SUBCASE("a restore") { wrong.faults = {{{.at = 1s}, 0, restore_fault{}}}; }
  SUBCASE("a promotion without regions") {
    wrong.where.regions = {};
    wrong.faults = {{{.at = 1s}, 0, region_fault{}}};
  }
  CHECK(check_regions(wrong).size() == 1);
}

}  // namespace
}  // namespace bv::sim::testing
