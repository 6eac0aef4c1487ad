#include "protocols/s3/retention.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "runtime/random.hpp"
#include "tests/seeds.hpp"

namespace bv::s3 {
namespace {

using backup_names = std::vector<std::string>;

timestamp on_day(int day) { return timestamp{} + std::chrono::days{day}; }

stored_backup backup_of_day(int day, std::uint64_t events, backup_state state = backup_state::complete) {
  return {std::to_string(day), state, on_day(day), 0, events};
}

TEST_CASE("s3 retention: a backup stays if either its rank or its age keeps it") {
  const std::vector backups{backup_of_day(1, 10), backup_of_day(2, 20), backup_of_day(3, 30), backup_of_day(4, 30)};
  CHECK(expired_backups(backups, {.keep = 2}, on_day(4)) == backup_names{"2", "1"});
  CHECK(expired_backups(backups, {.keep = 1, .keep_days = std::chrono::days{3}}, on_day(4)) == backup_names{"1"});
  CHECK(expired_backups(backups, {.keep = 0}, on_day(400)).empty());
}

stored_backup chain_of_days(int first, int last) {
  auto chain = backup_of_day(first, 10);
  chain.extended_until = on_day(last);
  return chain;
}

TEST_CASE("s3 retention: the age of a chain counts from its end") {
  const std::vector chains{chain_of_days(1, 8), chain_of_days(8, 15), chain_of_days(15, 16)};
  CHECK(expired_backups(chains, {.keep = 1, .keep_days = std::chrono::days{5}}, on_day(16)) == backup_names{"1"});
}

TEST_CASE("s3 retention: a chain that was just continued is deleted only by the node that has finished it") {
  const std::vector chains{chain_of_days(1, 8), chain_of_days(7, 8)};
  CHECK(expired_backups(chains, {.keep = 1}, on_day(8)).empty());
  CHECK(expired_backups(chains, {.keep = 1, .finished_chain = "1"}, on_day(8)) == backup_names{"1"});
}

TEST_CASE("s3 retention: latest is the chain that covers the time, the next base, or the chain that ends last") {
  const std::vector backups{chain_of_days(1, 3), chain_of_days(5, 9), backup_of_day(8, 10)};
  CHECK(latest_for(backups, backups.back(), on_day(2)).name == "1");
  CHECK(latest_for(backups, backups.back(), on_day(4)).name == "5");
  CHECK(latest_for(backups, backups.back(), std::nullopt).name == "5");
}

TEST_CASE("s3 retention: the backups of an emptied node do not replace those of its lost data") {
  const std::vector backups{backup_of_day(1, 5000), backup_of_day(2, 3), backup_of_day(3, 4)};
  CHECK(expired_backups(backups, {.keep = 1}, on_day(3)) == backup_names{"2"});
}

TEST_CASE("s3 retention: an old primary's backups neither delete nor displace those of a later epoch") {
  std::vector<stored_backup> backups;
  for (int day = 1; day <= 6; ++day) {
    auto& backup = backups.emplace_back(backup_of_day(day, 10));
    backup.epoch = day <= 2 ? 7 : 0;
    backup.region = day <= 2 ? "west" : "east";
  }
  CHECK(expired_backups(backups, {.keep = 3, .epoch = 0}, on_day(6)) == backup_names{"3"});
  CHECK(expired_backups(backups, {.keep = 3, .epoch = 7}, on_day(6)) == backup_names{"5", "4", "3"});
  CHECK(is_superseded(backups.back(), backups));
  CHECK_FALSE(is_superseded(backups.front(), backups));
}

stored_backup backup_of_log(int day, const char* log_id, std::uint64_t epoch = 0) {
  auto backup = backup_of_day(day, 10);
  backup.log_id = log_id;
  backup.epoch = epoch;
  return backup;
}

TEST_CASE("s3 retention: the backups of another log are neither deleted nor counted") {
  const std::vector backups{backup_of_log(1, ""), backup_of_log(2, "b"), backup_of_log(3, "a"), backup_of_log(4, "b"),
                            backup_of_log(5, "a")};
  CHECK(expired_backups(backups, {.keep = 2, .log_id = "a"}, on_day(5)) == backup_names{"1"});
  CHECK(expired_backups(backups, {.keep = 1, .log_id = "b"}, on_day(5)) == backup_names{"2", "1"});
}

TEST_CASE("s3 retention: a restored copy deletes the original's backups only if that has made none since") {
  constexpr std::uint64_t day_2_ms = std::uint64_t{2} * 24 * 3'600'000;
  const std::vector backups{backup_of_log(1, "a"), backup_of_log(3, "a"), backup_of_log(4, "copy", day_2_ms)};
  const retention_policy of_copy{.keep = 1, .epoch = day_2_ms, .log_id = "copy"};
  CHECK(expired_backups(backups, of_copy, on_day(4)).empty());
  CHECK(expired_backups({backups.front(), backups.back()}, of_copy, on_day(4)) == backup_names{"1"});
  CHECK(is_of_another_log(backups.back(), {.log_id = "a"}));
}

TEST_CASE("s3 retention: the regions of a deployment share their backups") {
  auto backup = backup_of_log(1, "a");
  backup.region = "east";
  CHECK_FALSE(is_of_another_log(backup, {.log_id = "b", .has_region = true}));
  CHECK(is_of_another_log(backup, {.log_id = "b"}));
}

TEST_CASE("s3 retention: a backup that is dated in the future displaces no other") {
  const std::vector backups{backup_of_day(1, 10), backup_of_day(2, 10), backup_of_day(9, 10)};
  CHECK(expired_backups(backups, {.keep = 1}, on_day(2)) == backup_names{"1"});
}

TEST_CASE("s3 retention: enough complete backups, running uploads and unreadable backups always stay") {
  for (std::uint64_t seed = 0; seed < test::seed_count(200); ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    const auto days = static_cast<int>(random.below(12));
    std::vector<stored_backup> backups;
    for (int day = 0; day <= days; ++day) {
      const auto state = static_cast<backup_state>(random.below(3));
      backups.push_back(backup_of_day(day, random.below(5), state));
    }
    const retention_policy policy{1 + random.below(4), std::chrono::days{static_cast<int>(random.below(4))}};
    const auto expired = expired_backups(backups, policy, on_day(days));
    std::size_t newer_complete = 0;
    for (auto backup = backups.rbegin(); backup != backups.rend(); ++backup) {
      const bool is_deleted = std::ranges::count(expired, backup->name) != 0;
      if (backup->state == backup_state::unreadable) CHECK_FALSE(is_deleted);
      if (backup->state == backup_state::incomplete) CHECK(is_deleted == (backup->time < on_day(days - 1)));
      if (backup->state == backup_state::complete && newer_complete++ < policy.keep) CHECK_FALSE(is_deleted);
    }
  }
}

}  // namespace
}  // namespace bv::s3
