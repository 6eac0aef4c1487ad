#include "runtime/common/zones/zone_database.hpp"

#include <unicode/basictz.h>
#include <unicode/tztrans.h>

#include <fstream>
#include <map>
#include <mutex>
#include <sstream>
#include <string>
#include <utility>

namespace bv::common {
namespace {

using std::chrono::seconds;
using std::chrono::sys_days;
using std::chrono::sys_seconds;

constexpr std::string_view zone_directory = "/usr/share/zoneinfo/";

/// Excludes other directories, and entries that are not zones, such as `localtime` and `right/UTC`.
bool is_zone_file_name(std::string_view name) {
  constexpr std::string_view allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_+-/";
  return !name.empty() && name.front() >= 'A' && name.front() <= 'Z' && name.find_first_not_of(allowed) == name.npos &&
         name.find("//") == name.npos;
}

std::optional<zone_rules> system_zone(std::string_view name) {
  if (!is_zone_file_name(name)) return std::nullopt;
  const std::ifstream file(std::string(zone_directory).append(name), std::ios::binary);
  std::ostringstream contents;
  contents << file.rdbuf();
  return parse_zone_file(contents.str());
}

/// Stored settings can have names that only ICU knows, such as "PST" and "GMT+5:30".
std::optional<zone_rules> icu_zone(std::string_view name) {
  const std::unique_ptr<icu::TimeZone> zone(
      icu::TimeZone::createTimeZone(icu::UnicodeString::fromUTF8(std::string(name))));
  if (*zone == icu::TimeZone::getUnknown()) return std::nullopt;
  const auto to_date = [](sys_seconds time) { return static_cast<UDate>(time.time_since_epoch().count()) * 1000; };
  const auto offset_at = [&](sys_seconds time) {
    UErrorCode failed = U_ZERO_ERROR;
    std::int32_t standard_ms = 0, summer_ms = 0;
    zone->getOffset(to_date(time), false, standard_ms, summer_ms, failed);
    return seconds{(standard_ms + summer_ms) / 1000};
  };
  sys_seconds time = sys_days{std::chrono::year{1677} / 1 / 1};
  zone_rules rules{offset_at(time), {}};
  icu::TimeZoneTransition change;
  while (time < sys_days{last_zone_year / 12 / 31} &&
         static_cast<const icu::BasicTimeZone&>(*zone).getNextTransition(to_date(time), false, change)) {
    time = sys_seconds{seconds{static_cast<std::int64_t>(change.getTime() / 1000)}};
    rules.add(time, offset_at(time));
  }
  return rules;
}

}  // namespace

std::shared_ptr<const zone_rules> rules_of_zone(std::string_view name) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<const zone_rules>, std::less<>> cache;
  const std::lock_guard lock(mutex);
  if (const auto cached = cache.find(name); cached != cache.end()) return cached->second;
  auto rules = system_zone(name);
  const bool is_from_system = rules.has_value();
  if (!rules) rules = icu_zone(name);
  if (!rules) return nullptr;
  auto shared = std::make_shared<const zone_rules>(*std::move(rules));
  // ICU accepts any number of spellings of a fixed offset.
  if (is_from_system || !shared->changes.empty()) cache.emplace(name, shared);
  return shared;
}

}  // namespace bv::common
