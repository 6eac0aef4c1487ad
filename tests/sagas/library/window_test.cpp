#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <bitvelocity/rows.hpp>
#include <bitvelocity/window.hpp>
#include <limits>
#include <map>

#include "tests/runtime/common/read_model.hpp"

namespace bv::test::windows {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

timestamp time_of(std::string_view text) { return *parse_rfc3339(text); }

const timestamp noon = time_of("2027-03-10T12:00:00Z");  // a Wednesday

struct window_store {
  window_series series;
  memory_rows stored = {};

  result<void> add(event_time time, std::int64_t value = 1, std::string_view key = "k", std::string_view name = "n") {
    rows all(stored, "default");
    return series.add(all, key, time, {{name, value}});
  }

  [[nodiscard]] result<std::vector<time_window>> read(timestamp now, const window_query& query,
                                                      std::string_view key = "k",
                                                      std::string_view tenant = "default") const {
    runtime::asking request;
    request.now = now;
    return series.read(table(stored, tenant, request), key, query);
  }

  /// The sum of each window, or "x" if it is expired.
  [[nodiscard]] std::string sums(timestamp now, const window_query& query, std::string_view key = "k",
                                 std::string_view tenant = "default") const {
    const auto found = read(now, query, key, tenant);
    if (!found) return found.error().code;
    std::string text;
    for (const auto& window : *found)
      text.append(text.empty() ? "" : " ").append(window.is_expired ? "x" : std::to_string(window.of("n").sum));
    return text;
  }
};

struct logged_sample {
  event_time time;
  std::string key, name;
  std::int64_t value;
};

std::vector<window_summary> naive_summaries(const std::vector<logged_sample>& log, duration lateness_max,
                                            const time_window& window) {
  std::map<std::string, window_summary> by_name;
  for (const auto& [time, key, name, value] : log) {
    const auto at = std::min(time.occurred, time.recorded);
    if (key != "k" || time.recorded - at > lateness_max || at < window.begin || at >= window.end) continue;
    auto& summary = by_name.try_emplace(name, window_summary{name, 0, 0, value, value}).first->second;
    summary = {name, summary.count + 1, summary.sum + value, std::min(summary.min, value),
               std::max(summary.max, value)};
  }
  std::vector<window_summary> summaries;
  summaries.reserve(by_name.size());
  for (const auto& [name, summary] : by_name) summaries.push_back(summary);
  return summaries;
}

/// RapidCheck would narrow the range in its early cases.
int draw(int min, int max) { return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(min, max + 1)); }

}  // namespace

TEST_CASE("windows: they equal a naive reference, and a rebuild in any order gives the same rows") {
  CHECK(rc::check([] {
    const duration pane = std::chrono::seconds{draw(1, 4)};
    const int kept = draw(1, 12), span_s = 3 * kept * static_cast<int>(pane / 1s);
    const window_series series{"s", pane, kept * pane, draw(0, kept) * pane};
    const auto origin = draw(0, 1) == 0 ? noon : timestamp{} - 20s;  // the second one crosses 1970
    const auto draw_time = [&] { return origin + draw(0, 2 * span_s) * 500ms; };

    std::vector<logged_sample> log;
    for (int left = draw(0, 60); left > 0; --left) {
      const auto recorded = draw_time();
      log.push_back({{recorded - draw(-2, span_s) * 500ms, recorded},
                     draw(0, 3) == 0 ? "kk" : "k",
                     draw(0, 1) == 0 ? "n" : "m",
                     draw(-50, 50)});
    }
    window_store shuffled{series}, rebuilt{series};
    for (const auto& [time, key, name, value] : log) RC_ASSERT(shuffled.add(time, value, key, name).has_value());
    std::ranges::stable_sort(log, {}, [](const logged_sample& sample) { return sample.time.recorded; });
    for (const auto& [time, key, name, value] : log) RC_ASSERT(rebuilt.add(time, value, key, name).has_value());
    RC_ASSERT(shuffled.stored.all() == rebuilt.stored.all());
    RC_ASSERT(std::ssize(rebuilt.stored.all()) <= std::ptrdiff_t{2} * (kept + 1));

    for (int round = 0; round < 8; ++round) {
      const auto now = draw_time();
      const bool is_clock_behind = !log.empty() && now < log.back().time.recorded;
      const window_query query{draw(1, kept) * pane, draw(1, kept) * pane, static_cast<std::size_t>(draw(1, 20)),
                               now + draw(-kept, 2) * pane};
      rebuilt.stored.rows_read = 0;
      const auto found = rebuilt.read(now, query);
      RC_ASSERT(found.has_value());
      RC_ASSERT(found->size() == query.count);
      RC_ASSERT(rebuilt.stored.rows_read <= static_cast<std::size_t>(kept) + 1);
      const auto last_end = found->back().end;
      RC_ASSERT((last_end > *query.at && last_end - query.step <= *query.at));
      RC_ASSERT(((last_end - time_of("1970-01-05T00:00:00Z")) % query.step).count() == 0);
      for (auto end = last_end - static_cast<int>(query.count) * query.step; const auto& window : *found) {
        end = end + query.step;
        RC_ASSERT((window.end == end && window.begin == end - query.size));
        const bool is_old = window.begin + pane <= now - series.keep;
        RC_ASSERT((window.is_expired == is_old || (window.is_expired && is_clock_behind)));
        const auto expected =
            window.is_expired ? std::vector<window_summary>() : naive_summaries(log, *series.lateness_max, window);
        RC_ASSERT((window.summaries == expected));
      }
    }
  }));
}

TEST_CASE("windows: a tumbling window has its start but not its end, and sliding windows overlap") {
  window_store store{{"s", 1min, 1h}};
  REQUIRE(store.add(noon - 1ns, 1));
  REQUIRE(store.add(noon, 10));
  REQUIRE(store.add(noon + 2min, 100));
  CHECK(store.sums(noon + 3min, {.size = 2min, .count = 3}) == "1 10 100");
  CHECK(store.sums(noon + 3min, {.size = 3min, .step = 1min, .count = 4}) == "11 11 110 100");
  CHECK(store.sums(noon + 3min, {.size = 1min, .at = noon}) == "10");
}

TEST_CASE("windows: a late event counts in its own window, and one from the future when it is recorded") {
  window_store store{{"s", 1min, 1h, 2min}};
  REQUIRE(store.add({noon - 2min, noon}, 1));
  REQUIRE(store.add({noon - 2min - 1ns, noon}, 10));
  REQUIRE(store.add({timestamp{std::numeric_limits<std::int64_t>::max()}, noon}, 100));
  REQUIRE(store.add({timestamp{std::numeric_limits<std::int64_t>::min()}, noon}, 1000));
  CHECK(store.sums(noon, {.size = 1min, .count = 4}) == "0 1 0 100");
  CHECK(store.series.is_too_late({noon - 3min, noon}));
}

TEST_CASE("windows: old windows expire, also for a clock that is behind") {
  window_store store{{"s", 1min, 2min}};
  REQUIRE(store.add(noon, 1));
  CHECK(store.sums(noon + 2min, {.size = 1min, .count = 3}) == "1 0 0");
  CHECK(store.sums(noon + 3min, {.size = 1min, .count = 4}) == "x 0 0 0");
  REQUIRE(store.add(noon + 3min, 10));
  CHECK(store.stored.all().size() == 1);
  CHECK(store.sums(noon + 2min, {.size = 1min, .count = 3}) == "x 0 0");
}

TEST_CASE("windows: days follow a zone through its clock changes, and weeks start on Monday") {
  window_store store{{"s", 15min, days{60}}};
  REQUIRE(store.add(time_of("2027-03-27T22:59:00Z"), 1));
  REQUIRE(store.add(time_of("2027-03-27T23:00:00Z"), 10));
  REQUIRE(store.add(time_of("2027-03-28T22:00:00Z"), 100));
  const auto now = time_of("2027-03-29T10:00:00Z");
  const window_query berlin{.size = days{1}, .count = 3, .zone = "Europe/Berlin"};
  CHECK(store.sums(now, berlin) == "1 10 100");
  const auto short_day = store.read(now, berlin).value().at(1);
  CHECK((short_day.end - short_day.begin) / 1h == 23);
  CHECK(store.sums(now, {.size = days{1}, .count = 3}) == "11 100 0");
  CHECK(store.sums(now, {.size = days{1}, .count = 3, .zone = "Asia/Kathmandu"}) == "0 11 100");
  CHECK(store.sums(now, {.size = days{7}, .count = 2, .zone = "Europe/Berlin"}) == "11 100");
  const window_store hourly{{"s", 1h, days{60}}};
  CHECK(hourly.sums(now, {.size = days{1}, .zone = "Asia/Kolkata"}) == "window_invalid");
}

TEST_CASE("windows: keys and tenants are separate, and a key can be removed") {
  window_store store{{"s", 1min, 1h}};
  const std::string longer_key("k\0\1", 3);
  for (const auto time : {noon, noon + 1min}) REQUIRE(store.add(time, 1));
  REQUIRE(store.add(noon, 10, longer_key));
  CHECK(store.sums(noon, {.size = 1h}) == "2");
  CHECK(store.sums(noon, {.size = 1h}, "k", "acme") == "0");
  rows all(store.stored, "default");
  REQUIRE(store.series.remove(all, "k"));
  CHECK(store.stored.all().size() == 1);
  CHECK(store.sums(noon, {.size = 1h}, longer_key) == "10");
}

TEST_CASE("windows: a sum is exact although a part of it overflows") {
  constexpr auto largest = std::numeric_limits<std::int64_t>::max();
  window_store store{{"s", 1min, 1h}};
  for (const auto value : {largest, largest, -largest}) REQUIRE(store.add(noon, value));
  CHECK(store.sums(noon, {.size = 1min}) == std::to_string(largest));
}

TEST_CASE("windows: what exceeds a limit is rejected") {
  const std::vector<window_series> invalid_series{
      {"", 1min, 1h},  {"a/b", 1min, 1h}, {"s", 0s, 1h},        {"s", 1500ms, 1h},   {"s", 7min, 70min},
      {"s", 1h, 1min}, {"s", 1h, 90min},  {"s", 1min, days{8}}, {"s", 1min, 1h, 2h}, {"s", 1min, 1h, -1s}};
  for (const auto& series : invalid_series) CHECK_FALSE(window_store{series}.add(noon));

  window_store store{{"s", 1min, days{7}}};
  const std::vector<window_query> invalid_queries{
      {.size = 0s},
      {.size = 90s},
      {.size = days{8}},
      {.size = 1h, .step = -1min},
      {.size = 1min, .count = 0},
      {.size = 1min, .count = 2001},
      {.size = days{1}, .step = 1min, .count = 70},
      {.size = 1h, .at = timestamp{std::numeric_limits<std::int64_t>::max()}},
      {.size = 1h, .zone = "UTC"},
      {.size = days{1}, .zone = "Mars/Olympus"}};
  for (const auto& query : invalid_queries) CHECK(store.sums(noon, query) == "window_invalid");

  CHECK_FALSE(store.add(noon, 1, std::string(1001, 'k')));
  CHECK_FALSE(store.add(noon, 1, "k", std::string(65, 'n')));
  for (int i = 0; i < 256; ++i) REQUIRE(store.add(noon, 1, "k", std::to_string(i)));
  CHECK_FALSE(store.add(noon));
  REQUIRE(store.add(noon + 1min));
  CHECK(store.sums(noon + 1min, {.size = 1h}) == "window_invalid");
}

}  // namespace bv::test::windows
