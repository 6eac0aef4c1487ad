// covers: runtime/common/zones/zone_file.cpp
// covers: runtime/common/zones/zone_database.cpp
#include "runtime/common/calendar.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <ctime>
#include <fstream>
#include <sstream>

#include "runtime/common/local_text.hpp"
#include "runtime/common/zones/zone_file.hpp"

namespace common_tests {

using namespace bv;
using namespace bv::common;
using namespace std::chrono_literals;

TEST_CASE("calendar: days are as long as their zone has them") {
  const auto length = [](std::string_view text, std::string_view zone) {
    const auto which = *parse_day(text);
    return beginning_of(which + std::chrono::days{1}, zone) - beginning_of(which, zone);
  };
  CHECK(length("2026-03-29", "Europe/Berlin") == 23h);
  CHECK(length("2026-10-25", "Europe/Berlin") == 25h);
  CHECK(to_rfc3339(beginning_of(*parse_day("2026-11-21"), "Asia/Kathmandu")) == "2026-11-20T18:15:00Z");
}

TEST_CASE("calendar: a day begins with its first moment, also where clocks change at midnight") {
  for (const auto* zone : {"America/Havana", "America/Santiago", "Asia/Beirut", "Australia/Lord_Howe", "UTC"})
    for (auto which = *parse_day("2022-01-01"); day_text(which) != "2023-01-01"; ++which) {
      const auto first = beginning_of(which, zone);
      if (day_of(first, zone) != which || day_of(first - 1ns, zone) == which) FAIL(zone, " ", day_text(which));
    }
}

TEST_CASE("calendar: what is no day and no zone is told") {
  CHECK(is_time_zone("Asia/Tokyo"));
  CHECK_FALSE(is_time_zone("Europe/Leipzig"));
  CHECK_FALSE(is_time_zone(""));
  for (const auto* text : {"2026-02-30", "21.11.2026", "", "9999-01-01"}) CHECK_FALSE(parse_day(text).has_value());
}

TEST_CASE("calendar: time_zone finds three-letter names only if IANA has them") {
  for (const auto* name : {"UTC", "GMT", "CET", "EST"}) CHECK(time_zone::find(name).has_value());
  for (const auto* name : {"BST", "IST", "PST"}) {
    CHECK_FALSE(time_zone::find(name).has_value());
    CHECK(is_time_zone(name));  // stored settings may have them
  }
}

TEST_CASE("calendar: zones follow the laws that are newer than ICU's data") {
  const auto noon = parse_rfc3339("2027-07-01T12:00:00Z").value();
  for (const auto& [name, local] : {std::pair{"America/Mexico_City", "06:00:00-06:00"},
                                    {"Africa/Cairo", "15:00:00+03:00"},
                                    {"America/Nuuk", "11:00:00-01:00"},
                                    {"Asia/Almaty", "17:00:00+05:00"},
                                    {"America/Asuncion", "09:00:00-03:00"}})
    CHECK(time_zone::find(name).value().local_text(noon).substr(11) == local);
  CHECK(date_in("en", noon + 6h + 30min, "Asia/Almaty") == "July 1, 2027");
  CHECK(moment_of({2027, 7, 1, 6}, "America/Mexico_City") == noon);
}

TEST_CASE("calendar: every zone has the C library's offsets on both sides of each clock change") {
  using std::chrono::sys_seconds;
  const auto library_offset = [](sys_seconds time) {
    const std::time_t since_1970 = time.time_since_epoch().count();
    std::tm parts{};
    return std::chrono::seconds{localtime_r(&since_1970, &parts)->tm_gmtoff};
  };
  std::ifstream table("/usr/share/zoneinfo/zone1970.tab");
  int zones = 0;
  for (std::string line, name; std::getline(table, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream(line) >> name >> name >> name;
    setenv("TZ", name.c_str(), 1);
    tzset();
    const auto zone = time_zone::find(name).value();
    ++zones;
    for (sys_seconds time = day{1970y / 1 / 1}; time < day{2260y / 1 / 1}; time += std::chrono::days{170}) {
      const auto period = zone.period_at(time);
      const auto first = std::max<sys_seconds>(period.begin, day{1900y / 1 / 1});
      if (library_offset(time) != period.offset || library_offset(first) != period.offset ||
          (first == period.begin && library_offset(first - 1s) != period.previous_offset))
        FAIL(name, " ", time.time_since_epoch().count());
    }
  }
  unsetenv("TZ");
  tzset();
  CHECK(zones > 300);
}

// The built-in scenarios use no other zone with clock changes, so their known hashes hold wherever this passes.
TEST_CASE("calendar: Berlin changes its clocks on the last Sundays of March and October") {
  const auto berlin = time_zone::find("Europe/Berlin").value();
  for (auto year = 2019y; year < 2100y; ++year) {
    const auto summer = berlin.period_at(day{year / 7 / 1});
    REQUIRE(summer.begin == day{year / 3 / std::chrono::Sunday[std::chrono::last]} + 1h);
    REQUIRE(summer.end == day{year / 10 / std::chrono::Sunday[std::chrono::last]} + 1h);
    REQUIRE((summer.offset == 2h && summer.previous_offset == 1h));
  }
}

TEST_CASE("calendar: a skipped local time has no moment, and a repeated one has the later moment") {
  CHECK(!moment_of({2027, 3, 28, 2, 30}, "Europe/Berlin"));
  CHECK(to_rfc3339(moment_of({2027, 3, 28, 3}, "Europe/Berlin").value()) == "2027-03-28T01:00:00Z");
  CHECK(to_rfc3339(moment_of({2027, 10, 31, 2, 30}, "Europe/Berlin").value()) == "2027-10-31T01:30:00Z");
  for (const local_time& invalid : {local_time{2027, 2, 29}, {2027, 257, 1}, {2027, 1, 1, 24}, {2027, 1, 1, 0, 0, 60}})
    CHECK(!moment_of(invalid, "UTC"));
}

TEST_CASE("calendar: names that only ICU knows still work, and other files are not zones") {
  CHECK(to_rfc3339(beginning_of(day{2027y / 7 / 1}, "PST")) == "2027-07-01T07:00:00Z");
  CHECK(to_rfc3339(beginning_of(day{2027y / 1 / 1}, "PST")) == "2027-01-01T08:00:00Z");
  CHECK(to_rfc3339(beginning_of(day{2027y / 7 / 1}, "GMT+5:30")) == "2027-06-30T18:30:00Z");
  for (const auto* name : {"localtime", "posixrules", "right/UTC", "Europe", "Europe//Berlin", "Europe/../UTC"})
    CHECK_FALSE(is_time_zone(name));
}

TEST_CASE("zone file: each form of a footer's rule is read, and a damaged file is rejected") {
  std::ostringstream utc;
  utc << std::ifstream("/usr/share/zoneinfo/UTC", std::ios::binary).rdbuf();
  const auto whole = utc.str();
  const auto with_footer = [&](const std::string& footer) {
    return parse_zone_file(whole.substr(0, whole.rfind("UTC0")) + footer + "\n");
  };
  const auto changes_in_2028 = [&](const std::string& footer) {
    const auto rules = with_footer(footer).value();
    std::string text;
    for (const auto& change : rules.changes)
      if (change.at >= day{2028y / 1 / 1} && change.at < day{2029y / 1 / 1})
        text += to_rfc3339(timestamp{} + change.at.time_since_epoch()).substr(5, 12);
    return text;
  };
  CHECK(changes_in_2028("UTC0DST,J60/0,60/26:30") == "03-01T00:00:03-02T01:30:");
  CHECK(changes_in_2028("<+00>0<+02>-2,M2.5.2/-1,M10.1.0") == "02-28T23:00:10-01T00:00:");
  CHECK(changes_in_2028("UTC0DST,0/0,J365/25").empty());
  for (const auto* footer : {"UTC", "<UTC0", "UTC0DST", "UTC0DST,M13.1.0,J1", "UTC0DST,J0,J1", "UTC0DST,J1,J2,"})
    CHECK(!with_footer(footer));
  for (std::size_t size = 0; size < whole.size(); ++size) REQUIRE(!parse_zone_file(whole.substr(0, size)));
}

}  // namespace common_tests
