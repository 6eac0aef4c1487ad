#include "actors/common/calendar.hpp"

#include <unicode/basictz.h>
#include <unicode/gregocal.h>

#include <memory>

namespace bv::common {
namespace {

using std::chrono::milliseconds;

std::unique_ptr<icu::TimeZone> zone_called(std::string_view name) {
  return std::unique_ptr<icu::TimeZone>(icu::TimeZone::createTimeZone(icu::UnicodeString::fromUTF8(std::string(name))));
}

UDate date_of(duration since_1970) { return static_cast<UDate>(std::chrono::floor<milliseconds>(since_1970).count()); }

}  // namespace

bool is_time_zone(std::string_view name) { return *zone_called(name) != icu::TimeZone::getUnknown(); }

day day_of(timestamp moment, std::string_view zone) {
  UErrorCode failed = U_ZERO_ERROR;
  std::int32_t standard_ms = 0, summer_ms = 0;
  zone_called(zone)->getOffset(date_of(duration{moment.ns}), false, standard_ms, summer_ms, failed);
  return day{std::chrono::floor<std::chrono::days>(duration{moment.ns} + milliseconds{standard_ms + summer_ms})};
}

timestamp beginning_of(day which, std::string_view zone) {
  UErrorCode failed = U_ZERO_ERROR;
  std::int32_t standard_ms = 0, summer_ms = 0;
  // Where clocks change at midnight there is none, or there are two: the offset before the change gives the first moment.
  static_cast<const icu::BasicTimeZone&>(*zone_called(zone))
      .getOffsetFromLocal(date_of(which.time_since_epoch()), UCAL_TZ_LOCAL_FORMER, UCAL_TZ_LOCAL_FORMER, standard_ms,
                          summer_ms, failed);
  return timestamp{} + which.time_since_epoch() - milliseconds{standard_ms + summer_ms};
}

std::optional<timestamp> moment_of(const local_time& at, std::string_view zone) {
  UErrorCode failed = U_ZERO_ERROR;
  icu::GregorianCalendar calendar(zone_called(zone).release(), icu::Locale::getRoot(), failed);
  calendar.setLenient(false);
  calendar.clear();
  calendar.set(at.year, at.month - 1, at.day, at.hour, at.minute, at.second);
  const auto since_1970_ms = calendar.getTime(failed);
  if (U_FAILURE(failed)) return std::nullopt;
  return timestamp{} + milliseconds{static_cast<std::int64_t>(since_1970_ms)};
}

std::string day_text(day which) { return to_rfc3339(timestamp{} + which.time_since_epoch()).substr(0, 10); }

std::optional<day> parse_day(std::string_view text) {
  const auto midnight = parse_rfc3339(std::string(text) + "T00:00:00Z");
  if (!midnight) return std::nullopt;
  return day{std::chrono::floor<std::chrono::days>(duration{midnight->ns})};
}

}  // namespace bv::common
