#include "protocols/s3/schedule.hpp"

#include <doctest/doctest.h>

namespace bv::s3 {
namespace {

timestamp november(const std::string& day_and_time) {
  return parse_rfc3339("2026-11-" + day_and_time + ":00Z").value();
}

stored_backup created_at(timestamp time) { return {"name", backup_state::complete, time}; }

/// At 02:00 UTC in November.
backup_schedule nightly(timestamp started_at) {
  return {sagas::schedule::time_rule::parse("0 3 * * *", "Europe/Berlin").value(), started_at};
}

TEST_CASE("backup schedule: the first backup is due at once, and the next at the rule's time") {
  const auto start = november("10T12:00");
  auto schedule = nightly(start);
  schedule.on_newest(std::nullopt, start);
  CHECK(schedule.is_due(start));
  schedule.on_newest(created_at(start), start);
  CHECK_FALSE(schedule.is_due(november("11T01:59")));
  CHECK(schedule.is_due(november("11T02:00")));
  CHECK_FALSE(schedule.is_overdue(november("11T03:00")));
  CHECK(schedule.is_overdue(november("11T03:01")));
}

TEST_CASE("backup schedule: a start repeats no backup, and missed times cause one") {
  const auto start = november("10T12:00");
  auto schedule = nightly(start);
  schedule.on_newest(created_at(november("10T02:00")), start);
  CHECK_FALSE(schedule.is_due(start));
  schedule.on_newest(created_at(november("05T02:00")), start);
  CHECK(schedule.is_due(start));
  schedule.on_newest(created_at(start), start);
  CHECK_FALSE(schedule.is_due(november("10T23:00")));
}

TEST_CASE("backup schedule: an unreadable backup does not count") {
  const auto start = november("10T12:00");
  auto schedule = nightly(start);
  schedule.on_newest(stored_backup{"name", backup_state::unreadable, start}, start);
  CHECK(schedule.is_due(start));
  CHECK_FALSE(schedule.newest().has_value());
}

TEST_CASE("backup schedule: retries slow down to a limit, and only a later backup ends the failure") {
  auto now = november("10T12:00");
  auto schedule = nightly(now);
  for (const int delay_s : {5, 10, 20, 40, 80, 160, 320, 640, 900, 900}) {
    schedule.on_attempt_failed(now, now);
    schedule.on_newest(created_at(november("09T02:00")), now);
    CHECK(schedule.is_failing());
    now = now + std::chrono::seconds{delay_s};
    CHECK_FALSE(schedule.is_due(now - duration{1}));
    CHECK(schedule.is_due(now));
  }
  schedule.on_newest(created_at(now), now);
  CHECK_FALSE(schedule.is_failing());
}

TEST_CASE("backup schedule: another node's backup of the same period replaces a running or failed attempt") {
  const auto start = november("10T02:05");
  auto schedule = nightly(start);
  CHECK_FALSE(schedule.is_covered_by(created_at(november("10T01:59")), start));
  CHECK(schedule.is_covered_by(created_at(november("10T02:00")), start));
  CHECK(schedule.is_covered_by(created_at(november("10T02:10")), start));
  CHECK_FALSE(schedule.is_covered_by({"name", backup_state::unreadable, start}, start));

  schedule.on_attempt_failed(start, november("10T02:15"));
  schedule.on_newest(created_at(november("10T02:10")), november("10T02:20"));
  CHECK_FALSE(schedule.is_failing());
}

TEST_CASE("backup schedule: without a rule nothing is due, but the bucket is still checked") {
  const auto start = november("10T12:00");
  backup_schedule schedule(std::nullopt, start);
  CHECK(schedule.needs_check(start));
  schedule.on_check_failed(start);
  CHECK(schedule.is_failing());
  CHECK_FALSE(schedule.needs_check(start));
  CHECK(schedule.needs_check(start + backup_retry_delay_min));
  schedule.on_newest(std::nullopt, start);
  CHECK_FALSE(schedule.is_failing());
  CHECK_FALSE(schedule.is_due(november("30T00:00")));
  CHECK_FALSE(schedule.is_overdue(november("30T00:00")));
}

TEST_CASE("backup schedule: an unavailable newest backup is a failure, but neither causes nor prevents a backup") {
  const auto start = november("10T12:00");
  auto schedule = nightly(start);
  schedule.on_newest(stored_backup{"name", backup_state::unavailable, november("10T02:00")}, start);
  CHECK(schedule.is_failing());
  CHECK_FALSE(schedule.newest().has_value());
  CHECK_FALSE(schedule.is_due(november("11T01:59")));
  CHECK(schedule.is_due(november("11T02:00")));
  schedule.on_newest(created_at(november("11T02:00")), november("11T02:05"));
  CHECK_FALSE(schedule.is_failing());
}

}  // namespace
}  // namespace bv::s3
