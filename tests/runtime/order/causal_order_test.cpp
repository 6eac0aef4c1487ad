// covers: runtime/node/time_closer.cpp
// covers: runtime/order/stored_stamps.cpp
// covers: runtime/read_models/stamp_merge.cpp
#include "storage/batch.hpp"
#include "tests/runtime/order/skewed_cluster.hpp"
#include "tests/seeds.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

std::uint64_t order_seeds() { return seed_count(25); }

std::string counted_to(std::int64_t last) {
  std::string sequence;
  for (std::int64_t i = 1; i <= last; ++i) sequence += " " + std::to_string(i);
  return sequence;
}

void inject_order_fault(skewed_cluster& cluster) {
  auto& victim = cluster.any();
  cluster.net.heal();
  switch (cluster.random.below(4)) {
    case 0: cluster.skew(victim); break;
    case 1:
      cluster.crash(victim);
      cluster.skew(victim);
      cluster.start(victim);
      break;
    case 2: cluster.net.set(victim.hello.address, cluster.any().hello.address, {.delay = {50ms, 200ms}}); break;
    default:
      for (const auto& other : cluster.members) {
        cluster.net.set(victim.hello.address, other.hello.address, {.cut = true});
        cluster.net.set(other.hello.address, victim.hello.address, {.cut = true});
      }
  }
}

void check_cut(const runtime::log_cut& cut, storage::journal& journal) {
  REQUIRE(cut.causal);
  for (std::uint16_t shard = 0; shard < 4; ++shard) {
    const auto entries = journal.read(storage::shard_id{shard}, storage::log_index{1}, SIZE_MAX).value();
    CHECK(std::ranges::all_of(entries, [&](const storage::log_entry& entry) {
      const auto batch = storage::batch_reader::open(entry.data).value();
      return batch.is_control() || (batch.written_at() <= cut.time) == (entry.index <= cut.last[shard]);
    }));
  }
}

TEST_CASE("causal order: a read model is identical live, rebuilt and on three nodes with skewed clocks and faults") {
  for (std::uint64_t seed = 1; seed <= order_seeds(); ++seed) {
    CAPTURE(seed);
    std::vector<runtime::log_cut> cuts;
    skewed_cluster cluster(seed);
    cluster.start_all();
    std::vector<std::string> seen_live;
    for (int round = 0; round < 200; ++round) {
      if (round % 40 == 39) inject_order_fault(cluster);
      if (round % 10 == 0)
        cluster.any().node->close_time([&](result<runtime::log_cut> cut) {
          if (cut) cuts.push_back(*std::move(cut));
        });
      cluster.send(cluster.any());
      cluster.pass(std::chrono::milliseconds(cluster.random.below(2) * cluster.random.below(100)));
      seen_live.push_back(sequence_of(*cluster.any().node));
    }
    cluster.net.heal();
    cluster.pass(12s);  // past the deadline of every command

    const auto expected = cluster.query(cluster.members[0]);
    CHECK(std::ranges::count(expected, ' ') > 40);
    CHECK(std::ranges::all_of(seen_live, [&](const std::string& seen) { return expected.starts_with(seen); }));
    for (auto& member : cluster.members) {
      CHECK(cluster.query(member) == expected);
      member.node->rebuild("sequence");
      CHECK(cluster.query(member) == expected);
    }
    CHECK_FALSE(cuts.empty());
    for (const auto& cut : cuts) check_cut(cut, *cluster.members[0].store.log);
    CHECK(cluster.errors.empty());
  }
}

TEST_CASE("causal order: a client's commands keep their order, and it reads its own writes on every node") {
  for (std::uint64_t seed = 1; seed <= order_seeds(); ++seed) {
    CAPTURE(seed);
    // With one replica a commit is faster than a heartbeat, so the order holds only for a client that stays at its node.
    const bool replicated = seed % 2 == 0;
    skewed_cluster cluster(seed, replicated ? 3 : 1);
    cluster.start_all();
    cluster.pass(6s);
    for (int round = 0; round < 5; ++round) {
      for (int i = 0; i < 8; ++i) REQUIRE(cluster.add(replicated ? cluster.any() : cluster.members[0]));
      CHECK(cluster.query(cluster.any()) == counted_to(cluster.sent));
    }
  }
}

TEST_CASE("causal order: while a shard has no leader, only read models with per-entity order continue") {
  skewed_cluster cluster(1, 1);
  cluster.start_all();
  auto& survivor = cluster.members[0];
  cluster.crash(cluster.members[2]);
  std::string acknowledged;
  for (int i = 0; i < 12; ++i) {
    if (cluster.add(survivor)) acknowledged += " " + std::to_string(cluster.sent);
    cluster.pass(200ms);
  }
  REQUIRE_FALSE(acknowledged.empty());
  CHECK(sequence_of(*survivor.node, "unordered") == acknowledged);
  CHECK(sequence_of(*survivor.node).empty());
  cluster.start_all();
  cluster.run_until([&] { return sequence_of(*survivor.node) == acknowledged; });
}

TEST_CASE("causal order: read models continue during a rolling upgrade, and agree after it") {
  skewed_cluster cluster(1);
  auto& earlier = cluster.members[2];
  earlier.hello.feature_level = level_of(runtime::feature::causal_order) - 1;
  cluster.start_all();
  for (int i = 0; i < 40; ++i) REQUIRE(cluster.add(cluster.members[0]));
  const auto unordered = cluster.query(cluster.members[0]);
  CHECK(unordered.size() == counted_to(40).size());
  CHECK(unordered != counted_to(40));
  CHECK_FALSE(cluster.members[0].node->closed_cut().causal);

  cluster.crash(earlier);
  earlier.hello.feature_level = runtime::own_feature_level();
  cluster.start_all();
  cluster.pass(5s);
  for (auto& member : cluster.members) CHECK(cluster.query(member) == counted_to(40));
  CHECK(cluster.errors.empty());
}

TEST_CASE("causal order: an idle read model is rebuilt when the last earlier node leaves") {
  skewed_cluster cluster(1);
  auto& earlier = cluster.members[2];
  earlier.hello.feature_level = level_of(runtime::feature::causal_order) - 1;
  cluster.start_all();
  // A change of leader wakes every read model, so the earlier node must lead no shard when it leaves.
  cluster.crash(earlier);
  cluster.pass(5s);
  cluster.start(earlier);
  cluster.run_until([&] { return !cluster.members[0].node->closed_cut().causal; });
  for (int i = 0; i < 20; ++i) REQUIRE(cluster.add(cluster.members[0]));
  cluster.pass(100ms);
  REQUIRE(sequence_of(*cluster.members[0].node) != counted_to(20));

  cluster.crash(earlier);
  cluster.pass(5s);
  CHECK(sequence_of(*cluster.members[0].node) == counted_to(20));
}

TEST_CASE("causal order: one clock that is a year ahead does not move the stamps there") {
  skewed_cluster cluster(1);
  cluster.start_all();
  cluster.pass(6s);
  cluster.members[1].clock.set({std::chrono::days{365}});
  for (int i = 0; i < 20; ++i) REQUIRE(cluster.add(cluster.members[0]));
  CHECK(cluster.query(cluster.members[2]) == counted_to(20));
  CHECK(cluster.members[2].node->closed_cut().time < cluster.time.now() + 17s);
}

}  // namespace
}  // namespace bv::test
