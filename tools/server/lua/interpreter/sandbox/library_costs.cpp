#include "tools/server/lua/interpreter/sandbox/library_costs.hpp"

#include <algorithm>
#include <optional>

#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"

namespace bv::repl {
namespace {

/// Looking at so many bytes takes about as long as an instruction.
constexpr std::uint64_t bytes_looked_at_a_step = 16;
constexpr std::uint64_t comparisons_an_element = 10;
/// More results Lua refuses by itself.
constexpr std::uint64_t results_max = 1'000'000;

/// An argument as the library will read it, to which "5" and 5.0 are 5.
std::optional<lua_Integer> integer_at(lua_State* in, int index) {
  int is_one = 0;
  const auto number = lua_tointegerx(in, index, &is_one);
  return is_one != 0 ? std::optional(number) : std::nullopt;
}

std::uint64_t count_between(std::optional<lua_Integer> first, std::optional<lua_Integer> last) {
  if (!first || !last || *last < *first) return 0;
  return static_cast<std::uint64_t>(*last) - static_cast<std::uint64_t>(*first);
}

/// From the place that is argument `first`, or 1, to that at the next, or the table's end.
/// That is asked for once and then given: a table may say something else the second time.
std::uint64_t count_of_range(lua_State* in, int first) {
  lua_settop(in, first + 1);
  if (lua_isnil(in, first + 1) && lua_istable(in, 1)) {
    lua_pushinteger(in, luaL_len(in, 1));
    lua_replace(in, first + 1);
  }
  return count_between(lua_isnil(in, first) ? 1 : integer_at(in, first), integer_at(in, first + 1));
}

/// The length of a table that does not lie about it: who changes one can't be given its end.
std::uint64_t plain_length(lua_State* in) {
  luaL_checktype(in, 1, LUA_TTABLE);
  if (luaL_getmetafield(in, 1, "__len") != LUA_TNIL)
    raise_invalid(in, "not_allowed", "a table with __len can't be changed by this function without --unsafe");
  return lua_rawlen(in, 1);
}

std::uint64_t of_concat(lua_State* in) { return count_of_range(in, 3); }
std::uint64_t of_unpack(lua_State* in) {
  const auto count = count_of_range(in, 2);
  return count > results_max ? 0 : count;
}
std::uint64_t of_move(lua_State* in) { return count_between(integer_at(in, 2), integer_at(in, 3)); }
std::uint64_t of_insert(lua_State* in) {
  const auto length = plain_length(in);
  return lua_gettop(in) > 2 ? length : 0;
}
std::uint64_t of_remove(lua_State* in) {
  const auto length = plain_length(in);
  return lua_gettop(in) > 1 ? length : 0;
}
std::uint64_t of_sort(lua_State* in) {
  return std::min(plain_length(in), std::uint64_t{1} << 60) * comparisons_an_element;
}
std::uint64_t of_rep(lua_State* in) { return count_between(0, integer_at(in, 2)); }

/// Of what looks at its texts from end to end. What it makes of them is charged for as memory.
std::uint64_t of_texts(lua_State* in) {
  std::uint64_t bytes = 0;
  for (int i = 1; i <= lua_gettop(in); ++i)
    if (lua_type(in, i) == LUA_TSTRING) bytes += lua_rawlen(in, i);
  return bytes / bytes_looked_at_a_step;
}

struct priced {
  const char *library, *name;
  std::uint64_t (*cost)(lua_State*);
};

/// Not here are those whose work does not depend on what a script
/// says, and those that strings.cpp has in place of Lua's.
constexpr priced functions[] = {
    {LUA_TABLIBNAME, "concat", of_concat},
    {LUA_TABLIBNAME, "unpack", of_unpack},
    {LUA_TABLIBNAME, "move", of_move},
    {LUA_TABLIBNAME, "insert", of_insert},
    {LUA_TABLIBNAME, "remove", of_remove},
    {LUA_TABLIBNAME, "sort", of_sort},
    {LUA_STRLIBNAME, "rep", of_rep},
    {LUA_STRLIBNAME, "format", of_texts},
    {LUA_STRLIBNAME, "pack", of_texts},
    {LUA_STRLIBNAME, "packsize", of_texts},
    {LUA_STRLIBNAME, "unpack", of_texts},
    {LUA_STRLIBNAME, "byte", of_texts},
    {LUA_STRLIBNAME, "lower", of_texts},
    {LUA_STRLIBNAME, "upper", of_texts},
    {LUA_STRLIBNAME, "reverse", of_texts},
    {LUA_UTF8LIBNAME, "len", of_texts},
    {LUA_UTF8LIBNAME, "codepoint", of_texts},
    {LUA_UTF8LIBNAME, "offset", of_texts},
    {LUA_UTF8LIBNAME, "codes", of_texts},
    {LUA_GNAME, "tonumber", of_texts},
    {LUA_GNAME, "load", of_texts},
};

/// Upvalues: what it is, Lua's own function. That is called in
/// place, so that its errors say where the script called it.
int call_priced(lua_State* in) {
  const auto* what = static_cast<const priced*>(lua_touserdata(in, lua_upvalueindex(1)));
  machine::of(in).charge(in, what->cost(in));
  return lua_tocfunction(in, lua_upvalueindex(2))(in);
}

}  // namespace

void charge_for_library(lua_State* in) {
  for (const auto& one : functions) {
    lua_getglobal(in, one.library);
    lua_pushlightuserdata(in, const_cast<priced*>(&one));
    lua_getfield(in, -2, one.name);
    lua_pushcclosure(in, call_priced, 2);
    lua_setfield(in, -2, one.name);
    lua_pop(in, 1);
  }
}

}  // namespace bv::repl
