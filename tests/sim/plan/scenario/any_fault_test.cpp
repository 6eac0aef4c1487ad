#include "sim/plan/scenario/any_fault.hpp"

#include <doctest/doctest.h>

#include <array>

#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "tests/sim/shop.hpp"

namespace sim_plan_tests {

using namespace bv::sim;
using namespace std::chrono_literals;

namespace {

std::vector<fault> faults_of(const std::string& text, std::uint64_t seed) {
  const auto read = read_scenario("name = \"x\"\n" + text, "x.toml", hosted());
  if (!read) FAIL(read.error().message);
  const auto drawn = draw(*read, seed);
  for (const auto& wrong : check_scenario(drawn)) FAIL(bv::describe(wrong));
  return drawn.faults;
}

template <class Kind>
constexpr std::size_t place_of = fault_action(Kind{}).index();

}  // namespace

TEST_CASE("any fault: one word gives all kinds, again and again, but rot, commands, backups, restores and outages") {
  for (const std::string world : {"", "[world]\nnodes = 3\nreplicas = 3\n"}) {
    std::array<std::size_t, std::variant_size_v<fault_action>> seen{};
    std::size_t fewest = 1000;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      const auto all = faults_of(world + "[[fault]]\ndo = \"any\"\n", seed);
      fewest = std::min(fewest, all.size());
      for (const auto& each : all) ++seen[each.what.index()];
    }
    CHECK(fewest >= 3);
    for (std::size_t kind = 0; kind < seen.size(); ++kind) {
      CAPTURE(kind);
      CHECK((seen[kind] == 0) ==
            (kind == place_of<bit_rot_fault> || kind == place_of<command_fault> || kind >= place_of<backup_fault>));
    }
    CHECK(seen[place_of<pause_fault>] > 50);
    CHECK(seen[place_of<clock_fault>] > 50);
  }
}

TEST_CASE("any fault: it strikes where and when it is told to") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto all = faults_of(
        "[world]\nnodes = 3\n[[fault]]\ndo = \"any\"\nnode = \"n2\"\nat = { min = \"4s\", max = \"5s\" }\n", seed);
    REQUIRE(all.size() == 1);
    CHECK(all.front().node == 1);
    CHECK(*all.front().when.at >= 4s);
    CHECK(*all.front().when.at <= 5s);
  }
  CHECK(faults_of("[[fault]]\ndo = \"any\"\non = \"order.placed\"\n", 1).front().when.on_event.has_value());
}

TEST_CASE("any fault: of a cluster the leader is struck more often than others") {
  std::size_t leader = 0, all = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed)
    for (const auto& each : faults_of("[world]\nnodes = 5\nreplicas = 5\n[[fault]]\ndo = \"any\"\n", seed)) {
      ++all;
      leader += each.node == the_leader;
    }
  CHECK(leader * 5 > all);
}

}  // namespace sim_plan_tests
