#include "runtime/common/calendar.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "runtime/common/zones/zone_database.hpp"

namespace bv::common {
namespace {

using std::chrono::seconds;
using std::chrono::sys_seconds;

std::shared_ptr<const zone_rules> rules_or_utc(std::string_view name) {
  auto rules = rules_of_zone(name);
  return rules ? rules : std::make_shared<const zone_rules>();
}

time_zone::period period_of_zone(const zone_rules& rules, sys_seconds moment) {
  constexpr std::chrono::years far{10'000};
  const auto& changes = rules.changes;
  const auto next = std::ranges::upper_bound(changes, moment, {}, &zone_rules::change::at);
  const auto passed = next - changes.begin();
  return {.begin = passed > 0 ? next[-1].at : sys_seconds{-far},
          .end = next != changes.end() ? next->at : sys_seconds{far},
          .offset = passed > 0 ? next[-1].offset : rules.first_offset,
          .previous_offset = passed > 1 ? next[-2].offset : rules.first_offset};
}

/// The first period whose clocks pass the local time, by showing or by skipping it.
time_zone::period first_period_past(const zone_rules& rules, sys_seconds local) {
  auto period = period_of_zone(rules, local - std::chrono::days{2});
  while (local - period.offset >= period.end) period = period_of_zone(rules, period.end);
  return period;
}

/// ICU also knows Java's three-letter names, in which BST is Bangladesh.
bool is_non_iana_abbreviation(std::string_view name) {
  constexpr std::array<std::string_view, 13> iana{"CET", "EET", "EST", "GMT", "HST", "MET", "MST",
                                                  "PRC", "ROC", "ROK", "UCT", "UTC", "WET"};
  return name.size() == 3 && std::ranges::find(iana, name) == iana.end();
}

}  // namespace

bool is_time_zone(std::string_view name) { return rules_of_zone(name) != nullptr; }

std::optional<time_zone> time_zone::find(std::string_view name) {
  if (is_non_iana_abbreviation(name)) return std::nullopt;
  time_zone zone;
  zone.rules_ = rules_of_zone(name);
  if (!zone.rules_) return std::nullopt;
  return zone;
}

time_zone::period time_zone::period_at(sys_seconds moment) const { return period_of_zone(*rules_, moment); }

std::string time_zone::local_text(timestamp moment) const {
  const std::chrono::sys_seconds second{std::chrono::floor<std::chrono::seconds>(duration{moment.ns})};
  const auto offset = std::chrono::round<std::chrono::minutes>(period_at(second).offset);
  auto text = to_rfc3339(moment + offset);
  if (offset.count() == 0) return text;
  text.back() = offset.count() < 0 ? '-' : '+';
  return text + to_rfc3339(timestamp{} + std::chrono::abs(offset)).substr(11, 5);
}

day day_of(timestamp moment, std::string_view zone) {
  const sys_seconds utc{std::chrono::floor<seconds>(duration{moment.ns})};
  return std::chrono::floor<std::chrono::days>(utc + period_of_zone(*rules_or_utc(zone), utc).offset);
}

timestamp beginning_of(day which, std::string_view zone) {
  const auto period = first_period_past(*rules_or_utc(zone), which);
  // Where clocks skip midnight, the day begins with the change.
  return timestamp{} + std::max(which - period.offset, period.begin).time_since_epoch();
}

std::optional<timestamp> moment_of(const local_time& at, std::string_view zone) {
  namespace chrono = std::chrono;
  const auto within = [](int value, int min, int max) { return value >= min && value <= max; };
  if (!within(at.year, 1678, 2261) || !within(at.month, 1, 12) || !within(at.day, 1, 31) || !within(at.hour, 0, 23) ||
      !within(at.minute, 0, 59) || !within(at.second, 0, 59))
    return std::nullopt;
  const auto date = chrono::year{at.year} / at.month / at.day;
  if (!date.ok()) return std::nullopt;
  const auto local = day{date} + chrono::hours{at.hour} + chrono::minutes{at.minute} + seconds{at.second};
  const auto rules = rules_or_utc(zone);
  auto period = first_period_past(*rules, local);
  // Of a time that clocks repeat, this is the later one.
  if (const auto next = period_of_zone(*rules, period.end); local - next.offset >= period.end) period = next;
  if (local - period.offset < period.begin) return std::nullopt;
  return timestamp{} + (local - period.offset).time_since_epoch();
}

std::string day_text(day which) { return to_rfc3339(timestamp{} + which.time_since_epoch()).substr(0, 10); }

std::optional<day> parse_day(std::string_view text) {
  const auto midnight = parse_rfc3339(std::string(text) + "T00:00:00Z");
  if (!midnight) return std::nullopt;
  return day{std::chrono::floor<std::chrono::days>(duration{midnight->ns})};
}

}  // namespace bv::common
