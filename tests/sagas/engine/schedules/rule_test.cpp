// covers: sagas/engine/schedules/pattern.cpp
#include "sagas/engine/schedules/rule.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>

#include "runtime/random.hpp"

namespace bv::sagas::schedule {
namespace {

using namespace std::chrono_literals;

time_rule valid_rule(const std::string& text, const std::string& zone = {}) {
  auto rule = time_rule::parse(text, zone);
  if (!rule) FAIL(text, ": ", describe(rule.error()));
  return *std::move(rule);
}

struct example {
  const char *rule, *zone, *after;
  const char* next;  ///< local times without seconds, separated by spaces
};

void check_examples(std::initializer_list<example> examples) {
  for (const auto& [text, zone, after, next] : examples) {
    const std::string expected = next;
    const auto rule = valid_rule(text, zone);
    const auto count = static_cast<std::size_t>(std::ranges::count(expected, ' ')) + 1;
    std::string found;
    for (const auto time : rule.next_times(parse_rfc3339(after).value(), count))
      found += (found.empty() ? "" : " ") + rule.zone().local_text(time).erase(16, 3);
    const auto title = std::string(text) + " in " + zone;
    CHECK_MESSAGE(found == expected, title);
  }
}

/// A random cron expression, with the values that it stands for.
struct random_cron {
  explicit random_cron(runtime::random_source& random) {
    const auto field = [&](std::set<unsigned>& values, unsigned min, unsigned max, unsigned any_percent) {
      const auto draw = [&](unsigned from, unsigned to) {
        return from + static_cast<unsigned>(random.below(to - from + 1));
      };
      if (random.below(100) < any_percent) {
        text += "* ";
        return;
      }
      for (auto items = draw(1, 3); items > 0; --items) {
        // Clocks change at night, so small values are more interesting.
        const auto first = draw(min, random.below(2) == 0 ? min + 3 : max);
        const auto last = random.below(2) == 0 ? first : draw(first, max), step = draw(1, 4);
        text += std::to_string(first) + (last == first ? "" : "-" + std::to_string(last) + "/" + std::to_string(step));
        text += items > 1 ? "," : " ";
        for (auto value = first; value <= last; value += step) values.insert(value);
      }
    };
    field(minutes, 0, 59, 10);
    field(hours, 0, 23, 30);
    field(days, 1, 31, 75);
    field(months, 1, 12, 90);
    field(weekdays, 0, 7, 75);
  }

  [[nodiscard]] bool matches(std::chrono::sys_seconds local) const {
    const auto has = [](const std::set<unsigned>& values, auto value) {
      return values.empty() || values.contains(static_cast<unsigned>(value));
    };
    const auto day = std::chrono::floor<std::chrono::days>(local);
    const auto minute = (local - day) / 1min;
    if (!has(minutes, minute % 60) || !has(hours, minute / 60)) return false;
    const std::chrono::year_month_day date{day};
    const std::chrono::weekday weekday{day};
    const bool by_day = has(days, date.day());
    const bool by_weekday = has(weekdays, weekday.c_encoding()) || has(weekdays, weekday.iso_encoding());
    return has(months, date.month()) &&
           (days.empty() || weekdays.empty() ? by_day && by_weekday : by_day || by_weekday);
  }

  std::string text;
  std::set<unsigned> minutes, hours, days, months, weekdays;  ///< empty for `*`
};

/// Watches a wall clock minute by minute. `clock` has its readings, from a day before the first minute that counts.
std::vector<std::size_t> reference_minutes(const random_cron& cron,
                                           const std::vector<std::chrono::sys_seconds>& clock) {
  const bool follows_clock = cron.hours.empty() || cron.hours.size() == 24;
  std::vector<std::size_t> fired;
  auto latest_seen = clock.front();
  for (std::size_t minute = 1; minute < clock.size(); ++minute) {
    bool fires = follows_clock && cron.matches(clock[minute]);
    for (; latest_seen < clock[minute]; latest_seen += 1min)
      fires = fires || (!follows_clock && cron.matches(latest_seen + 1min));
    if (fires && minute > 1440) fired.push_back(minute);
  }
  return fired;
}

}  // namespace

TEST_CASE("schedule rules: cron fields take names, lists, ranges, steps and shortcuts") {
  check_examples({
      {"0 9 1 * *", "Europe/Berlin", "2027-02-01T08:00:00Z", "2027-03-01T09:00+01:00 2027-04-01T09:00+02:00"},
      {"0 9 1 * *", "", "2027-02-01T08:59:59.999Z", "2027-02-01T09:00Z"},
      {" 5/20\t8-9 * jan,DEC  * ", "", "2027-01-31T09:10:00Z", "2027-01-31T09:25Z 2027-01-31T09:45Z 2027-12-01T08:05Z"},
      {"0 0 ? * FRI-SUN", "", "2027-01-01T00:00:00Z", "2027-01-02T00:00Z 2027-01-03T00:00Z 2027-01-08T00:00Z"},
      {"0 0 * * 7", "", "2027-01-01T00:00:00Z", "2027-01-03T00:00Z 2027-01-10T00:00Z"},
      {"0 0 * * 1/2", "", "2027-01-01T00:00:00Z",
       "2027-01-04T00:00Z 2027-01-06T00:00Z 2027-01-08T00:00Z 2027-01-11T00:00Z"},
      {"0 0 13 * friday", "", "2027-01-02T00:00:00Z", "2027-01-08T00:00Z 2027-01-13T00:00Z 2027-01-15T00:00Z"},
      {"0 0 31 2 MON", "", "2027-01-01T00:00:00Z", "2027-02-01T00:00Z"},
      {"0 0 * * MON#2,5L", "", "2027-01-01T00:00:00Z", "2027-01-11T00:00Z 2027-01-29T00:00Z 2027-02-08T00:00Z"},
      {"0 0 * 2 MON#5", "", "2027-01-01T00:00:00Z", "2044-02-29T00:00Z 2072-02-29T00:00Z"},
      {"0 0 LW * *", "", "2027-01-01T00:00:00Z", "2027-01-29T00:00Z 2027-02-26T00:00Z 2027-03-31T00:00Z"},
      {"0 0 31 * *", "", "2027-01-31T00:00:00Z", "2027-03-31T00:00Z 2027-05-31T00:00Z"},
      {"0 0 29 2 *", "", "2095-01-01T00:00:00Z", "2096-02-29T00:00Z 2104-02-29T00:00Z"},
      {"@weekly", "Asia/Kathmandu", "2027-01-01T00:00:00Z", "2027-01-03T00:00+05:45"},
  });
}

TEST_CASE("schedule rules: calendar rules use the last day of a short month") {
  check_examples({
      {"every month on day 31 at 09:00", "", "2028-01-31T09:00:00Z",
       "2028-02-29T09:00Z 2028-03-31T09:00Z 2028-04-30T09:00Z"},
      {"every month on days 30 and 31", "", "2027-02-01T00:00:00Z", "2027-02-28T00:00Z 2027-03-30T00:00Z"},
      {"every year on February 29", "", "2027-01-01T00:00:00Z", "2027-02-28T00:00Z 2028-02-29T00:00Z"},
      {"every year on 1st jul at 6:30", "", "2027-01-01T00:00:00Z", "2027-07-01T06:30Z"},
      {"every day at 08:15, 17:45", "", "2027-01-01T09:00:00Z", "2027-01-01T17:45Z 2027-01-02T08:15Z"},
      {"every weekday at 07:00", "", "2027-01-01T07:00:00Z", "2027-01-04T07:00Z"},
      {"Every Monday and Thursday", "", "2027-01-01T00:00:00Z", "2027-01-04T00:00Z 2027-01-07T00:00Z"},
      {"every month on the first day, the second tuesday and the last weekday", "", "2027-01-01T00:00:00Z",
       "2027-01-12T00:00Z 2027-01-29T00:00Z 2027-02-01T00:00Z"},
  });
}

TEST_CASE("schedule rules: intervals count elapsed time from 1970 or from their own origin") {
  check_examples({
      {"every 90 minutes", "", "2027-01-01T00:00:00Z", "2027-01-01T01:30Z 2027-01-01T03:00Z"},
      {"@every 5m", "", "2027-01-01T00:04:59Z", "2027-01-01T00:05Z"},
      {"every hour", "Europe/Berlin", "2027-10-30T23:30:00Z", "2027-10-31T02:00+02:00 2027-10-31T02:00+01:00"},
      {"every 2 weeks from 2027-03-15T09:00:00+01:00", "Europe/Berlin", "2027-01-01T00:00:00Z",
       "2027-03-15T09:00+01:00 2027-03-29T10:00+02:00"},
  });
  const auto start = parse_rfc3339("2027-01-01T00:00:00Z").value();
  const auto century = valid_rule("every second").times_between(start, start + 876'000h, 2);
  CHECK(century.count == 3'153'600'000);
  CHECK(century.first == start + 1s);
  CHECK(century.latest == std::vector{start + 876'000h - 1s, start + 876'000h});
}

// Each case is an input that another scheduler got wrong, with the report's number.
TEST_CASE("schedule rules: clock changes neither drop nor double a fixed time") {
  check_examples({
      // temporalio/temporal 8205: zero or two runs on those days.
      {"30 2 * * *", "Europe/Berlin", "2027-03-27T12:00:00Z", "2027-03-28T03:00+02:00 2027-03-29T02:30+02:00"},
      {"30 2 * * *", "Europe/Berlin", "2027-10-30T12:00:00Z", "2027-10-31T02:30+02:00 2027-11-01T02:30+01:00"},
      {"30 2 * * *", "Europe/Berlin", "2027-10-31T01:10:00Z", "2027-11-01T02:30+01:00"},
      // robfig/cron 541 and 12: a skipped day, and an hour that repeats forever.
      {"0 2 * * *", "US/Pacific", "2025-03-09T00:00:00Z", "2025-03-09T03:00-07:00 2025-03-10T02:00-07:00"},
      {"0 1 * * *", "America/Los_Angeles", "2014-11-02T00:00:00Z", "2014-11-02T01:00-07:00 2014-11-03T01:00-08:00"},
      // taichino/croniter 90: the result depended on the distance from the change.
      {"1 2 * * *", "Europe/Berlin", "2020-03-29T00:59:55Z", "2020-03-29T03:00+02:00 2020-03-30T02:01+02:00"},
      // systemd/systemd 8647 and kelektiv/node-cron 881: no runs in the repeated hour.
      {"*/30 * * * *", "Australia/Melbourne", "2024-04-06T15:15:00Z", "2024-04-07T02:30+11:00 2024-04-07T02:00+10:00"},
      // kelektiv/node-cron 919 and 118, jmrozanec/cron-utils 332: endless loops.
      {"0 1 30 3 *", "Europe/Lisbon", "2024-11-15T00:00:00Z", "2025-03-30T02:00+01:00"},
      {"0 12 11,26 * *", "America/Sao_Paulo", "2014-10-12T00:00:00Z", "2014-10-26T12:00-02:00"},
      {"@daily", "America/Santiago", "2018-08-11T12:00:00Z", "2018-08-12T01:00-03:00 2018-08-13T00:00-03:00"},
      // cronie-crond/cronie 218 and 217: a lost week, and a lost hour.
      {"0 12 * * 0", "Europe/Berlin", "2022-03-24T11:00:00Z", "2022-03-27T12:00+02:00"},
      {"* * * */3 *", "America/New_York", "2015-02-15T05:00:00Z", "2015-04-01T00:00-04:00"},
      // Times that fall together, a change of 30 minutes, and a skipped day.
      {"0,30 2,3 * * *", "Europe/Berlin", "2027-03-28T00:00:00Z", "2027-03-28T03:00+02:00 2027-03-28T03:30+02:00"},
      {"15 2 * * *", "Australia/Lord_Howe", "2027-10-02T00:00:00Z", "2027-10-03T02:30+11:00"},
      {"45 1 * * *", "Australia/Lord_Howe", "2027-04-03T00:00:00Z", "2027-04-04T01:45+11:00 2027-04-05T01:45+10:30"},
      {"0 9 * * *", "Pacific/Apia", "2011-12-29T20:00:00Z", "2011-12-31T00:00+14:00 2011-12-31T09:00+14:00"},
  });
}

TEST_CASE("schedule rules: month ends that other schedulers got wrong") {
  check_examples({
      // quartz-scheduler/quartz 1298, 1363 and 1392: `L` in months with fewer than 31 days.
      {"0 11 L * ?", "", "2017-02-28T05:00:00Z", "2017-02-28T11:00Z 2017-03-31T11:00Z"},
      {"15 23 L 9 ?", "Africa/Johannesburg", "2025-07-09T00:00:00Z", "2025-09-30T23:15+02:00"},
      {"0 23 L * ?", "Asia/Shanghai", "2025-08-31T15:00:00Z", "2025-09-30T23:00+08:00"},
      // spring-projects/spring-framework 26390, jmrozanec/cron-utils 151 and 69.
      {"0 * L * *", "", "2021-01-30T00:00:00Z", "2021-01-31T00:00Z"},
      {"15 10 L-2 * ?", "", "2017-01-30T00:00:00Z", "2017-02-26T10:15Z"},
      {"0 * * * 1-5", "", "2016-02-29T11:00:00Z", "2016-02-29T12:00Z"},
      // taichino/croniter 178: March 1 was lost.
      {"0 0 */10 * *", "", "2021-02-12T00:00:00Z", "2021-02-21T00:00Z 2021-03-01T00:00Z"},
  });
}

TEST_CASE("schedule rules: an error names the field and the cause") {
  const std::pair<const char*, const char*> cases[] = {
      {"", "5 fields"},
      {"0 0 9 1 * *", "not 6"},
      {"60 * * * *", "minute field, '60' is not a number from 0 to 59"},
      {"1,,2 * * * *", "minute field, ''"},
      {"*/90 * * * *", "use an interval"},
      {"*/0 * * * *", "step of '*/0'"},
      {"0 22-2 * * *", "hour field, the range '22-2' runs backwards"},
      {"0 1-2-3 * * *", "'1-2-3' is not a value"},
      {"0 0 15W * *", "day-of-month field, '15w'"},
      {"0 0 * JANUAR *", "month field, 'januar' is not a number from 1 to 12 or a name"},
      {"0 0 * * MON#6", "day-of-week field, 'mon#6' must end with #1 to #5"},
      {"0 0 * * L", "day-of-week field, 'l'"},
      {"0 0 30 2 *", "never fires"},
      {"0 0 31 4,6 *", "never fires"},
      {"0 0 L-30 2 *", "never fires"},
      {"@reboot", "'@reboot' is not one of"},
      {"every", "at the end"},
      {"every 0 seconds", "from 1 second"},
      {"every 99999999999 days", "from 1 second"},
      {"every 500ms", "not '500ms'"},
      {"every 3 months", "not 'months'"},
      {"every 2 days at 09:00", "not 'at'"},
      {"every 2 days from tomorrow", "not 'tomorrow'"},
      {"every month", "expected 'on'"},
      {"every month on day 32", "not '32'"},
      {"every year on april 31", "april has no day 31"},
      {"every day at 24:00", "00:00 to 23:59, not '24:00'"},
      {"every day at 9", "not '9'"},
  };
  for (const auto& [text, cause] : cases) {
    const auto rule = time_rule::parse(text, {});
    const auto problem = rule ? std::string(text) + " is accepted" : describe(rule.error());
    CHECK_MESSAGE((problem.starts_with("schedule_rule_invalid") && problem.find(cause) != problem.npos), problem);
  }
  CHECK(time_rule::parse("@daily", "Europe/Berln").error().code == "schedule_zone_unknown");
  CHECK_FALSE(schedule::next_time("@yearly", "", parse_rfc3339("2261-01-01T00:00:00Z").value()));
}

TEST_CASE("schedule rules: random cron expressions agree with a clock that is watched every minute") {
  const std::pair<const char*, const char*> changes[] = {
      {"Europe/Berlin", "2027-03-28"},       {"Europe/Berlin", "2027-10-31"},       {"America/New_York", "2060-11-07"},
      {"Australia/Lord_Howe", "2027-04-04"}, {"Australia/Lord_Howe", "2027-10-03"}, {"America/Sao_Paulo", "2017-10-15"},
      {"America/Sao_Paulo", "2018-02-18"},   {"America/Havana", "2027-11-07"},      {"Antarctica/Troll", "2027-10-31"},
      {"Pacific/Apia", "2011-12-30"},        {"Asia/Kathmandu", "2028-02-29"}};
  runtime::random_source random(41);
  std::size_t times_compared = 0;
  for (const auto& [zone, date] : changes) {
    const std::chrono::sys_seconds begin = common::parse_day(date).value() - std::chrono::days{3};
    const auto instant = [&](std::size_t minute) {
      return timestamp{} + begin.time_since_epoch() + std::chrono::minutes{minute};
    };
    const auto offsets = common::time_zone::find(zone).value();
    std::vector<std::chrono::sys_seconds> clock;
    for (auto time = begin; time < begin + std::chrono::days{5}; time += 1min)
      clock.push_back(time + offsets.period_at(time).offset);
    for (int round = 0; round < 40; ++round) {
      const random_cron cron(random);
      const auto rule = time_rule::parse(cron.text, zone);
      std::vector<timestamp> expected;
      for (const auto minute : reference_minutes(cron, clock)) expected.push_back(instant(minute));
      const auto found =
          rule ? rule->times_between(instant(1440), instant(clock.size() - 1), clock.size()) : time_summary{};
      const auto title = cron.text + "in " + zone + " around " + date;
      REQUIRE_MESSAGE((found.latest == expected), title);
      times_compared += expected.size();
      // The next time must not depend on where the search begins.
      for (int probe = 0; probe < 10 && !expected.empty(); ++probe) {
        const auto after = instant(3 * 1440 - 900 + random.below(1800)) + std::chrono::seconds{random.below(60)};
        if (const auto next = std::ranges::upper_bound(expected, after); next != expected.end())
          REQUIRE_MESSAGE((rule->next_times(after, 1).at(0) == *next), title);
      }
    }
  }
  CHECK(times_compared > 10'000);
}

TEST_CASE("schedule rules: random text is rejected or has a next time") {
  constexpr const char* parts[] = {"*",   "*",    "* ",         "0 ",     " ",         " ",        "1",    "7",
                                   "31",  "-",    "/",          ",",      "#",         "L",        "W",    "?",
                                   "mon", "feb",  "4294967295", "every ", "month on ", "year on ", "day ", "last ",
                                   "at ", "9:00", "s",          "from ",  "é"};
  runtime::random_source random(7);
  int accepted = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::string text = round % 2 == 0 ? "every " : "0 0 ";
    for (auto count = random.below(8); count > 0; --count) text += parts[random.below(std::size(parts))];
    const auto rule = time_rule::parse(text, {});
    if (!rule) continue;
    ++accepted;
    REQUIRE_MESSAGE(rule->next_times(timestamp{1}, 1).size() == 1, text);
  }
  CHECK(accepted > 50);
}

}  // namespace bv::sagas::schedule
