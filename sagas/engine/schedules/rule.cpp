// A zone's history is a sequence of periods with a constant offset from UTC. Within one, local time maps to instants
// one to one, so the search is plain date arithmetic. Clock changes matter only at the start of a period.
#include "sagas/engine/schedules/rule.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <optional>
#include <string>

#include "base/mutation.hpp"
#include "runtime/common/zone_suggestion.hpp"

namespace bv::sagas::schedule {
namespace {

namespace chrono = std::chrono;
using chrono::sys_seconds;

constexpr chrono::seconds one_second{1};
constexpr timestamp last_time = timestamp{} + chrono::sys_days{chrono::year{2260} / 12 / 31}.time_since_epoch();

sys_seconds to_seconds(timestamp time) { return sys_seconds{chrono::floor<chrono::seconds>(duration{time.ns})}; }
timestamp to_timestamp(sys_seconds time) { return timestamp{} + time.time_since_epoch(); }

bool matches_day(const calendar_pattern& pattern, chrono::sys_days day) {
  const chrono::year_month_day date{day};
  if (!pattern.months[static_cast<unsigned>(date.month())]) return false;
  const auto number = static_cast<unsigned>(date.day());
  const auto days_left = static_cast<unsigned>((date.year() / date.month() / chrono::last).day()) - number;
  const auto weekday = chrono::weekday{day}.c_encoding();
  const bool is_last_workday = weekday >= 1 && weekday <= 5 && days_left <= (weekday == 5 ? 2U : 0U);
  return pattern.days[number] || pattern.days_before_last[days_left] || pattern.weekdays[(number - 1) / 7][weekday] ||
         (days_left < 7 && pattern.weekdays[calendar_pattern::last_week][weekday]) ||
         (pattern.last_workday && is_last_workday) ||
         (pattern.clamps_days && days_left == 0 && (pattern.days >> number).any());
}

/// The first match in [from, end). All three are local times.
std::optional<sys_seconds> first_match(const calendar_pattern& pattern, sys_seconds from, sys_seconds end) {
  for (auto time = chrono::ceil<chrono::minutes>(from); time < end;) {
    const auto day = chrono::floor<chrono::days>(time);
    if (matches_day(pattern, day))
      for (; time < end && time < day + chrono::days{1}; time += chrono::minutes{1})
        if (pattern.minutes[static_cast<std::size_t>((time - day).count())]) return time;
    time = day + chrono::days{1};
  }
  return std::nullopt;
}

/// In these 28 years, each month begins on each day of the week, with each of its lengths.
bool ever_matches(const calendar_pattern& pattern) {
  return first_match(pattern, chrono::sys_days{chrono::year{2000} / 1 / 1},
                     chrono::sys_days{chrono::year{2028} / 1 / 1})
      .has_value();
}

/// How many times there are up to `time`.
std::int64_t count_through(const interval_pattern& pattern, timestamp time) {
  const auto elapsed = to_seconds(std::min(time, last_time)) - pattern.origin;
  return elapsed.count() < 0 ? 0 : elapsed / pattern.length + 1;
}

}  // namespace

result<time_rule> time_rule::parse(std::string_view text, std::string_view zone) {
  BV_ASSIGN(const auto pattern, parse_pattern(text));
  if (const auto* calendar = std::get_if<calendar_pattern>(&pattern); calendar && !ever_matches(*calendar))
    return failure(error_kind::invalid, "schedule_rule_invalid",
                   "the rule never fires, because none of its months has such a day of the month", "rule");
  auto found = common::time_zone::find(zone.empty() ? "UTC" : zone);
  if (!found)
    return failure(error_kind::invalid, "schedule_zone_unknown",
                   "there is no time zone '" + std::string(zone) + "'; use an IANA name such as " +
                       std::string(common::suggested_zone(zone)),
                   "zone");
  return time_rule(pattern, *std::move(found));
}

void time_rule::scan(timestamp after, timestamp through, const std::function<bool(timestamp)>& visit) const {
  if (const auto* interval = std::get_if<interval_pattern>(&pattern_)) {
    for (auto index = count_through(*interval, after), end = count_through(*interval, through); index < end; ++index)
      if (!visit(to_timestamp(interval->origin + index * interval->length))) return;
    return;
  }
  const auto& pattern = std::get<calendar_pattern>(pattern_);
  const auto scan_end = to_seconds(std::min(through, last_time)) + one_second;
  for (auto from = to_seconds(after) + one_second; from < scan_end;) {
    const auto period = zone_.period_at(from);
    const auto end = std::min(period.end, scan_end);
    const auto jump = pattern.every_hour ? chrono::seconds{} : period.offset - period.previous_offset;
    if (jump.count() < 0 && !mutated("repeated-local-time-fires-twice")) from = std::max(from, period.begin - jump);
    if (jump.count() > 0 && from == period.begin && !mutated("skipped-local-time-dropped") &&
        first_match(pattern, from + period.previous_offset, from + period.offset)) {
      if (!visit(to_timestamp(from))) return;
      from += one_second;
    }
    while (const auto local = first_match(pattern, from + period.offset, end + period.offset)) {
      if (!visit(to_timestamp(*local - period.offset))) return;
      from = *local - period.offset + one_second;
    }
    from = end;
  }
}

std::vector<timestamp> time_rule::next_times(timestamp after, std::size_t count) const {
  std::vector<timestamp> times;
  if (count == 0) return times;
  scan(after, last_time, [&](timestamp time) {
    times.push_back(time);
    return times.size() < count;
  });
  return times;
}

time_summary time_rule::times_between(timestamp after, timestamp through, std::size_t latest_max) const {
  time_summary summary;
  // A short interval can have billions of times, so those that are not listed are only counted.
  if (const auto* interval = std::get_if<interval_pattern>(&pattern_)) {
    const auto begin = count_through(*interval, after);
    const auto unlisted = count_through(*interval, through) - begin - static_cast<std::int64_t>(latest_max);
    if (unlisted > 0) {
      summary.count = static_cast<std::uint64_t>(unlisted);
      summary.first = to_timestamp(interval->origin + begin * interval->length);
      after = to_timestamp(interval->origin + (begin + unlisted - 1) * interval->length);
    }
  }
  std::deque<timestamp> latest;
  scan(after, through, [&](timestamp time) {
    if (summary.count == 0) summary.first = time;
    ++summary.count;
    latest.push_back(time);
    if (latest.size() > latest_max) latest.pop_front();
    return true;
  });
  summary.latest.assign(latest.begin(), latest.end());
  return summary;
}

result<timestamp> next_time(std::string_view rule, std::string_view zone, timestamp after) {
  BV_ASSIGN(const auto parsed, time_rule::parse(rule, zone));
  const auto times = parsed.next_times(after, 1);
  if (times.empty())
    return failure(error_kind::invalid, "schedule_rule_invalid", "the rule has no time after " + to_rfc3339(after),
                   "rule");
  return times.front();
}

}  // namespace bv::sagas::schedule
