#include "runtime/region/link/process_gate.hpp"

#include <doctest/doctest.h>

#include "runtime/random.hpp"
#include "runtime/region/link/peers.hpp"
#include "tests/seeds.hpp"

namespace bv::runtime::region::process_gate_test {

using namespace std::chrono_literals;

/// A follower's gate, and processes that all call themselves a.east.
struct gated_follower {
  std::string attempt(std::uint64_t instance, const std::string& dialed = {}, const std::string& announced = "east:1") {
    const auto admitted = gate.admit({.name = "a.east", .address = announced}, {instance, dialed}, heard_at, now);
    return admitted ? "admitted" : admitted.error().code;
  }

  std::vector<std::string> listed{"east:1", "east:2"};
  process_gate gate{true, {}, listed};
  duration now{};
  std::optional<duration> heard_at;
};

TEST_CASE_FIXTURE(gated_follower, "process gate: a copy is reported once the node is known to be alive beside it") {
  REQUIRE(attempt(1, "east:1") == "admitted");
  std::string dialed;
  SUBCASE("it dials in") {}
  SUBCASE("it answers at another listed address") { dialed = "east:2"; }
  heard_at = now;
  CHECK(attempt(2, dialed, "east:2") == "link_exists");
  now += 2s;
  CHECK(attempt(2, dialed, "east:2") == "link_exists");
  CHECK(gate.rejected(now).empty());
  heard_at = now;
  CHECK(attempt(2, dialed, "east:2") == "region_second_copy");
  CHECK(gate.rejected(now).at(0).name == "a.east");
  CHECK(gate.rejected(now + process_gate::rival_lifetime).empty());
}

TEST_CASE_FIXTURE(gated_follower, "process gate: a node that has moved is admitted once its old address had a chance") {
  REQUIRE(attempt(1, "east:1") == "admitted");
  CHECK(attempt(2, {}, "east:3") == "link_exists");
  SUBCASE("by a follower") { now += process_gate::dial_wait_max; }
  SUBCASE("by a primary at once") { gate = process_gate(false, gate.encode_addresses(), listed); }
  CHECK(attempt(2, {}, "east:3") == "admitted");
  CHECK(gate.rejected(now).empty());
}

TEST_CASE_FIXTURE(gated_follower, "process gate: of processes that cannot be dialed, the first keeps its link") {
  REQUIRE(attempt(1) == "admitted");
  heard_at = now;
  CHECK(attempt(2) == "link_exists");
  now += 2s;
  CHECK(attempt(3, {}, "east:3") == "link_exists");
  CHECK(attempt(2) == "admitted");
  heard_at = now;
  CHECK(attempt(4, "east:1") == "admitted");
}

TEST_CASE("process gate: whatever restarts, the listed process is admitted and no known copy is") {
  for (std::uint64_t seed = 0; seed < test::seed_count(200); ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    gated_follower node;
    std::uint64_t original = 100;
    REQUIRE(node.attempt(original, "east:1") == "admitted");
    for (const auto* const expected : {"link_exists", "region_second_copy"}) {
      node.heard_at = node.now += 2s;
      REQUIRE(node.attempt(1) == expected);
      REQUIRE(node.attempt(2, {}, "east:3") == expected);
    }
    for (int step = 0; step < 60; ++step) {
      node.now += std::chrono::milliseconds(random.below(2000));
      switch (random.below(6)) {
        case 0: ++original; break;
        case 1: node.gate = process_gate(true, node.gate.encode_addresses(), node.listed); [[fallthrough]];
        case 2: node.heard_at.reset(); break;
        case 3:
          REQUIRE(node.attempt(original, "east:1") == "admitted");
          REQUIRE(node.attempt(original) == "admitted");
          node.heard_at = node.now;
          break;
        case 4: REQUIRE(node.attempt(1) == "region_second_copy"); break;
        default: REQUIRE(node.attempt(2 + random.below(40), {}, "east:3") == "region_second_copy");
      }
    }
  }
}

TEST_CASE("region peers: of two clusters of the primary, a follower keeps the listed one with its history") {
  const auto primary = [](const char* name, std::uint64_t cluster) {
    return peer{.name = name, .standing = {.region = "east", .ready = true, .cluster = cluster}, .listed = true};
  };
  peers::snapshot seen{.accepted = {primary("a.east", 2), primary("b.east", 1), primary("c.east", 1)}};
  seen.accepted[2].listed = false;
  SUBCASE("a restored copy") { seen.accepted[0].standing.history = 7; }
  SUBCASE("an unlisted copy") { seen.accepted[0].listed = false; }
  reject_second_cluster({.region = "west", .role = role::follower}, seen);
  CHECK(seen.accepted.size() == 2);
  CHECK(seen.rejected.at(0).name == "a.east");
}

}  // namespace bv::runtime::region::process_gate_test
