// covers: storage/cursors/cursor_pages.cpp
#include "storage/cursors/history_thinner.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>

#include "storage/backup/cursors.hpp"
#include "storage/cursors/history_key.hpp"
#include "storage/memory_store.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

using namespace std::chrono_literals;

/// Just before intervals get a tenth digit, which changes the order of their names.
constexpr timestamp history_beginning{999'999'000'000'000'000};

/// Two subscriptions in two shards, whose cursors are the seconds since the beginning.
struct moving_cursors {
  explicit moving_cursors(journal& target) : log(target) {}

  void run_for(std::chrono::seconds span) {
    for (const auto until = now + span; now < until; now = now + 1s)
      for (const auto* const name : {"mail", "money"})
        for (const auto shard : {shard_id{0}, shard_id{1}}) writer.write(name, shard, event_offset{exact_at(now) + 1});
  }
  static std::uint64_t exact_at(timestamp time) { return static_cast<std::uint64_t>((time - history_beginning) / 1s); }

  int thin(duration way_back) {
    history_thinner thinner(log, way_back, 500);
    int steps = 1;
    while (thinner.step(now).value()) ++steps;
    return steps;
  }
  [[nodiscard]] std::vector<stored_cursor> all() const {
    return log.sync_cursors([](std::string_view) { return true; }).value();
  }
  [[nodiscard]] std::vector<stored_cursor> restored_to(timestamp time,
                                                       const std::vector<stored_cursor>& confirmed = {}) const {
    const restored_shard end{log_index{1}, event_offset{1'000'000}, term_number{1}};
    return restored_cursors(all(), {end, end}, time, confirmed);
  }
  [[nodiscard]] std::uint64_t money_at(timestamp time) const {
    const auto cursors = restored_to(time);
    return std::ranges::find(cursors, "money", &stored_cursor::subscription)->offset.value;
  }

  journal& log;
  timestamp now = history_beginning;
  cursor_writer writer{log, [this] { return now; }};
};

void check_thinned_restores(journal& log) {
  moving_cursors cursors(log);
  cursors.run_for(2000s);
  REQUIRE(cursors.all().size() > 8000);
  CHECK(cursors.thin(100s) > 16);
  CHECK(cursors.all().size() < 4 * 300);
  for (auto age = 1s; age <= 2000s; age += 13s) {
    CAPTURE(age.count());
    const auto exact = moving_cursors::exact_at(cursors.now - age), restored = cursors.money_at(cursors.now - age);
    REQUIRE(restored <= exact);
    CHECK(std::chrono::seconds(exact - restored) < history_period(age, 100s));
  }
}

TEST_CASE("cursor history: after thinning, a restore goes back by less than a period more, and never less far") {
  SUBCASE("in memory") {
    memory_disk disk(2);
    const auto opened = open_memory_store(disk).value();
    check_thinned_restores(*opened.log);
  }
  SUBCASE("in RocksDB") {
    backed_up node;
    check_thinned_restores(*node.now.log);
  }
}

TEST_CASE("cursor history: its size stops growing") {
  memory_disk disk(2);
  const auto opened = open_memory_store(disk).value();
  moving_cursors cursors(*opened.log);
  const auto size_after = [&](int passes) {
    for (int i = 0; i < passes; ++i) {
      cursors.run_for(512s);
      cursors.thin(64s);
    }
    return cursors.all().size();
  };
  const auto early = size_after(6);
  CHECK(size_after(24) <= early + early / 20);
}

TEST_CASE("cursor history: the default way_back gives the documented periods and bound") {
  CHECK(history_period(10min, 24h) == 1s);
  CHECK(history_period(24h, 24h) == 16s);
  CHECK(history_period(7 * 24h, 24h) == 1024s);
  CHECK(history_period(30 * 24h, 24h) == 16384s);
  CHECK(history_period(3650 * 24h, 24h) == 16384s);
  CHECK(history_period(-1h, 0s) == 1s);
  for (const duration way_back : {duration{}, duration{1h}, duration{8191s}, duration{24h}, duration{365 * 24h}}) {
    int entries = 0;
    for (duration age{}; age < 3650 * 24h; age += history_period(age, way_back)) ++entries;
    CHECK(entries < 26'000 + 6 * 3650);
  }
}

TEST_CASE("cursor history: a restore into a thinned period keeps what a second, earlier restore needs") {
  memory_disk disk(2);
  const auto opened = open_memory_store(disk).value();
  moving_cursors cursors(*opened.log);
  cursors.run_for(1000s);
  cursors.thin(1s);
  const auto first = history_beginning + 100s, second = first - 5s;
  for (const auto& [name, shard, offset] : cursors.restored_to(first, {{"money", shard_id{0}, event_offset{100}}}))
    cursors.log.write_cursor(name, shard, offset);
  CHECK(cursors.money_at(second) <= moving_cursors::exact_at(second));
}

}  // namespace
}  // namespace bv::storage
