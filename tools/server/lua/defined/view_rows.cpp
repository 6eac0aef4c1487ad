#include "tools/server/lua/defined/view_rows.hpp"

#include <bitvelocity/rows.hpp>

#include "runtime/common/calendar.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/defined/row_keys.hpp"
#include "tools/server/lua/defined/row_scans.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

/// To get at a row takes as long as so many instructions, and one more for each of its bytes.
constexpr std::uint64_t steps_a_row = 500;
/// The same for a window of a result, and for a pane that is looked up.
constexpr std::uint64_t steps_per_window = 100;

const char rows_key = 0;  ///< its address, in the registry

/// The rows that a method is called on.
view_rows& rows_of(lua_State* in) {
  if (!lua_istable(in, 1) || lua_rawlen(in, 1) > 0 || lua_gettop(in) < 2)
    raise_invalid(in, "script_failed", "write rows:get(KEY), with a colon and a key");
  lua_rawgetp(in, LUA_REGISTRYINDEX, &rows_key);
  auto* rows = static_cast<view_rows*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  machine::of(in).charge(in, steps_a_row);
  return *rows;
}

/// What keys begin with whose first parts are the method's first argument.
bytes prefix_given(lua_State* in, const view_rows& rows) { return with_key_parts(bytes(rows.tenant) + '/', in, 2); }

bytes key_given(lua_State* in, const view_rows& rows) { return prefix_given(in, rows) + '.'; }

void push_row(lua_State* in, const view_rows& rows, std::string_view stored) {
  machine::of(in).charge(in, stored.size());
  push_json_text(in, stored, &rows.type, unknown_fields::omit);  // it may be of another revision
}

int get_row(lua_State* in) {
  const auto& rows = rows_of(in);
  const auto key = key_given(in, rows);
  const auto found = value_or_raise(in, rows.changed ? rows.changed->get(key) : rows.asked->get(key));
  found ? push_row(in, rows, *found) : lua_pushnil(in);
  return 1;
}

runtime::projection_rows& to_change(lua_State* in, const view_rows& rows) {
  if (!rows.changed) raise_invalid(in, "not_allowed", "a query cannot change rows");
  return *rows.changed;
}

int put_row(lua_State* in) {
  const auto& rows = rows_of(in);
  auto text = json_text_at(in, 3, rows.type, "a row");
  machine::of(in).charge(in, text.size());
  to_change(in, rows).put(key_given(in, rows), std::move(text));
  return 0;
}

int remove_row(lua_State* in) {
  const auto& rows = rows_of(in);
  to_change(in, rows).remove(key_given(in, rows));
  return 0;
}

int list_rows(lua_State* in) {
  push_row_list(in, rows_of(in));
  return 1;
}

int page_of_rows(lua_State* in) {
  push_row_page(in, rows_of(in));
  return 1;
}

/// Removes the series' name from the arguments, so that the key comes first, as in the other methods.
const window_series& take_series(lua_State* in, const view_rows& rows) {
  const auto found = rows.windows.find(lua_type(in, 2) == LUA_TSTRING ? text_at(in, 2) : "");
  if (found == rows.windows.end())
    raise_invalid(in, "window_invalid", "the first argument must be the name of one of the view's `windows`");
  lua_remove(in, 2);
  return found->second;
}

bytes window_key_given(lua_State* in, const view_rows& rows) {
  return prefix_given(in, rows).substr(rows.tenant.size() + 1);
}

timestamp window_time_at(lua_State* in, int index) {
  const auto time = instant_at(in, index);
  if (!time) raise_invalid(in, "wrong_type", "the time must be an instant");
  return *time;
}

/// rows:add_to_windows(series, key, values, occurred_at)
int add_to_windows(lua_State* in) {
  const auto& rows = rows_of(in);
  const auto& series = take_series(in, rows);
  const auto key = window_key_given(in, rows);
  const event_time time(lua_isnoneornil(in, 4) ? rows.now : window_time_at(in, 4), rows.now);
  constexpr std::string_view usage = "the values must be integers by name, as in {orders = 1, cents = total.minor}";
  if (!lua_istable(in, 3)) raise_invalid(in, "wrong_type", std::string(usage));
  std::vector<window_sample> samples;
  for (lua_pushnil(in); lua_next(in, 3) != 0; lua_pop(in, 1)) {
    if (lua_type(in, -2) != LUA_TSTRING || lua_isinteger(in, -1) == 0)
      raise_invalid(in, "wrong_type", std::string(usage));
    samples.push_back({text_at(in, -2), lua_tointeger(in, -1)});
  }
  bv::rows target(to_change(in, rows), rows.tenant);
  if (const auto added = series.add(target, key, time, samples); !added) raise(in, added.error());
  lua_pushboolean(in, series.is_too_late(time) ? 0 : 1);
  return 1;
}

/// rows:remove_windows(series, key)
int remove_windows(lua_State* in) {
  const auto& rows = rows_of(in);
  const auto& series = take_series(in, rows);
  machine::of(in).charge(in, steps_per_window * static_cast<std::uint64_t>(series.keep / series.pane));
  bv::rows target(to_change(in, rows), rows.tenant);
  if (const auto removed = series.remove(target, window_key_given(in, rows)); !removed) raise(in, removed.error());
  return 0;
}

/// Its `zone` refers to the table, which stays on the stack.
window_query window_query_given(lua_State* in) {
  constexpr std::string_view usage =
      "write the options as in {size = days(7), step = days(1), count = 30, at = INSTANT, zone = \"Europe/Berlin\"}";
  if (!lua_istable(in, 3)) raise_invalid(in, "wrong_type", std::string(usage));
  window_query query;
  for (lua_pushnil(in); lua_next(in, 3) != 0; lua_pop(in, 1)) {
    const auto name = lua_type(in, -2) == LUA_TSTRING ? text_at(in, -2) : "";
    const int value = lua_gettop(in);
    if (name == "size")
      query.size = span_argument(in, value);
    else if (name == "step")
      query.step = span_argument(in, value);
    else if (name == "at")
      query.at = window_time_at(in, value);
    else if (name == "count" && lua_isinteger(in, value) != 0)
      query.count = static_cast<std::size_t>(lua_tointeger(in, value));
    else if (name == "zone" && lua_type(in, value) == LUA_TSTRING)
      query.zone = text_at(in, value);
    else
      raise_invalid(in, "window_invalid", std::string(usage), std::string(name));
  }
  if (!query.zone.empty() && !common::is_time_zone(query.zone))
    raise_invalid(in, "time_zone_unknown", "`zone` must be an IANA time zone, such as Europe/Berlin");
  return query;
}

void push_window(lua_State* in, const time_window& window) {
  machine::of(in).charge(in, steps_per_window * (1 + window.summaries.size()));
  lua_createtable(in, 0, 7);
  push_instant(in, window.begin);
  lua_setfield(in, -2, "from");
  push_instant(in, window.end);
  lua_setfield(in, -2, "to");
  lua_pushboolean(in, window.is_expired ? 1 : 0);
  lua_setfield(in, -2, "expired");
  const auto set_by_measure = [&](const char* field, std::int64_t window_summary::*number) {
    lua_createtable(in, 0, static_cast<int>(window.summaries.size()));
    for (const auto& summary : window.summaries) {
      push_text(in, summary.name);
      lua_pushinteger(in, summary.*number);
      lua_rawset(in, -3);
    }
    lua_setfield(in, -2, field);
  };
  set_by_measure("count", &window_summary::count);
  set_by_measure("sum", &window_summary::sum);
  set_by_measure("min", &window_summary::min);
  set_by_measure("max", &window_summary::max);
}

/// rows:windows(series, key, options)
int read_windows(lua_State* in) {
  const auto& rows = rows_of(in);
  if (!rows.asked) raise_invalid(in, "not_allowed", "only queries can read windows");
  const auto& series = take_series(in, rows);
  const auto key = window_key_given(in, rows);
  const auto query = window_query_given(in);
  runtime::asking request;
  request.now = rows.now;
  const auto windows = value_or_raise(in, series.read(bv::table(*rows.asked, rows.tenant, request), key, query));
  machine::of(in).charge(in, query.count * static_cast<std::uint64_t>(query.size / series.pane));
  lua_createtable(in, static_cast<int>(windows.size()), 0);
  for (lua_Integer position = 0; const auto& window : windows) {
    push_window(in, window);
    lua_rawseti(in, -2, ++position);
  }
  return 1;
}

}  // namespace

void push_rows(lua_State* in, view_rows& rows) {
  lua_pushlightuserdata(in, &rows);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &rows_key);
  lua_createtable(in, 0, 8);
  set_functions(
      in, {{"get", get_row}, {"put", put_row}, {"remove", remove_row}, {"list", list_rows}, {"page", page_of_rows}});
  set_functions(in,
                {{"add_to_windows", add_to_windows}, {"remove_windows", remove_windows}, {"windows", read_windows}});
}

}  // namespace bv::repl
