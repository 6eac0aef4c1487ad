// Each step is cut into whole hours, whole minutes and the rest, and each piece is read from the coarsest data that
// has it. A day in a zone with a half-hour offset is 23 hours and twice 30 minutes.
#include "actors/devices/telemetry/views/chart.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <charconv>

namespace bv::telemetry {
namespace {

std::int64_t count_of(std::string_view step) {
  std::int64_t count = 1;
  std::from_chars(step.data(), step.data() + step.size(), count);
  return count;
}

std::int64_t length_ms_of(std::string_view step) {
  const char unit = step.back();
  return count_of(step) * (unit == 's' ? second_ms : unit == 'm' ? minute_ms : unit == 'h' ? hour_ms : day_ms);
}

/// A part of the step that starts at `step_ms`.
struct piece {
  time_range range;
  std::int64_t step_ms;
};

/// Pieces in order of time, for hours, minutes and points.
constexpr std::array<std::int64_t, 3> resolutions_ms{hour_ms, minute_ms, 1};
using pieces_by_resolution = std::array<std::vector<piece>, resolutions_ms.size()>;

void cut(time_range range, std::int64_t step_ms, std::size_t resolution, pieces_by_resolution& pieces) {
  if (range.from_ms >= range.until_ms) return;
  const time_range whole{ceil_to(range.from_ms, resolutions_ms[resolution]),
                         floor_to(range.until_ms, resolutions_ms[resolution])};
  if (whole.from_ms >= whole.until_ms) return cut(range, step_ms, resolution + 1, pieces);
  cut({range.from_ms, whole.from_ms}, step_ms, resolution + 1, pieces);
  pieces[resolution].push_back({whole, step_ms});
  cut({whole.until_ms, range.until_ms}, step_ms, resolution + 1, pieces);
}

/// The length of the finest data that remains of that time.
std::int64_t resolution_ms_at(std::int64_t at_ms, const partition::horizons& kept) {
  return at_ms < kept.minutes_ms ? hour_ms : at_ms < kept.points_ms ? minute_ms : 1;
}

std::int64_t snapped(std::int64_t at_ms, const partition::horizons& kept) {
  if (at_ms < kept.minutes_ms) return std::max(floor_to(at_ms, hour_ms), kept.hours_ms);
  return floor_to(at_ms, resolution_ms_at(at_ms, kept));
}

/// Adds the roll-up within which the range ends. After a complete step that is at least as long, that roll-up belongs
/// to the next step, so the last day in a zone with a half-hour offset does not get a 25th hour.
void widen_end(std::int64_t until_ms, time_range last_step, const partition::horizons& kept,
               pieces_by_resolution& pieces) {
  const auto resolution_ms = resolution_ms_at(until_ms, kept);
  const time_range last_roll_up{snapped(until_ms, kept), ceil_to(until_ms, resolution_ms)};
  if (last_step.until_ms - last_step.from_ms < resolution_ms)
    cut(last_roll_up, last_roll_up.from_ms, 0, pieces);
  else if (until_ms < last_step.until_ms)
    cut(last_roll_up, last_step.from_ms, 0, pieces);
}

/// Adds the entries that lie in one of the pieces to `totals`, under the start of that piece's step.
void add_entries(const std::vector<bucket>& entries, const std::vector<piece>& pieces, std::vector<bucket>& totals) {
  std::vector<bucket> parts;
  auto current = pieces.end();
  for (const auto& entry : entries) {
    if (current == pieces.end() || !current->range.contains(entry.at_ms))
      current = std::ranges::upper_bound(pieces, entry.at_ms, {}, [](const piece& one) { return one.range.until_ms; });
    if (current == pieces.end() || !current->range.contains(entry.at_ms)) continue;
    parts.emplace_back(entry).at_ms = current->step_ms;
  }
  normalize(parts);
  totals.insert(totals.end(), parts.begin(), parts.end());
}

void add_entries(const std::vector<sample>& points, const std::vector<piece>& pieces, std::vector<bucket>& totals) {
  add_entries(buckets_of(points), pieces, totals);
}

/// Reads each row that some piece overlaps, once.
template <class Entry>
result<void> add_tier(const device_reader& reader, const series_name& series, const tier& kind,
                      const erased_times& erased, const std::vector<piece>& pieces, std::vector<bucket>& totals) {
  const auto add_block = [&](std::vector<Entry>& entries) {
    erased.remove_from(entries, kind);
    add_entries(entries, pieces, totals);
  };
  for (auto next = pieces.begin(); next != pieces.end();) {
    auto run = next->range;
    for (; next != pieces.end() && next->range.from_ms <= ceil_to(run.until_ms, kind.window_ms); ++next)
      run.until_ms = next->range.until_ms;
    BV_TRY(reader.scan(kind, series, run, false,
                       [&](bytes_view row) { return for_each_block<Entry>(row, add_block).map([] { return true; }); }));
  }
  return {};
}

}  // namespace

std::string step_for(time_range range, std::uint32_t count_max) {
  constexpr std::int64_t days_max = 9999;
  const auto least_ms = (range.until_ms - range.from_ms + count_max - 1) / count_max;
  for (const char* step :
       {"1s", "2s", "5s", "10s", "15s", "30s", "1m", "2m", "5m", "10m", "15m", "30m", "1h", "2h", "3h", "6h", "12h"})
    if (length_ms_of(step) >= least_ms) return step;
  return std::to_string(std::min(ceil_to(least_ms, day_ms) / day_ms, days_max)) + "d";
}

result<std::vector<std::int64_t>> step_boundaries(time_range range, std::string_view step, std::string_view zone) {
  const auto length_ms = length_ms_of(step);
  if ((range.until_ms - range.from_ms) / length_ms > static_cast<std::int64_t>(buckets_max))
    return common::malformed("too_many_buckets",
                             "the range has more than " + std::to_string(buckets_max) + " steps; use a longer step",
                             "step");
  const bool by_calendar = step.back() == 'd';
  const auto first_day = by_calendar ? common::day_of(from_ms(range.from_ms), zone) : common::day{};
  const auto last_day =
      by_calendar ? common::day_of(from_ms(range.until_ms), zone) + std::chrono::days{1} : common::day{};
  std::vector<std::int64_t> boundaries;
  for (std::int64_t i = 0; boundaries.empty() || boundaries.back() < range.until_ms; ++i)
    boundaries.push_back(by_calendar ? to_ms(common::beginning_of(
                                           std::min(first_day + std::chrono::days{i * count_of(step)}, last_day), zone))
                                     : floor_to(range.from_ms, length_ms) + i * length_ms);
  return boundaries;
}

result<std::vector<bucket>> read_buckets(const device_reader& reader, const series_name& series, time_range range,
                                         const std::vector<std::int64_t>& boundaries) {
  pieces_by_resolution pieces;
  for (std::size_t i = 0; i + 1 < boundaries.size(); ++i) {
    const time_range step{snapped(std::max(boundaries[i], range.from_ms), reader.horizons()),
                          snapped(std::min(boundaries[i + 1], range.until_ms), reader.horizons())};
    // A step that is finer than the remaining data is reported at the start of that minute or hour.
    const bool widened = boundaries[i] - step.from_ms >= boundaries[i + 1] - boundaries[i];
    cut(step, widened ? step.from_ms : boundaries[i], 0, pieces);
    if (i + 2 == boundaries.size())
      widen_end(range.until_ms, {boundaries[i], boundaries[i + 1]}, reader.horizons(), pieces);
  }
  const auto& [hours, minutes, rest] = pieces;
  std::vector<piece> finer(minutes.size() + rest.size());
  const auto start_of = [](const piece& one) { return one.range.from_ms; };
  std::ranges::merge(minutes, rest, finer.begin(), {}, start_of, start_of);

  std::vector<bucket> totals;
  BV_ASSIGN(const auto open, reader.open_changes(series, range));
  BV_TRY(add_tier<bucket>(reader, series, hour_tier, open.erased, hours, totals));
  BV_TRY(add_tier<bucket>(reader, series, minute_tier, open.erased, minutes, totals));
  BV_TRY(add_tier<sample>(reader, series, sparse_tier, open.erased, finer, totals));
  BV_TRY(add_tier<sample>(reader, series, dense_tier, open.erased, rest, totals));
  add_entries(open.hours, hours, totals);
  add_entries(open.minutes, minutes, totals);
  add_entries(open.added, hours, totals);
  add_entries(open.added, finer, totals);
  normalize(totals);
  return totals;
}

}  // namespace bv::telemetry
