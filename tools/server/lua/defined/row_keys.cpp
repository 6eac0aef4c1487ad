#include "tools/server/lua/defined/row_keys.hpp"

#include <bit>
#include <cmath>

#include "runtime/common/listing.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t key_bytes_max = 1000;
constexpr std::uint64_t key_sign_bit = std::uint64_t{1} << 63U;

bytes integer_key_part(std::int64_t number) {
  return 'i' + common::ascending(static_cast<std::uint64_t>(number) ^ key_sign_bit);
}

bytes float_key_part(double number) {
  const auto bits = std::bit_cast<std::uint64_t>(number);
  const auto sorted = common::ascending(number < 0 ? ~bits : bits ^ key_sign_bit);
  if (number < -0x1p63) return 'h' + sorted;
  if (number >= 0x1p63) return 'j' + sorted;
  const auto whole = integer_key_part(static_cast<std::int64_t>(std::floor(number)));
  return number == std::floor(number) ? whole : whole + 'x' + sorted;
}

void append_key_part(bytes& key, lua_State* in, int index) {
  const bool is_number = lua_type(in, index) == LUA_TNUMBER;
  if (const auto moment = instant_at(in, index)) {
    key += integer_key_part(moment->ns);
  } else if (lua_isinteger(in, index) != 0) {
    key += integer_key_part(lua_tointeger(in, index));
  } else if (is_number && !std::isnan(lua_tonumber(in, index))) {
    key += float_key_part(lua_tonumber(in, index));
  } else if (lua_type(in, index) == LUA_TSTRING) {
    key += 't';
    for (const char c : text_at(in, index).substr(0, key_bytes_max)) key.append(1, c).append(c == 0 ? "\xff" : "");
    key.append("\0\1", 2);
  } else {
    raise_invalid(in, "wrong_type",
                  std::string("a key must be a string, a number, an instant, or a list of them; not ") +
                      (is_number ? "NaN" : luaL_typename(in, index)));
  }
  if (key.size() > key_bytes_max)
    raise_invalid(in, "too_long", "a key must not exceed " + std::to_string(key_bytes_max) + " bytes");
}

}  // namespace

bytes with_key_parts(bytes start, lua_State* in, int index) {
  index = lua_absindex(in, index);
  if (!lua_istable(in, index)) append_key_part(start, in, index);
  for (lua_Unsigned i = 1; lua_istable(in, index) && i <= lua_rawlen(in, index); ++i) {
    lua_rawgeti(in, index, static_cast<lua_Integer>(i));
    append_key_part(start, in, -1);
    lua_pop(in, 1);
  }
  return start;
}

}  // namespace bv::repl
