#include "tools/server/lua/interpreter/values/dates.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "runtime/common/calendar.hpp"
#include "runtime/common/zone_suggestion.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

/// Looking up a time zone takes about as long as this many instructions.
constexpr std::uint64_t zone_lookup_steps = 1000;

[[noreturn]] void raise_date_usage(lua_State* in, std::string_view usage) {
  raise_invalid(in, "wrong_type", "write " + std::string(usage));
}

std::string_view zone_argument(lua_State* in, int index, std::string_view usage) {
  machine::of(in).charge(in, zone_lookup_steps);
  if (lua_isnoneornil(in, index)) return "UTC";
  if (lua_type(in, index) != LUA_TSTRING) raise_date_usage(in, usage);
  return text_at(in, index);
}

struct date_part {
  const char* name;
  char directive;  ///< of strftime
  std::size_t digits;
  std::int64_t value;
};

/// The instant in the first argument, as the calendar and the clock show it in a zone.
std::array<date_part, 7> local_parts(lua_State* in, int zone_index, std::string_view usage) {
  namespace chrono = std::chrono;
  const auto instant = instant_at(in, 1);
  if (!instant) raise_date_usage(in, usage);
  const auto name = zone_argument(in, zone_index, usage);
  const auto zone = common::time_zone::find(name);
  if (!zone)
    raise_invalid(in, "script_failed",
                  "there is no time zone '" + std::string(name) + "': use a name such as \"" +
                      std::string(common::suggested_zone(name)) + "\"");
  const chrono::sys_seconds utc{chrono::floor<chrono::seconds>(duration{instant->ns})};
  const auto local = utc + zone->period_at(utc).offset;
  const auto midnight = chrono::floor<chrono::days>(local);
  const chrono::year_month_day date(midnight);
  const chrono::hh_mm_ss time(local - midnight);
  return {{{"year", 'Y', 4, static_cast<int>(date.year())},
           {"month", 'm', 2, static_cast<unsigned>(date.month())},
           {"day", 'd', 2, static_cast<unsigned>(date.day())},
           {"hour", 'H', 2, time.hours().count()},
           {"minute", 'M', 2, time.minutes().count()},
           {"second", 'S', 2, time.seconds().count()},
           {"weekday", 'u', 1, chrono::weekday(midnight).iso_encoding()}}};
}

int time_parts(lua_State* in) {
  const auto parts = local_parts(in, 2, R"(time_parts(INSTANT, "Europe/Berlin"))");
  lua_createtable(in, 0, static_cast<int>(parts.size()));
  for (const auto& part : parts) {
    lua_pushinteger(in, part.value);
    lua_setfield(in, -2, part.name);
  }
  return 1;
}

int format_time(lua_State* in) {
  constexpr std::string_view usage = R"(format_time(INSTANT, "%Y-%m-%d", "Europe/Berlin"))";
  if (lua_type(in, 2) != LUA_TSTRING) raise_date_usage(in, usage);
  const auto parts = local_parts(in, 3, usage);
  const auto format = text_at(in, 2);
  machine::of(in).charge(in, format.size());
  std::string text;
  for (std::size_t position = 0; position < format.size(); ++position) {
    const bool is_directive = format[position] == '%';
    if (is_directive) ++position;
    const char letter = position < format.size() ? format[position] : '\0';
    if (!is_directive || letter == '%') {
      text += letter;
      continue;
    }
    const auto* const part = std::ranges::find(parts, letter, &date_part::directive);
    if (part == parts.end()) raise_invalid(in, "script_failed", "format_time knows %Y, %m, %d, %H, %M, %S, %u and %%");
    const auto digits = std::to_string(part->value);
    text.append(part->digits - std::min(part->digits, digits.size()), '0').append(digits);
  }
  push_text(in, text);
  return 1;
}

int next_rule_time(lua_State* in) {
  constexpr std::string_view usage = R"(next_time("0 9 1 * *", "Europe/Berlin", INSTANT))";
  const auto after = instant_at(in, 3);
  if (lua_type(in, 1) != LUA_TSTRING || !after) raise_date_usage(in, usage);
  const auto next = sagas::schedule::next_time(text_at(in, 1), zone_argument(in, 2, usage), *after);
  if (!next) raise_invalid(in, "script_failed", next.error().message);
  push_instant(in, *next);
  return 1;
}

}  // namespace

void open_dates(lua_State* in) {
  set_functions(in, {{"next_time", next_rule_time}, {"time_parts", time_parts}, {"format_time", format_time}});
}

}  // namespace bv::repl
