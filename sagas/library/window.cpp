// Time is cut into panes of equal length, and a window is the merge of its panes (ADR 0052).
//
// Each key has a ring of keep / pane + 1 slots, and pane n is stored in slot n modulo that number. A newer pane
// replaces an older one, but never the reverse. A slot therefore ends up with all samples of its newest pane, in
// whichever order the events arrive, and nothing has to be deleted.
//
//   \1/<tenant>/<series>/<pane in seconds: 3><slots: 2><size of key: 2><key><slot: 2>
//       <pane number: 8>, and for each measure <size of name: 1><name><count: 8><sum: 8><min: 8><max: 8>
//
// No tenant starts with \1, so a read model's own scans do not meet these rows.
#include <algorithm>
#include <array>
#include <bitvelocity/rows.hpp>
#include <bitvelocity/window.hpp>

#include "base/mutation.hpp"
#include "runtime/common/calendar.hpp"
#include "runtime/common/rows.hpp"

namespace bv {
namespace {

namespace window_limits {
constexpr std::int64_t kept_panes_max = 10'080, merged_panes_max = 100'000;
constexpr std::size_t count_max = 2'000, measures_max = 256, name_bytes_max = 64, key_bytes_max = 1'000;
/// From 1970 in either direction. It is a little less than a timestamp can hold.
constexpr std::int64_t seconds_max = 9'000'000'000;
}  // namespace window_limits

constexpr duration window_second = std::chrono::seconds{1}, window_day = std::chrono::days{1};

tl::unexpected<error> invalid_window(const window_series& series, std::string message) {
  return failure(error_kind::invalid, "window_invalid", std::move(message), "windows " + std::string(series.name));
}

/// Never negative, for a positive divisor.
std::int64_t floor_remainder(std::int64_t number, std::int64_t divisor) {
  const auto remainder = number % divisor;
  return remainder < 0 ? remainder + divisor : remainder;
}

std::int64_t floor_quotient(std::int64_t number, std::int64_t divisor) {
  return number / divisor - (number % divisor < 0 ? 1 : 0);
}

/// Appends the lowest bytes of the number, the most significant first.
template <class Buffer>
void append_big_endian(Buffer& buffer, std::int64_t number, std::size_t size_bytes) {
  std::array<char, sizeof number> digits{};
  for (std::size_t i = 0; i < size_bytes; ++i)
    digits[size_bytes - 1 - i] = static_cast<char>(static_cast<std::uint64_t>(number) >> (8 * i));
  buffer.append(std::string_view(digits.data(), size_bytes));
}

std::int64_t take_big_endian(bytes_view& data) {
  std::uint64_t number = 0;
  for (const char byte : data.substr(0, sizeof number)) number = number << 8U | static_cast<unsigned char>(byte);
  data.remove_prefix(sizeof number);
  return static_cast<std::int64_t>(number);
}

struct window_pane {
  std::int64_t number = 0;  ///< counted from 1970
  std::vector<window_summary> summaries;

  friend bytes encode(const window_pane& pane) {
    bytes data;
    append_big_endian(data, pane.number, sizeof pane.number);
    for (const auto& summary : pane.summaries) {
      data.append(1, static_cast<char>(summary.name.size())).append(summary.name);
      for (const auto value : {summary.count, summary.sum, summary.min, summary.max})
        append_big_endian(data, value, sizeof value);
    }
    return data;
  }

  friend result<void> decode(bytes_view data, window_pane& pane) {
    const auto corrupt = [] { return failure(error_kind::internal, "window_invalid", "a stored pane is truncated"); };
    if (data.size() < sizeof pane.number) return corrupt();
    pane.number = take_big_endian(data);
    while (!data.empty()) {
      const std::size_t name_bytes = static_cast<unsigned char>(data.front());
      if (data.size() < 1 + name_bytes + 4 * sizeof(std::int64_t)) return corrupt();
      auto& summary = pane.summaries.emplace_back();
      summary.name = data.substr(1, name_bytes);
      data.remove_prefix(1 + name_bytes);
      for (auto* value : {&summary.count, &summary.sum, &summary.min, &summary.max}) *value = take_big_endian(data);
    }
    return {};
  }
};

result<void> merge_summary(const window_series& series, std::vector<window_summary>& sorted,
                           const window_summary& more) {
  const auto found = std::ranges::lower_bound(sorted, more.name, {}, &window_summary::name);
  if (found == sorted.end() || found->name != more.name) {
    if (sorted.size() == window_limits::measures_max)
      return invalid_window(series, "a window can have at most 256 measures; put varying names into the key");
    sorted.insert(found, more);
    return {};
  }
  found->count += more.count;
  // Unlike saturation or an error, wrapping does not depend on the order.
  found->sum = static_cast<std::int64_t>(static_cast<std::uint64_t>(found->sum) + static_cast<std::uint64_t>(more.sum));
  found->min = std::min(found->min, more.min);
  found->max = std::max(found->max, more.max);
  return {};
}

/// The slots of one key of a valid series.
struct pane_ring {
  const window_series& series;
  std::string_view tenant, key;
  std::int64_t size = series.keep / series.pane + 1;

  [[nodiscard]] std::int64_t pane_at(timestamp time) const { return floor_quotient(time.ns, series.pane.count()); }

  [[nodiscard]] common::key_buffer slot_key(std::int64_t slot) const {
    common::key_buffer buffer('\1', {tenant, series.name, ""});
    append_big_endian(buffer, (series.pane / window_second) << 32 | size << 16 | std::ssize(key), 7);
    append_big_endian(buffer.append(key), slot, 2);
    return buffer;
  }

  /// What the slots of the panes from `first` until before `last` hold, oldest first. It may be other panes.
  [[nodiscard]] result<std::vector<window_pane>> scan(const runtime::projection_view& view, std::int64_t first,
                                                      std::int64_t last) const {
    std::vector<window_pane> panes;
    result<void> decoded;
    const auto visit = [&](bytes_view, bytes_view value) {
      decoded = decode(value, panes.emplace_back());
      return decoded.has_value();
    };
    auto begin = floor_remainder(first, size);
    for (auto left = std::min(last - first, size); left > 0; begin = 0) {
      const auto end = std::min(begin + left, size);
      BV_TRY(view.scan(slot_key(begin).view(), slot_key(end).view(), false, visit));
      BV_TRY(decoded);
      left -= end - begin;
    }
    std::ranges::sort(panes, {}, &window_pane::number);
    return panes;
  }
};

result<void> check_window_key(const window_series& series, std::string_view key) {
  if (key.size() > window_limits::key_bytes_max) return invalid_window(series, "a key must not exceed 1,000 bytes");
  return series.check();
}

result<void> check_window_query(const window_series& series, const window_query& query, duration step) {
  const auto is_multiple = [](duration span, duration unit) { return span >= unit && span % unit == duration{}; };
  if (!is_multiple(query.size, series.pane) || !is_multiple(step, series.pane) ||
      std::max(query.size, step) > series.keep)
    return invalid_window(series, "`size` and `step` must be multiples of `pane`, and at most `keep`");
  if (query.count < 1 || query.count > window_limits::count_max ||
      static_cast<std::int64_t>(query.count) * (query.size / series.pane) > window_limits::merged_panes_max)
    return invalid_window(series, "`count` must be 1 to 2,000, and the windows may have 100,000 panes in all");
  if (query.zone.empty()) return {};
  if (!is_multiple(query.size, window_day) || !is_multiple(step, window_day))
    return invalid_window(series, "with a `zone`, `size` and `step` must be whole days");
  if (!common::is_time_zone(query.zone))
    return invalid_window(series, "`zone` must be an IANA time zone, such as Europe/Berlin");
  return {};
}

/// The query's windows, without summaries. The arithmetic is in seconds of local time, in which all days are equal.
result<std::vector<time_window>> lay_out_windows(const window_series& series, const window_query& query,
                                                 timestamp now) {
  constexpr std::int64_t day_s = window_day / window_second, first_monday_s = 4 * day_s;
  const auto step = query.step == duration{} ? query.size : query.step;
  BV_TRY(check_window_query(series, query, step));
  const std::int64_t size_s = query.size / window_second, step_s = step / window_second;
  const auto at = query.at.value_or(now);
  const std::int64_t at_s = query.zone.empty() ? floor_quotient(at.ns, window_second.count())
                                               : common::day_of(at, query.zone).time_since_epoch().count() * day_s;
  const auto last_end_s = at_s - floor_remainder(at_s - first_monday_s, step_s) + step_s;
  const auto first_end_s = last_end_s - static_cast<std::int64_t>(query.count - 1) * step_s;
  if (first_end_s - size_s < -window_limits::seconds_max || last_end_s > window_limits::seconds_max)
    return invalid_window(series, "the windows must lie between the years 1685 and 2254");

  const auto to_time = [&](std::int64_t local_s) {
    if (query.zone.empty()) return timestamp{} + std::chrono::seconds{local_s};
    return common::beginning_of(common::day{std::chrono::days{local_s / day_s}}, query.zone);
  };
  std::vector<time_window> windows;
  windows.reserve(query.count);
  for (auto end_s = first_end_s; end_s <= last_end_s; end_s += step_s) {
    const auto begin = to_time(end_s - size_s), end = to_time(end_s);
    if (begin.ns % series.pane.count() != 0 || end.ns % series.pane.count() != 0)
      return invalid_window(series, "midnight in this zone lies inside a pane; use a `pane` that divides 15 minutes");
    windows.push_back({begin, end});
  }
  return windows;
}

}  // namespace

window_summary time_window::of(std::string_view name) const {
  const auto found = std::ranges::find(summaries, name, &window_summary::name);
  return found == summaries.end() ? window_summary{std::string(name)} : *found;
}

result<void> window_series::check() const {
  if (name.empty() || name.find('/') != name.npos) return invalid_window(*this, "a series needs a name without '/'");
  if (pane < window_second || pane % window_second != duration{} || window_day % pane != duration{})
    return invalid_window(*this, "`pane` must be a whole number of seconds that divides a day");
  if (keep < pane || keep % pane != duration{} || keep / pane > window_limits::kept_panes_max)
    return invalid_window(*this, "`keep` must be a multiple of `pane`, and at most 10,080 panes");
  if (lateness_max && (*lateness_max < duration{} || *lateness_max > keep))
    return invalid_window(*this, "`lateness_max` must be between 0 and `keep`");
  return {};
}

bool window_series::is_too_late(event_time time) const {
  // The difference of two arbitrary times may not fit a signed number.
  const auto lateness_ns = static_cast<std::uint64_t>(time.recorded.ns) - static_cast<std::uint64_t>(time.occurred.ns);
  return time.occurred < time.recorded && lateness_ns > static_cast<std::uint64_t>(lateness_max.value_or(keep).count());
}

result<void> window_series::add(rows& all, std::string_view key, event_time time,
                                std::span<const window_sample> list) const {
  BV_TRY(check_window_key(*this, key));
  for (const auto& sample : list)
    if (sample.name.size() > window_limits::name_bytes_max)
      return invalid_window(*this, "the name of a measure must not exceed 64 bytes");
  if (list.empty() || is_too_late(time)) return {};

  const pane_ring ring{*this, all.tenant_, key};
  const auto number = ring.pane_at(std::min(time.occurred, time.recorded));
  const auto slot = ring.slot_key(floor_remainder(number, ring.size));
  BV_ASSIGN(const auto row, common::edit_row<window_pane>(all.all_, slot.view()));
  auto& stored = row->value;
  if (row->existed && stored.number > number) return {};
  if (stored.number != number && !mutated("window-slot-not-cleared")) stored.summaries.clear();
  stored.number = number;
  for (const auto& [measure, value] : list)
    BV_TRY(merge_summary(*this, stored.summaries, {std::string(measure), 1, value, value, value}));
  all.all_.put_decoded(slot.view(), row);
  return {};
}

result<void> window_series::add(rows& all, std::string_view key, event_time time,
                                std::initializer_list<window_sample> list) const {
  return add(all, key, time, std::span<const window_sample>(list.begin(), list.size()));
}

result<void> window_series::remove(rows& all, std::string_view key) const {
  BV_TRY(check_window_key(*this, key));
  const pane_ring ring{*this, all.tenant_, key};
  for (std::int64_t i = 0; i < ring.size; ++i) {
    const auto slot = ring.slot_key(i);
    BV_ASSIGN(const auto stored, all.all_.get(slot.view()));
    if (stored) all.all_.remove(bytes(slot.view()));
  }
  return {};
}

result<std::vector<time_window>> window_series::read(const table& all, std::string_view key,
                                                     const window_query& query) const {
  BV_TRY(check_window_key(*this, key));
  BV_ASSIGN(auto windows, lay_out_windows(*this, query, all.now()));
  const pane_ring ring{*this, all.tenant_, key};
  auto oldest_kept = ring.pane_at(all.now()) - (ring.size - 1);
  const auto first = std::max(ring.pane_at(windows.front().begin), oldest_kept);
  BV_ASSIGN(const auto panes, ring.scan(all.all_, first, ring.pane_at(windows.back().end)));
  // A node whose clock is ahead of this one may have reused slots already.
  if (!panes.empty()) oldest_kept = std::max(oldest_kept, panes.back().number - (ring.size - 1));

  for (auto& window : windows) {
    const auto begin = ring.pane_at(window.begin), end = ring.pane_at(window.end);
    window.is_expired = begin < oldest_kept;
    if (window.is_expired) continue;
    auto next = std::ranges::lower_bound(panes, begin, {}, &window_pane::number);
    for (; next != panes.end() && next->number < end; ++next)
      for (const auto& summary : next->summaries) BV_TRY(merge_summary(*this, window.summaries, summary));
  }
  return windows;
}

}  // namespace bv
