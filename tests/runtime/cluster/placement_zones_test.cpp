// Properties of the placement of a partial cluster, on seeded random clusters.
// covers: runtime/cluster/members_evolve.cpp
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>

#include "include/bitvelocity/testing.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/cluster/members.hpp"
#include "runtime/cluster/placement.hpp"
#include "runtime/random.hpp"

namespace bv::runtime::members::zone_tests {

std::string name_for(std::uint64_t id) { return "n" + std::to_string(id); }

identity current_node(std::uint64_t id) { return {id, name_for(id), "", own_feature_level()}; }

/// Shards settle in random order.
struct zoned_cluster {
  random_source lots;
  state now;
  std::size_t copies = 0;  ///< votes given to a node since the last command

  zoned_cluster(std::uint64_t seed, std::uint16_t shards, std::uint16_t replicas, const std::vector<std::string>& zones)
      : lots(seed) {
    found cmd{.cluster = 7, .shards = shards, .replicas = replicas, .founders = {}, .partial = true, .zones = zones};
    while (cmd.founders.size() < zones.size()) cmd.founders.push_back(current_node(cmd.founders.size() + 1));
    REQUIRE(run(cmd));
  }

  bool begin(const command& cmd) {
    const auto entity = key();
    const test::known_facts nothing;
    const auto events = decide(now, cmd, {test::start, entity, 0, {}, {}, 0, nothing});
    for (const auto& happened : events.value_or(std::vector<event>{})) {
      if (const auto* const step = std::get_if<placed>(&happened))
        for (const auto id : step->voters) copies += std::ranges::count(now.shards[step->shard].voters, id) == 0;
      evolve(now, happened);
    }
    return events.has_value();
  }

  bool run(const command& cmd) {
    copies = 0;
    if (!begin(cmd)) return false;
    for (std::size_t steps = 0; unsettled(now) > 0; ++steps) {
      if (steps > 30 * now.shards.size()) FAIL("the steps do not end");
      auto shard = static_cast<std::uint16_t>(lots.below(now.shards.size()));
      while (now.shards[shard].settled) shard = static_cast<std::uint16_t>((shard + 1U) % now.shards.size());
      begin(settle{shard, now.shards[shard].revision});
    }
    return true;
  }

  [[nodiscard]] std::set<std::size_t> shards_of(std::uint64_t id) const {
    std::set<std::size_t> held;
    for (std::size_t i = 0; i < now.shards.size(); ++i)
      if (std::ranges::count(now.shards[i].voters, id) > 0) held.insert(i);
    return held;
  }

  /// The largest difference between two active nodes, of one zone or of all.
  [[nodiscard]] std::size_t gap(bool of_leads, const std::optional<std::string>& zone = {}) const {
    std::set<std::size_t> shares;
    for (const auto& member : now.nodes) {
      const auto leads = std::ranges::count(now.shards, member.id, [](const place& shard) { return shard.voters[0]; });
      if (member.standing == standing::active && member.zone == zone.value_or(member.zone))
        shares.insert(of_leads ? static_cast<std::size_t>(leads) : shards_of(member.id).size());
    }
    return shares.empty() ? 0 : *shares.rbegin() - *shares.begin();
  }

  /// No voter could move to an active node in a zone with at least two voters fewer.
  [[nodiscard]] bool is_spread() const {
    for (const auto& shard : now.shards) {
      if (!shard.substitutes.empty()) continue;
      std::map<std::string, std::size_t> counts;
      std::size_t most = 0;
      for (const auto id : shard.voters) most = std::max(most, ++counts[find(now, id)->zone]);
      for (const auto& member : now.nodes)
        if (member.standing == standing::active && std::ranges::count(shard.voters, member.id) == 0 &&
            counts[member.zone] + 1 < most)
          return false;
    }
    return true;
  }
};

TEST_CASE("zones: a cluster is founded evenly, and the loss of one of three zones leaves every shard a quorum") {
  for (std::size_t per_zone = 1; per_zone <= 4; ++per_zone)
    for (const std::uint16_t replicas : std::array<std::uint16_t, 2>{3, 5})
      for (const std::uint16_t shards : std::array<std::uint16_t, 3>{7, 16, 64}) {
        std::vector<std::string> zones;
        for (const char* zone : {"x", "y", "z"}) zones.insert(zones.end(), per_zone, zone);
        if (zones.size() < replicas) continue;
        const zoned_cluster cluster(1, shards, replicas, zones);
        CHECK(cluster.now.partial);
        CHECK(cluster.gap(false) <= 1);
        CHECK(cluster.gap(true) <= 1);
        for (const auto& [zone, loss] : zone_losses(cluster.now)) CHECK(loss.without_quorum == 0);
      }
}

TEST_CASE("zones: a partial cluster without zones is founded evenly") {
  const zoned_cluster cluster(1, 8, 3, std::vector<std::string>(5));
  CHECK(cluster.gap(false) <= 1);
  CHECK(cluster.gap(true) <= 1);
}

TEST_CASE("zones: a restored cluster keeps the first voters of the shards that are spread already") {
  const std::vector<std::string> zones{"west", "west", "east", "north", "east", "north"};
  zoned_cluster cluster(1, 12, 3, zones);
  found cmd{
      .cluster = 8, .shards = 12, .replicas = 3, .founders = {}, .history = true, .partial = true, .zones = zones};
  const std::vector<std::uint64_t> ids{1, 2, 3, 4, 5, 6};
  for (const auto id : ids) cmd.founders.push_back(current_node(id));
  REQUIRE(cluster.run(cmd));
  CHECK(cluster.is_spread());
  CHECK(cluster.gap(false) <= 1);
  std::size_t moves = 0;
  for (std::uint16_t shard = 0; shard < cmd.shards; ++shard)
    for (const auto id : bootstrap_voters(shard, cmd.replicas, ids)) moves += !cluster.shards_of(id).contains(shard);
  CHECK(moves <= 10);  // eight shards begin with two voters in one zone
}

TEST_CASE("zones: a new member has its zone before it gets a shard") {
  zoned_cluster cluster(1, 8, 3, {"x", "y", "z"});
  REQUIRE(cluster.run(join{current_node(4), "x"}));
  CHECK(find(cluster.now, 4)->zone == "x");
  CHECK(cluster.copies == 4);
  REQUIRE(cluster.run(replace{"n2", current_node(5), "y"}));
  CHECK(find(cluster.now, 5)->zone == "y");
  CHECK(cluster.copies == 8);
}

TEST_CASE("zones: two zones cannot both be survived") {
  const zoned_cluster cluster(1, 8, 3, {"x", "x", "y", "y"});
  const auto losses = zone_losses(cluster.now);
  CHECK(losses.at("x").without_quorum + losses.at("y").without_quorum == 8);
  CHECK(losses.at("x").without_voter == 0);
}

TEST_CASE("zones: whatever operators do, the steps end with spread shards and balanced zones") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    random_source lots(seed);
    const auto zone_count = 1 + lots.below(5);
    const auto any_zone = [&] { return "z" + std::to_string(lots.below(zone_count)); };
    std::vector<std::string> zones(5);
    std::ranges::generate(zones, any_zone);
    zoned_cluster cluster(seed, static_cast<std::uint16_t>(4 + lots.below(28)), seed % 4 == 0 ? 5 : 3, zones);
    for (std::uint64_t id = 10; id < 25; ++id) {
      const auto chosen = cluster.now.nodes[lots.below(cluster.now.nodes.size())];
      const std::vector<command> commands{join{current_node(id), any_zone()},
                                          join{current_node(id), any_zone()},
                                          replace{chosen.name, current_node(id), any_zone()},
                                          drain{chosen.name},
                                          resume{chosen.name},
                                          remove{chosen.name, false},
                                          lose{chosen.id},
                                          regain{chosen.id, chosen.feature_level, "", any_zone()}};
      const auto& cmd = commands[lots.below(commands.size())];
      if (lots.below(3) == 0)
        cluster.begin(cmd);  // the next command interrupts it
      else if (cluster.run(cmd))
        CHECK(cluster.is_spread());
    }
    REQUIRE(cluster.run(rebalance{}));
    CHECK_FALSE(cluster.now.balancing);
    for (const auto& member : cluster.now.nodes) CHECK(cluster.gap(false, member.zone) <= 1);
  }
}

TEST_CASE("placement: a join copies only what the new node keeps, and a removal leaves the others even") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    zoned_cluster cluster(seed, static_cast<std::uint16_t>(8 + 3 * seed), 3, {"", "", ""});
    for (std::uint64_t id = 4; id <= 9; ++id) {
      REQUIRE(cluster.run(join{current_node(id), ""}));
      CHECK(cluster.copies == cluster.shards_of(id).size());
      CHECK(cluster.gap(false) <= 1);
      CHECK(cluster.gap(true) <= 1);
    }
    for (std::uint64_t id = 1; id <= 6; ++id) {
      const auto held = cluster.shards_of(id).size();
      REQUIRE(cluster.run(remove{name_for(id), false}));
      CHECK(cluster.copies <= held + 1 + held / 4);  // the emptiest nodes may already have the last of its shards
      CHECK(cluster.gap(false) <= 1);
      CHECK(cluster.gap(true) <= 1);
    }
  }
}

TEST_CASE("placement: a rebalance by size relieves the fullest node, and keeps counts and zones even") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    const bool has_zones = seed % 2 == 0;
    const auto zones = has_zones ? std::vector<std::string>{"x", "x", "y", "y", "z", "z"} : std::vector<std::string>(5);
    zoned_cluster cluster(seed, 32, 3, zones);
    REQUIRE(cluster.run(rebalance{}));
    rebalance cmd{std::vector<std::uint64_t>(32)};
    for (int partition = 0; partition < 64; ++partition) cmd.shard_bytes[cluster.lots.below(32)] += 1000;
    const auto fullest = [&] {
      std::uint64_t largest = 0;
      for (const auto& member : cluster.now.nodes) {
        std::uint64_t stored = 0;
        for (const auto shard : cluster.shards_of(member.id)) stored += cmd.shard_bytes[shard];
        largest = std::max(largest, stored);
      }
      return largest;
    };
    const auto before = fullest();
    REQUIRE(cluster.run(cmd));
    CHECK(fullest() <= before);
    CHECK(fullest() <= std::size_t{64'000} * 3 / zones.size() + 1000);
    CHECK(cluster.is_spread());
    CHECK(cluster.gap(false) <= 1);
    CHECK(cluster.gap(true) <= 1);
    for (const auto& repeated : {cmd, rebalance{}}) {
      REQUIRE(cluster.run(repeated));
      CHECK(cluster.copies == 0);
    }
  }
}

TEST_CASE("placement: a lost node gets the same shards back") {
  zoned_cluster cluster(1, 16, 3, {"", "", "", "", ""});
  const auto before = cluster.now.shards;
  SUBCASE("after they have moved") { REQUIRE(cluster.run(lose{2})); }
  SUBCASE("while they move") { REQUIRE(cluster.begin(lose{2})); }
  REQUIRE(cluster.run(regain{2, own_feature_level(), "", ""}));
  for (std::size_t i = 0; i < before.size(); ++i) {
    CHECK(std::ranges::is_permutation(cluster.now.shards[i].voters, before[i].voters));
    CHECK(cluster.now.shards[i].substitutes.empty());
  }
}

TEST_CASE("zones: a zone that returns node by node gets no other shards, unless an operator rebalances") {
  zoned_cluster cluster(1, 16, 3, {"x", "x", "y", "y", "z", "z"});
  const auto of_first = cluster.shards_of(5), of_second = cluster.shards_of(6);
  REQUIRE(cluster.begin(lose{5}));
  REQUIRE(cluster.run(lose{6}));
  REQUIRE(cluster.run(regain{6, own_feature_level(), "", "z"}));
  CHECK(cluster.shards_of(6) == of_second);
  SUBCASE("the other node returns") {
    REQUIRE(cluster.run(regain{5, own_feature_level(), "", "z"}));
    CHECK(cluster.shards_of(5) == of_first);
    CHECK(cluster.shards_of(6) == of_second);
  }
  SUBCASE("it does not") {
    REQUIRE(cluster.run(rebalance{}));
    CHECK(cluster.shards_of(6).size() == 16);
  }
}

TEST_CASE("placement: the only copy of a shard is not given up") {
  zoned_cluster cluster(1, 4, 1, {"", "", ""});
  REQUIRE(cluster.run(lose{2}));
  CHECK(find(cluster.now, 2)->standing == standing::active);
}

TEST_CASE("zones: none is recorded, and no copy dropped, while a member is of an earlier version") {
  zoned_cluster cluster(1, 4, 3, {"x", "y", "z"});
  found cmd{.cluster = 8,
            .shards = 4,
            .replicas = 1,
            .founders = {current_node(1), {2, "old", "", 1}},
            .partial = true,
            .zones = {"x", ""}};
  REQUIRE(cluster.run(cmd));
  REQUIRE(cluster.run(join{current_node(3), "y"}));
  REQUIRE(cluster.run(regain{1, own_feature_level(), "", "x"}));
  CHECK_FALSE(cluster.now.partial);
  CHECK(zone_losses(cluster.now).empty());
  CHECK_FALSE(cluster.run(set_copies{true}));
}

}  // namespace bv::runtime::members::zone_tests
