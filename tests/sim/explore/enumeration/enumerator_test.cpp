// covers: sim/explore/enumeration/*.cpp
#include "sim/explore/enumeration/enumerator.hpp"

#include <set>

#include "sim/explore/space/search_space.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {
namespace {

using namespace std::chrono_literals;

const std::string checkout_workload = R"(
name = "checkout"
[processor]
approve_percent = 100
[[shelf]]
sku = "MUG"
[[client]]
name = "ada"
steps = [
  { ask = "cart/ada", command = "addItem", body = '{"sku": "MUG"}' },
  { ask = "cart/ada", command = "checkout", body = '{"orderId": "o-1"}' },
]
)";

search_space checkout_space() {
  return required(
      search_space::create(hosted(), {}, required(read_scenario(checkout_workload, "checkout.toml", hosted()))));
}

fault_points points_of(const plan& base) {
  fault_points found;
  const auto keep = [&](const observations& seen, timestamp began) {
    found = find_fault_points(base, seen, began, base.time.chaos);
  };
  REQUIRE(required(sim::run(base, {.tracing = {}, .folder = {}, .on_judged = keep})).ok());
  return found;
}

/// The first small world without faults that has this many nodes.
plan small_world(const search_space& plans, std::uint16_t nodes) {
  for (std::uint64_t seed = 1;; ++seed)
    if (auto drawn = plans.draw_small(seed); drawn.where.nodes == nodes && drawn.faults.empty()) return drawn;
}

}  // namespace

TEST_CASE("fault points: a run shows its events, its requests and the timeouts that it has set") {
  const auto found = points_of(small_world(checkout_space(), 1));
  const auto confirmed = std::ranges::find(found.points, "order.confirmed", &fault_point::label);
  REQUIRE(confirmed != found.points.end());
  CHECK(confirmed->entity_id == "o-1");
  CHECK(std::ranges::count_if(found.points, &fault_point::is_request) == 2);
  CHECK(std::ranges::is_sorted(found.timeouts, std::greater<>()));
  CHECK(std::ranges::count(found.timeouts, 30min) == 1);  // an unpaid order expires
}

TEST_CASE("enumerator: every event gets an outage beyond every timeout") {
  const auto plans = checkout_space();
  const auto base = small_world(plans, 1);
  const auto found = points_of(base);
  enumerator faults;
  runtime::random_source random(1);
  faults.add(base, found, random);
  std::set<std::pair<std::string, duration>> outages;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    const auto next = faults.next(plans.domains(), seed).value();
    faults.charge(next.recipe, 1);
    if (recipes()[next.recipe].name != "stop_all_nodes") continue;
    const auto& added = next.what.faults.at(0);
    outages.emplace(added.when.on_event->type, std::get<outage_fault>(added.what).lasts);
  }
  for (const auto& point : found.points)
    for (const auto timeout : found.timeouts) {
      const auto beyond = outages.upper_bound({point.event, timeout});
      CAPTURE(point.label);
      CHECK((!point.is_event() ||
             (beyond != outages.end() && beyond->first == point.event && beyond->second <= timeout + 2min)));
    }
}

TEST_CASE("enumerator: the plans of every recipe are valid, and a correct program survives them") {
  const auto plans = checkout_space();
  enumerator faults;
  runtime::random_source random(1);
  CHECK_FALSE(faults.next(plans.domains(), 1).has_value());
  for (const std::uint16_t nodes : std::initializer_list<std::uint16_t>{1, 3, 4}) {
    const auto base = small_world(plans, nodes);
    faults.add(base, points_of(base), random);
  }
  std::set<std::size_t> used;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const auto next = faults.next(plans.domains(), seed).value();
    faults.charge(next.recipe, 1);
    CAPTURE(recipes()[next.recipe].name);
    for (const auto& problem : check_scenario(next.what)) FAIL_CHECK(bv::describe(problem));
    if (used.insert(next.recipe).second) CHECK(required(sim::run(next.what, {})).ok());
  }
  CHECK(used.size() >= 11);
}

}  // namespace bv::sim::explorer
