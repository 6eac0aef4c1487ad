#include "protocols/kafka/partition_cursor.hpp"

#include <doctest/doctest.h>

namespace bv::kafka {
namespace {

constexpr group_offset no_group_offset;
constexpr std::uint64_t applied_fingerprint = 77;

/// The record at offset 9 was the last that was applied.
partition_cursor cursor_at_10(offset_range range) {
  partition_cursor cursor({.id = "t/0", .offset = 10, .last_offset = 9, .last_fingerprint = applied_fingerprint});
  cursor.locate(range, {3}, {});
  return cursor;
}

}  // namespace

TEST_CASE("partition cursor: only a partition without any position starts at the oldest record") {
  partition_cursor first_use("t/0"), adopted("t/0"), adopted_too_late("t/0");
  first_use.locate({5, 20}, no_group_offset, {});
  CHECK(first_use.fetch_offset() == 5);
  adopted.locate({5, 20}, {12}, {});
  CHECK(adopted.position().offset == 12);
  adopted_too_late.locate({5, 20}, {4}, {});
  CHECK(adopted_too_late.is_stopped());
}

TEST_CASE("partition cursor: without its position, it does not adopt an offset that it has committed itself") {
  partition_cursor restored("t/0"), unused("t/0");
  restored.locate({5, 20}, {.offset = 12, .was_stored = true}, {});
  CHECK(restored.is_stopped());
  unused.locate({5, 20}, {.offset = 5, .was_stored = true}, {});
  CHECK(unused.fetch_offset() == 5);
}

TEST_CASE("partition cursor: it remembers the record before an adopted offset, and compares it later") {
  partition_cursor cursor("t/0");
  cursor.locate({5, 20}, {12}, {});
  REQUIRE(cursor.fetch_offset() == 11);
  CHECK_FALSE(cursor.accept(11, applied_fingerprint, {}));
  CHECK(cursor.fetch_offset() == 12);
  partition_cursor recreated(cursor.position());
  recreated.locate({0, 30}, no_group_offset, {});
  CHECK_FALSE(recreated.accept(11, 1, {}));
  CHECK(recreated.is_stopped());
}

TEST_CASE("partition cursor: it stops exactly when its position is outside the broker's offsets") {
  CHECK(cursor_at_10({10, 10}).fetch_offset() == 10);
  CHECK(cursor_at_10({11, 20}).is_stopped());
  CHECK(cursor_at_10({0, 9}).is_stopped());
  CHECK(cursor_at_10({11, 20}).position().offset == 10);
}

TEST_CASE("partition cursor: it compares the last applied record, unless compaction has removed it") {
  auto same = cursor_at_10({0, 20}), replaced = same, compacted = same;
  CHECK(same.fetch_offset() == 9);
  CHECK_FALSE(same.accept(9, applied_fingerprint, {}));
  CHECK(same.accept(10, 1, {}));
  CHECK_FALSE(replaced.accept(9, 1, {}));
  CHECK(replaced.is_stopped());
  CHECK_FALSE(replaced.accept(10, 1, {}));
  CHECK(compacted.accept(14, 1, {}));
}

TEST_CASE("partition cursor: it passes transaction markers, so that their deletion is no loss") {
  auto cursor = cursor_at_10({0, 20});
  REQUIRE(cursor.accept(10, 1, {}));
  cursor.reach_end(12);
  CHECK(cursor.position().offset == 10);
  cursor.finish(10);
  CHECK(cursor.position().offset == 12);
  cursor.relocate();
  cursor.locate({12, 12}, no_group_offset, {});
  CHECK(cursor.fetch_offset() == 12);
}

TEST_CASE("partition cursor: after a doubt, it finishes the records that it holds and continues behind them") {
  auto cursor = cursor_at_10({0, 20});
  REQUIRE(cursor.accept(10, 1, {}));
  REQUIRE(cursor.accept(11, 2, {}));
  cursor.relocate();
  cursor.finish(10);
  CHECK_FALSE(cursor.can_locate());
  cursor.finish(11);
  cursor.locate({0, 20}, no_group_offset, {});
  CHECK_FALSE(cursor.accept(11, 2, {}));
  CHECK(cursor.accept(12, 3, {}));
}

TEST_CASE("partition cursor: an end before its position is checked with the broker") {
  auto cursor = cursor_at_10({0, 20});
  cursor.reach_end(9);
  CHECK(cursor.can_locate());
}

}  // namespace bv::kafka
