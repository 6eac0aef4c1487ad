#include "runtime/order/stamp_bound.hpp"

#include "runtime/order/stored_stamps.hpp"
#include "tests/runtime/order/skewed_cluster.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

struct bound_on_disk {
  static constexpr timestamp start = skewed_cluster::beginning;

  void finish_write() {
    REQUIRE(writes.size() == 1);
    const auto [work, done] = std::exchange(writes, {}).front();
    work();
    done();
  }

  storage::memory_disk disk{1};
  storage::store store = storage::open_memory_store(disk, {}).value();
  std::vector<std::pair<std::function<void()>, std::function<void()>>> writes;
  int raised = 0;
  runtime::stamp_bound bound{*store.log, [this](auto work, auto done) { writes.emplace_back(work, done); },
                             [this] { ++raised; }};
};

TEST_CASE_FIXTURE(bound_on_disk, "stamp bound: a time is covered only after a bound past it is durable") {
  bound.renew(start);
  bound.renew(start + 1ms);
  CHECK_FALSE(bound.covers(start));
  finish_write();
  CHECK(raised == 1);
  CHECK(bound.covers(start + 1s));
  CHECK_FALSE(bound.covers(start + 1s + 1ns));
  disk.crash();
  CHECK(runtime::read_stamp_bound(*storage::open_memory_store(disk, {}).value().log) == start + 1s);
}

TEST_CASE_FIXTURE(bound_on_disk, "stamp bound: it is renewed halfway, while it still covers the clock") {
  bound.renew(start);
  finish_write();
  bound.renew(start + 500ms);
  CHECK(writes.empty());
  bound.renew(start + 501ms);
  CHECK(bound.covers(start + 501ms));
  finish_write();
  CHECK(bound.covers(start + 1501ms));
}

TEST_CASE_FIXTURE(bound_on_disk, "stamp bound: a failed write covers nothing, and is repeated") {
  bound.renew(start);
  disk.crash();
  finish_write();
  CHECK(raised == 0);
  CHECK_FALSE(bound.covers(start));
  bound.renew(start);
  CHECK(writes.size() == 1);
}

TEST_CASE_FIXTURE(bound_on_disk, "stamp bound: a start waits for it, but at most a second") {
  CHECK(runtime::time_until_stamp_bound(*store.log, start) == 0s);
  bound.renew(start);
  finish_write();
  CHECK(runtime::time_until_stamp_bound(*store.log, start + 700ms) == 300ms);
  CHECK(runtime::time_until_stamp_bound(*store.log, start + 2s) == 0s);
  CHECK(runtime::time_until_stamp_bound(*store.log, start - 1h) == 1s);
}

TEST_CASE("stamp bound: a voter that restarts with its clock set back starts past every closed time") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    skewed_cluster cluster(seed, 1);
    cluster.start_all();
    cluster.pass(5s);
    REQUIRE(cluster.add(cluster.members[0]));
    cluster.query(cluster.members[0]);
    const auto closed = cluster.members[0].node->closed_cut().time;
    for (auto& member : cluster.members) cluster.crash(member);
    for (auto& member : cluster.members) {
      auto store = storage::open_memory_store(member.disk, {.catches_up = false}).value();
      CHECK(runtime::read_stamp_bound(*store.log) >= closed);
      runtime::stamp_tracker stamps(4, true);
      runtime::load_stamps(stamps, store);
      CHECK(stamps.seal({}, closed - 1h) > runtime::read_stamp_bound(*store.log));
    }
  }
}

TEST_CASE("stamp bound: it does not advance on an idle cluster, or when every node votes on every shard") {
  for (const std::uint16_t replicas : {std::uint16_t{1}, std::uint16_t{3}}) {
    CAPTURE(replicas);
    skewed_cluster cluster(1, replicas);
    auto& member = cluster.members[0];
    cluster.start_all();
    cluster.pass(10s);
    const auto before = runtime::read_stamp_bound(*member.store.log);
    cluster.pass(10s);
    cluster.query(member);
    CHECK(runtime::read_stamp_bound(*member.store.log) == before);
    REQUIRE(cluster.add(member));
    cluster.query(member);
    CHECK((runtime::read_stamp_bound(*member.store.log) > before) == (replicas == 1));
  }
}

}  // namespace
}  // namespace bv::test
