#include "tools/server/lua/interpreter/values/json_codec.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <vector>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "runtime/common/currency.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

/// Marks a table that is an object even when it is empty. Tables from contracts have metatables too.
const char* const json_object_metatable = "json.object";
const char* const json_null_metatable = "json.null";
const char json_null_key = 0;  ///< its address, in the registry: `json.null`

void push_json_null(lua_State* in) { lua_rawgetp(in, LUA_REGISTRYINDEX, &json_null_key); }

class json_encoder {
 public:
  json_encoder(lua_State* in, json_style style) : in_(in), style_(style) {}

  std::string text_of(int index) && {
    value(lua_absindex(in_, index), 0);
    machine::of(in_).charge(in_, text_.size() / 4);
    return std::move(text_);
  }

 private:
  [[noreturn]] void reject(const std::string& what) const {
    raise_invalid(in_, "wrong_type", "cannot convert " + what + " to JSON");
  }

  void value(int index, std::size_t depth) {
    // A table that contains another one twice, and so on, is a huge text.
    if (text_.size() > schema::message_size_bytes_max) reject("a value of this size");
    const int type = lua_type(in_, index);
    if (type == LUA_TTABLE) return table(index, depth);
    if (type == LUA_TSTRING) return string(text_at(in_, index));
    if (type == LUA_TUSERDATA) return userdata(index);
    if (type == LUA_TNIL)
      text_ += "null";
    else if (type == LUA_TBOOLEAN)
      text_ += lua_toboolean(in_, index) != 0 ? "true" : "false";
    else if (lua_isinteger(in_, index) != 0)
      text_ += std::to_string(lua_tointeger(in_, index));
    else if (type == LUA_TNUMBER)
      real(lua_tonumber(in_, index));
    else
      reject(std::string("a ") + lua_typename(in_, type));
  }

  void real(double number) {
    constexpr double exact_integer_max = 9e15;
    if (!std::isfinite(number)) reject("infinity or NaN");
    std::array<char, 32> digits{};
    auto* const last = digits.data() + digits.size();
    const bool whole = std::abs(number) < exact_integer_max && number == std::floor(number);
    text_.append(digits.data(), whole ? std::to_chars(digits.data(), last, static_cast<std::int64_t>(number)).ptr
                                      : std::to_chars(digits.data(), last, number).ptr);
  }

  void string(std::string_view text) {
    if (!schema::is_utf8(text)) reject("a string that is not UTF-8");
    schema::append_json_string(text_, text);
  }

  void userdata(int index) {
    if (const auto* amount = money_at(in_, index))
      text_.append(R"({"currency":")")
          .append(amount->code())
          .append(R"(","minor":)" + std::to_string(amount->minor) + "}");
    else if (const auto instant = instant_at(in_, index))
      string(to_rfc3339(*instant));
    else if (const auto span = duration_at(in_, index))
      real(std::chrono::duration<double>(*span).count());
    else if (is_json_null(in_, index))
      text_ += "null";
    else
      reject(luaL_tolstring(in_, index, nullptr));
  }

  void table(int index, std::size_t depth) {
    if (depth >= schema::json_depth_max) reject("a table that contains itself or is nested this deeply");
    luaL_checkstack(in_, 8, nullptr);
    std::vector<std::string_view> keys;  // the table keeps the strings alive
    lua_Integer items = 0, last_position = 0;
    for (lua_pushnil(in_); lua_next(in_, index) != 0; lua_pop(in_, 1)) {
      if (lua_type(in_, -2) == LUA_TSTRING) {
        keys.push_back(text_at(in_, -2));
        continue;
      }
      if (lua_isinteger(in_, -2) == 0 || lua_tointeger(in_, -2) < 1) reject("a table with keys that are not strings");
      ++items;
      last_position = std::max(last_position, lua_tointeger(in_, -2));
    }
    machine::of(in_).charge(in_, 10 * (keys.size() + static_cast<std::size_t>(items)));
    if (items > 0 && !keys.empty()) reject("a table with both list items and named fields");
    if (items != last_position) reject("a list with gaps");
    const bool marked = lua_getmetatable(in_, index) != 0;
    if (marked) lua_pop(in_, 1);
    if (items > 0 || (keys.empty() && !marked && style_ == json_style::plain)) return list(index, items, depth);
    std::ranges::sort(keys);
    object(index, keys, depth);
  }

  void list(int index, lua_Integer size, std::size_t depth) {
    text_ += '[';
    for (lua_Integer position = 1; position <= size; ++position) {
      if (position > 1) text_ += ',';
      lua_rawgeti(in_, index, position);
      value(lua_gettop(in_), depth + 1);
      lua_pop(in_, 1);
    }
    text_ += ']';
  }

  void object(int index, const std::vector<std::string_view>& keys, std::size_t depth) {
    const bool is_input = style_ == json_style::saga_input;
    text_ += '{';
    for (const auto key : keys) {
      const auto start = text_.size();
      if (text_.back() != '{') text_ += ',';
      is_input ? string(camel_case(key)) : string(key);
      text_ += ':';
      push_text(in_, key);
      lua_rawget(in_, index);
      value(lua_gettop(in_), depth + 1);
      lua_pop(in_, 1);
      if (is_input && text_.ends_with(":{}")) text_.resize(start);
    }
    text_ += '}';
  }

  lua_State* const in_;
  const json_style style_;
  std::string text_;
};

bool push_if_money(lua_State* in, const schema::json_node& object) {
  if (object.children != 2) return false;
  const auto *minor = find_member(object, "minor"), *currency = find_member(object, "currency");
  if (!minor || !currency || minor->of != schema::json_node::type::integer || !common::find_currency(currency->text))
    return false;
  push_money(in, minor->integer, currency->text);
  return true;
}

void push_json_node(lua_State* in, const schema::json_node& node) {
  using type = schema::json_node::type;
  luaL_checkstack(in, 8, nullptr);
  lua_Integer position = 0;
  switch (node.of) {
    case type::null: return lua_pushnil(in);
    case type::boolean: return lua_pushboolean(in, node.truth ? 1 : 0);
    case type::integer: return lua_pushinteger(in, node.integer);
    case type::natural: return push_text(in, std::to_string(node.natural));
    case type::real: return lua_pushnumber(in, node.real);
    case type::text: return push_text(in, node.text);
    case type::array:
      lua_createtable(in, static_cast<int>(node.children), 0);
      for (const auto& item : schema::children_of(node)) {
        item.of == type::null ? push_json_null(in) : push_json_node(in, item);
        lua_rawseti(in, -2, ++position);
      }
      return;
    case type::object:
      if (push_if_money(in, node)) return;
      lua_createtable(in, 0, static_cast<int>(node.children));
      for (const auto& member : schema::children_of(node)) {
        push_text(in, member.key);
        push_json_node(in, member);
        lua_rawset(in, -3);
      }
      return luaL_setmetatable(in, json_object_metatable);
  }
}

/// json.encode(value)
int json_encode(lua_State* in) {
  lua_settop(in, 1);
  push_text(in, encode_json(in, 1));
  return 1;
}

/// json.decode(text): the value, or nil and a message. Handlers have no pcall, and the text often comes from outside.
int json_decode(lua_State* in) {
  luaL_checktype(in, 1, LUA_TSTRING);
  const auto decoded = decode_json(in, text_at(in, 1));
  if (decoded) return 1;
  lua_pushnil(in);
  push_text(in, describe(decoded.error()));
  return 2;
}

/// json.object(): an empty table that is encoded as `{}`.
int json_object(lua_State* in) {
  if (lua_gettop(in) > 0) raise_invalid(in, "wrong_type", "json.object() takes no arguments");
  lua_newtable(in);
  luaL_setmetatable(in, json_object_metatable);
  return 1;
}

int json_null_text(lua_State* in) {
  push_text(in, "null");
  return 1;
}

}  // namespace

std::string encode_json(lua_State* in, int index, json_style style) { return json_encoder(in, style).text_of(index); }

result<void> decode_json(lua_State* in, std::string_view text) {
  machine::of(in).charge(in, text.size() / 4);
  BV_ASSIGN(const auto tape, schema::json_tape::parse(text));
  push_json_node(in, tape.root());
  return {};
}

bool is_json_null(lua_State* in, int index) { return luaL_testudata(in, index, json_null_metatable) != nullptr; }

void push_json_library(lua_State* in) {
  open_metatable(in, json_object_metatable, {});
  open_metatable(in, json_null_metatable, {{"__tostring", json_null_text}});
  lua_newtable(in);
  set_functions(in, {{"encode", json_encode}, {"decode", json_decode}, {"object", json_object}});
  lua_newuserdatauv(in, 0, 0);
  luaL_setmetatable(in, json_null_metatable);
  lua_pushvalue(in, -1);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &json_null_key);
  lua_setfield(in, -2, "null");
}

}  // namespace bv::repl
