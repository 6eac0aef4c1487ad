#include "storage/backup/restore_point.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

namespace bv::storage::restore_point_test {

timestamp at_minute(int minute) { return timestamp{} + std::chrono::minutes{1'000 + minute}; }

/// The number of restored batches, for a log with these wall times in two shards and a backup at minute 100.
std::string outcome_of(const std::vector<int>& minutes, int until) {
  restore_point_finder point(at_minute(until), at_minute(100));
  std::vector<timestamp> stamps;
  timestamp stamp;
  for (const int minute : minutes) {
    stamp = std::max(stamp + duration{1}, at_minute(minute));
    point.add(shard_id{static_cast<std::uint16_t>(stamps.size() % 2)}, stamp, at_minute(minute));
    stamps.push_back(stamp);
  }
  if (point.is_ambiguous()) return "ambiguous";
  const auto end = std::ranges::upper_bound(stamps, point.later_stamp().value_or(at_minute(until)));
  return std::to_string(end - stamps.begin()) + (point.may_omit() ? " with a warning" : "");
}

TEST_CASE("restore point: without a jump, the stamps decide") { CHECK(outcome_of({1, 2, 4}, 3) == "2"); }

TEST_CASE("restore point: a time after the backup was wrong") {
  const std::vector log{1, 2, 900, 4, 6, 901, 8};
  CHECK(outcome_of(log, 1) == "1");
  CHECK(outcome_of(log, 3) == "2 with a warning");
  CHECK(outcome_of(log, 5) == "4");
  CHECK(outcome_of(log, 9) == "7");
  CHECK(outcome_of({900, 4, 6}, 5) == "2");
}

TEST_CASE("restore point: a time that the log passes twice is ambiguous") {
  CHECK(outcome_of({1, 10, 4, 6, 12}, 5) == "ambiguous");
  CHECK(outcome_of({1, 10, 4, 6, 12}, 11) == "4");
}

TEST_CASE("restore point: a time before the log began was wrong") {
  CHECK(outcome_of({1, 2, 4, -900, 6}, 3) == "2 with a warning");
}

}  // namespace bv::storage::restore_point_test
