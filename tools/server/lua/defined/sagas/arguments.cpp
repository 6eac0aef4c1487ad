#include "tools/server/lua/defined/sagas/arguments.hpp"

#include <algorithm>
#include <boost/json/value.hpp>
#include <utility>

#include "base/schema/validation.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"

namespace bv::repl {

void raise_misuse(lua_State* in, std::string message) { raise_invalid(in, "script_failed", std::move(message)); }

void budget_for_payloads(lua_State* in, std::size_t size_bytes) {
  constexpr std::size_t budgets_max = 8, mebibyte = std::size_t{1} << 20;
  machine::of(in).scale_bounds(std::min(1 + size_bytes / mebibyte, budgets_max));
}

std::string_view string_argument(lua_State* in, int index, std::string_view usage) {
  if (lua_type(in, index) != LUA_TSTRING)
    raise_misuse(in,
                 "expected a string, not " + std::string(luaL_typename(in, index)) + ": write " + std::string(usage));
  return text_at(in, index);
}

bool has_options(lua_State* in, int index, std::initializer_list<std::string_view> known, std::string_view function) {
  if (lua_isnoneornil(in, index)) return false;
  const auto usage = [&] { return "the options of " + std::string(function) + " must be one table with named fields"; };
  if (!lua_istable(in, index)) raise_misuse(in, usage());
  for (lua_pushnil(in); lua_next(in, index) != 0; lua_pop(in, 1)) {
    if (lua_type(in, -2) != LUA_TSTRING) raise_misuse(in, usage());
    const auto key = text_at(in, -2);
    if (std::ranges::find(known, key) == known.end())
      raise_misuse(in, only_known({{key, nullptr}}, known, function).error().message);
  }
  return true;
}

std::int64_t count_option(lua_State* in, int index, const char* name, std::int64_t count_min, std::int64_t count_max) {
  const int type = lua_getfield(in, index, name);
  int is_integer = 0;
  const auto count = type == LUA_TNUMBER ? lua_tointegerx(in, -1, &is_integer) : 0;
  if (type != LUA_TNIL && (is_integer == 0 || count < count_min || count > count_max))
    raise_misuse(in, "`" + std::string(name) + "` must be an integer from " + std::to_string(count_min) + " to " +
                         std::to_string(count_max));
  lua_pop(in, 1);
  return count;
}

std::size_t list_argument(lua_State* in, int index, std::string_view what) {
  index = lua_absindex(in, index);
  lua_Integer count = 0, last_position = 0;
  bool is_list = lua_istable(in, index);
  if (is_list)
    for (lua_pushnil(in); lua_next(in, index) != 0; lua_pop(in, 1)) {
      const auto position = lua_isinteger(in, -2) != 0 ? lua_tointeger(in, -2) : 0;
      is_list = is_list && position > 0;
      last_position = std::max(last_position, position);
      ++count;
    }
  if (!is_list || count != last_position) raise_misuse(in, std::string(what) + " must be a list without nil in it");
  return static_cast<std::size_t>(count);
}

bool is_signal_name(std::string_view name) {
  constexpr std::size_t name_size_max = 64;  // the saga contract's
  return !name.empty() && name.size() <= name_size_max &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") == name.npos;
}

std::string signal_argument(lua_State* in, int index) {
  if (lua_type(in, index) != LUA_TSTRING || !is_signal_name(text_at(in, index)))
    raise_misuse(in, std::string(signal_name_rule));
  return std::string(text_at(in, index));
}

std::vector<std::string> signals_argument(lua_State* in, int index) {
  if (!lua_istable(in, index)) return {signal_argument(in, index)};
  std::vector<std::string> signals(list_argument(in, index, "the signals"));
  lua_Integer position = 0;
  for (auto& signal : signals) {
    lua_rawgeti(in, index, ++position);
    signal = signal_argument(in, -1);
    lua_pop(in, 1);
  }
  return signals;
}

std::string payload_argument(lua_State* in, int index) {
  if (lua_isnoneornil(in, index)) return {};
  if (lua_type(in, index) != LUA_TSTRING) return encode_json(in, index);
  if (!schema::is_utf8(text_at(in, index))) raise_misuse(in, "a signal's payload must be UTF-8");
  return std::string(text_at(in, index));
}

int current_line(lua_State* in) {
  lua_Debug frame;
  for (int level = 0; lua_getstack(in, level, &frame) != 0; ++level) {
    lua_getinfo(in, "l", &frame);
    if (frame.currentline > 0) return frame.currentline;
  }
  return 0;
}

}  // namespace bv::repl
