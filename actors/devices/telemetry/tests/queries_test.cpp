// covers: actors/devices/telemetry/views/chart.cpp actors/devices/telemetry/views/device_reader.cpp
// covers: actors/devices/telemetry/views/series_store.cpp actors/devices/telemetry/rules/rows.cpp
#include "actors/devices/telemetry/tests/store_fixture.hpp"
#include "runtime/random.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

std::vector<std::uint64_t> counts_of(const std::vector<bucket>& buckets) {
  std::vector<std::uint64_t> counts;
  counts.reserve(buckets.size());
  for (const auto& one : buckets) counts.push_back(one.count);
  return counts;
}

/// Compares the queries for a random range with the first value written for each time, in tenths.
void check_against_model(store_fixture& store, const std::map<std::int64_t, std::int64_t>& tenths,
                         runtime::random_source& random) {
  const auto unit = std::array{std::int64_t{1}, minute_ms, hour_ms}[random.below(3)];
  const auto from = floor_to(store.now_ms - static_cast<std::int64_t>(random.below(14 * hour_ms)), unit);
  const auto until = ceil_to(from + static_cast<std::int64_t>(random.below(14 * hour_ms)), unit);
  const auto [step, step_ms] = std::array<std::pair<const char*, std::int64_t>, 5>{{{"7s", 7000},
                                                                                    {"90s", 90'000},
                                                                                    {"5m", 5 * minute_ms},
                                                                                    {"90m", 90 * minute_ms},
                                                                                    {"1h", hour_ms}}}[random.below(5)];
  std::vector<sample> points;
  std::vector<bucket> buckets;
  for (auto one = tenths.lower_bound(from); one != tenths.lower_bound(until); ++one) {
    const auto value = static_cast<double>(one->second) / 10;
    points.push_back({one->first, value});
    if (buckets.empty() || buckets.back().at_ms != floor_to(one->first, step_ms))
      buckets.push_back({floor_to(one->first, step_ms), 0, value, value, 0});
    auto& last = buckets.back();
    last = {last.at_ms, last.count + 1, std::min(last.min, value), std::max(last.max, value),
            last.sum + static_cast<double>(one->second)};
  }
  for (auto& one : buckets) one.sum /= 10;
  REQUIRE(store.points(from, until) == points);
  REQUIRE(store.buckets(from, until, step) == buckets);
  const auto latest =
      store.query<series::device_series_list>(series::list_device_series{"d"}).value().items.at(0).latest.value();
  REQUIRE(sample{to_ms(latest.at), latest.value} ==
          sample{tenths.rbegin()->first, static_cast<double>(tenths.rbegin()->second) / 10});
}

}  // namespace

TEST_CASE("series: late and repeated points count once, whenever seals happen and whichever batches are dropped") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    store_fixture store;
    std::map<std::int64_t, std::int64_t> tenths;
    std::size_t sealed_events = 0;
    for (int round = 0; round < 25; ++round) {
      std::vector<sample> samples(1 + random.below(150));
      const auto step_ms = std::array{500, 1000, 30'000}[random.below(3)];
      auto at_ms = store.now_ms - static_cast<std::int64_t>(random.below(13) * hour_ms + random.below(200) * 1000);
      for (auto& one : samples) {
        const auto value = static_cast<std::int64_t>(random.below(2000)) - 1000;
        one = {at_ms += step_ms * static_cast<std::int64_t>(random.below(3)), static_cast<double>(value) / 10};
        tenths.try_emplace(one.at_ms, value);
      }
      store.write(samples);
      if (random.below(3) == 0) {
        store.lags = true;
        store.seal();
        sealed_events = store.log.size();
        store.catch_up(1);
        check_against_model(store, tenths, random);
        store.lags = false;
        store.catch_up();
      }
      check_against_model(store, tenths, random);
    }
    store.rebuild(
        [&](std::size_t i) { return i >= sealed_events || store.log[i].ordinal != 0 || random.below(2) == 0; });
    for (int round = 0; round < 5; ++round) check_against_model(store, tenths, random);
  }
}

TEST_CASE("series: days are calendar days, of 23, 24 or 25 hours (thingsboard 13018, 15005)") {
  store_fixture store;
  store.now_ms = ms_at("2026-10-28T00:00:00Z");
  store.settings.keep_points = store.settings.keep_minutes = std::chrono::days{400};
  store.write(ones(ms_at("2026-03-27T00:00:00Z"), ms_at("2026-04-01T00:00:00Z"), minute_ms));
  store.write(ones(ms_at("2026-10-23T00:00:00Z"), store.now_ms, 4000));
  for (const bool sealed : {false, true}) {
    CAPTURE(sealed);
    if (sealed) store.seal();
    const auto spring =
        store.buckets(ms_at("2026-03-28T00:00:00+01:00"), ms_at("2026-03-31T00:00:00+02:00"), "1d", "Europe/Berlin");
    CHECK(counts_of(spring) == std::vector<std::uint64_t>{24UL * 60, 23UL * 60, 24UL * 60});
    const auto autumn =
        store.buckets(ms_at("2026-10-24T15:00:00+02:00"), ms_at("2026-10-27T00:00:00+01:00"), "1d", "Europe/Berlin");
    CHECK(counts_of(autumn) == std::vector<std::uint64_t>{9UL * 900, 25UL * 900, 24UL * 900});
    CHECK(autumn.at(0).at_ms == ms_at("2026-10-24T00:00:00+02:00"));
    const auto nepal =
        store.buckets(ms_at("2026-10-23T00:00:00+05:45"), ms_at("2026-10-25T00:00:00+05:45"), "1d", "Asia/Kathmandu");
    CHECK(counts_of(nepal) == std::vector<std::uint64_t>{18UL * 900 + 225, 24UL * 900});
  }
}

TEST_CASE("series: a point at midnight belongs to the new day only (thingsboard 15553)") {
  store_fixture store;
  const auto midnight = store.now_ms;
  store.write({{midnight - 1, 100}, {midnight, 7}});
  for (const bool sealed : {false, true}) {
    if (sealed) store.seal();
    CHECK(store.buckets(midnight, midnight + day_ms, "1d") == std::vector<bucket>{{midnight, 1, 7, 7, 7}});
    CHECK(store.buckets(midnight - day_ms, midnight, "1d") ==
          std::vector<bucket>{{midnight - day_ms, 1, 100, 100, 100}});
    CHECK(store.points(midnight - 1, midnight) == std::vector<sample>{{midnight - 1, 100}});
  }
}

TEST_CASE(
    "series: expiry removes rows without a scan, and roll-ups outlive their points (influxdb 10277, timescaledb "
    "2198)") {
  store_fixture store;
  const auto begin = store.now_ms - 2 * hour_ms, end = store.now_ms;
  store.write(ones(begin, end, second_ms));
  store.seal();
  const auto age = [&](std::int64_t days) {
    store.now_ms = end + days * day_ms;
    const auto scanned = store.rows->rows_read;
    store.seal();
    CHECK(store.rows->rows_read == scanned);
  };
  age(34);
  CHECK(store.points(begin, end).size() == 7200);
  age(36);
  CHECK(store.rows_of_tier(dense_tier) == 0);
  CHECK(store.points(begin, end).empty());
  CHECK(counts_of(store.buckets(begin, end, "1m")) == std::vector<std::uint64_t>(120, 60));
  CHECK(store.write({{begin + 1, 1}}).examples.at(0).code == "point_too_old");
  age(91);
  CHECK(store.rows_of_tier(minute_tier) == 0);
  const std::vector<bucket> hours{{begin, 3600, 1, 1, 3600}, {begin + hour_ms, 3600, 1, 1, 3600}};
  CHECK(store.buckets(begin, end, "1h") == hours);
  CHECK(store.buckets(begin, end, "1m") == hours);
  store.rebuild(
      [&](std::size_t i) { return store.log[i].ordinal >= partition::event(partition::hours_sealed{}).index(); });
  CHECK(store.buckets(begin, end, "1h") == hours);
  age(1830);
  CHECK(store.rows_of_tier(hour_tier) == 0);
  CHECK(store.wakes_at("d") == timestamp{});
}

TEST_CASE("series: where only roll-ups remain, both ends of a range are widened") {
  store_fixture store;
  const auto ten = store.now_ms - 38 * hour_ms;
  store.write(ones(ten - 2 * day_ms, store.now_ms, minute_ms));
  store.seal();
  store.now_ms += 40 * day_ms;
  store.seal();
  for (const char* step : {"1s", "1m"})
    CHECK(store.buckets(ten + 10'000, ten + 50'000, step) == std::vector<bucket>{{ten, 1, 1, 1, 1}});
  store.now_ms += 60 * day_ms;
  store.seal();
  for (const char* step : {"1m", "30m", "45m", "1h"}) {
    CAPTURE(step);
    CHECK(store.buckets(ten + 10 * minute_ms, ten + 50 * minute_ms, step) == std::vector<bucket>{{ten, 60, 1, 1, 60}});
  }
  CHECK(counts_of(store.buckets(ten - hour_ms, ten + 1, "45m")) == std::vector<std::uint64_t>{60, 60});
  CHECK(counts_of(store.buckets(ten - hour_ms, ten + 1, "1d")) == std::vector<std::uint64_t>{120});
  CHECK(counts_of(store.buckets(ms_at("2026-10-29T00:00:00+05:30"), ms_at("2026-10-31T00:00:00+05:30"), "1d",
                                "Asia/Kolkata")) == std::vector<std::uint64_t>{1440, 1440});
}

TEST_CASE("series: a row of roll-ups does not grow with the number of seals") {
  store_fixture store;
  runtime::random_source random(1);
  const auto begin = floor_to(store.now_ms, hour_tier.window_ms) - hour_tier.window_ms;
  auto samples = ones(begin, begin + hour_tier.window_ms, hour_ms);
  for (auto& point : samples) point.value = static_cast<double>(random.below(std::uint64_t{1} << 44));
  constexpr std::size_t seals = 40;
  for (std::size_t i = 0; i < seals; ++i) {
    for (auto& point : samples) ++point.at_ms;
    store.write(samples);
    store.seal();
  }
  const auto key =
      row_keys(partition_key("default", partition_of("d"))).blocks(hour_tier, 1, begin / hour_tier.window_ms);
  std::vector<bucket> parts;
  REQUIRE(decode_row(store.rows->all().at(key), parts));
  CHECK(parts.size() <= 8 * samples.size());
  CHECK(counts_of(store.buckets(begin, begin + hour_tier.window_ms, "1h")) ==
        std::vector<std::uint64_t>(samples.size(), seals));
}

TEST_CASE("series: a late point changes only the rows of its own time (timescaledb 1428)") {
  store_fixture store;
  store.write(ones(store.now_ms - 30 * day_ms, store.now_ms, minute_ms));
  store.seal();
  const auto before = store.rows->all();
  const auto hour = store.now_ms - 20 * day_ms;
  store.write({{hour + 1, 5}});
  store.seal();
  const auto changed =
      std::ranges::count_if(store.rows->all(), [&](const auto& row) { return before.at(row.first) != row.second; });
  CHECK(changed == 3);  // of points, of hours, and the partition's
  CHECK(store.buckets(hour, hour + hour_ms, "1h") == std::vector<bucket>{{hour, 61, 1, 5, 65}});
  const auto scanned = store.rows->rows_read;
  CHECK(store.buckets(store.now_ms - 30 * day_ms, store.now_ms, "1h").size() == 720);
  CHECK(store.rows->rows_read - scanned <= 9);
}

TEST_CASE("series: a device was last seen at the latest point of any of its series") {
  store_fixture store;
  store.write({{store.now_ms - 5, 1}}, "a");
  store.write({{store.now_ms - 3, 1}}, "b");
  store.seal();
  store.write({{store.now_ms - 4, 1}}, "a");
  store.write({{store.now_ms, 1}}, "a", "e");
  CHECK(store.query<series::last_seen_list>(series::list_last_seen{{"e", "silent", "d", "e"}}).value().items ==
        std::vector<series::device_last_seen>{{"d", from_ms(store.now_ms - 3)}, {"e", from_ms(store.now_ms)}});
}

TEST_CASE("series: queries page, choose a step, and reject what they cannot answer") {
  store_fixture store;
  const auto from = from_ms(store.now_ms - hour_ms), until = from_ms(store.now_ms);
  store.write(ones(to_ms(from), to_ms(until), minute_ms));
  const auto page = store.query<series::series_points>(series::read_series_points{"d", "t", from, until, 50}).value();
  CHECK(page.items.size() == 50);
  CHECK(page.next_from == from + std::chrono::minutes{50});
  const auto chart = [&](const series::read_series_buckets& query, std::string principal = {},
                         std::string_view tenant = "default") {
    const auto response = store.query<series::series_buckets>(query, std::move(principal), tenant);
    return response ? response->step : response.error().code;
  };
  CHECK(chart({"d", "t", from, until, {}, 12, {}}) == "5m");
  CHECK(chart({"d", "t", from, until, {}, 12, {}}, "bv_device:d") == "5m");
  CHECK(chart({"d", "t", from, until, {}, 12, {}}, "bv_device:e") == "not_owner");
  CHECK(chart({"d", "t", from, until, {}, 12, {}}, {}, "other") == "series_unknown");
  CHECK(chart({"d", "t", until, from, {}, 12, {}}) == "window_empty");
  CHECK(chart({"d", "t", from, until, "1d", 12, "Mars/Olympus"}) == "time_zone_unknown");
  CHECK(chart({"d", "t", {1}, until, "1s", 12, {}}) == "too_many_buckets");
  CHECK(chart({"d", "t", {1}, {std::numeric_limits<std::int64_t>::max()}, {}, 1, {}}) == "9999d");
}
