#include "storage/backup/restore.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {

TEST_CASE("restore: there is no way back to a moment before the states that stand for what was dropped") {
  backed_up n;
  for (int i = 0; i < 10; ++i) n.write(node::shard, 1);
  const auto less = drop_records(n.whole(node::shard)[2].data, [](const record_view&) { return log_index{7}; });
  REQUIRE(less);
  REQUIRE(n.now.log->replace(node::shard, {{log_index{3}, *less}}));
  n.must_back_up();
  restore_options how;
  for (const auto moment : {7, 8, 2}) {
    how.until = timestamp{moment};
    CHECK(plan_restore(n.target, how));
  }
  for (const auto moment : {3, 6}) {
    how.until = timestamp{moment};
    const auto refused = plan_restore(n.target, how);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == "events_dropped");
  }
  restored r;
  REQUIRE(restore(n.target, r.folder, {}));
  r.open();
  check_same(n.whole(node::shard), r.whole(node::shard), 10);
}

TEST_CASE("restore: a point within a range record is rejected, and not moved to an earlier one") {
  backed_up n;
  for (int i = 0; i < 10; ++i) n.write(node::shard, 1);
  auto reduced = n.whole(node::shard);
  reduced = {reduced.begin() + 2, reduced.begin() + 6};
  const auto fourth = batch_reader::open(reduced[1].data)->first_offset();
  for (auto& entry : reduced) entry.data = *drop_records(entry.data, [](const record_view&) { return log_index{7}; });
  n.now.log->allow_compaction(node::shard, {});
  REQUIRE(n.now.log->replace(node::shard, reduced));
  REQUIRE(n.whole(node::shard).size() == 7);
  n.must_back_up();
  for (const auto moment : {3, 4, 6})
    CHECK(plan_restore(n.target, {.until = timestamp{moment}}).error().code == "events_dropped");
  restore_options how;
  how.through = {event_offset{0}, fourth, event_offset{0}, event_offset{0}};
  CHECK(plan_restore(n.target, how).error().code == "events_dropped");
  // Both points lie within a compressed block.
  for (const std::int64_t moment : {2, 8}) {
    restored r;
    REQUIRE(restore(n.target, r.folder, {.until = timestamp{moment}}));
    r.open();
    CHECK(r.whole(node::shard).back().index.value == static_cast<std::uint64_t>(moment));
  }
}

}  // namespace bv::storage
