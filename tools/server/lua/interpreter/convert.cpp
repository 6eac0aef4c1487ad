#include "tools/server/lua/interpreter/convert.hpp"

#include <algorithm>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "base/schema/json/json.hpp"
#include "base/schema/validation.hpp"
#include "tools/server/lua/interpreter/actor_value.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

constexpr int depth_max = 32;
constexpr std::size_t written_bytes_max = 4 * schema::message_size_bytes_max;
constexpr std::size_t printed_values_max = 100'000;
constexpr std::string_view cut_mark = "…";

const char* const printed_as = "__printed";

const char type_key = 0;     ///< its address, in a metatable: the struct_type
const char lenient_key = 0;  ///< its address, in the registry: the metatable of objects without a type

bool is_money(const schema::struct_type& type) {
  return type.name() == "Money" && type.home() == "protocols/schema/common.capnp";
}

[[noreturn]] void raise_unknown_field(lua_State* in, const schema::struct_type& type, const std::string& name) {
  std::string message = type.name() + " has no field '" + name + "'";
  if (const auto near = type.nearest(camel_case(name)); !near.empty())
    message.append("; did you mean '").append(near).append("'?");
  raise_invalid(in, "unknown_field", std::move(message), name);
}

/// For names that the table has not as they were given.
int field_of_table(lua_State* in) {
  if (lua_type(in, 2) != LUA_TSTRING) return 0;
  const auto* type = static_cast<const schema::struct_type*>(lua_touserdata(in, lua_upvalueindex(1)));
  const std::string name(text_at(in, 2)), camel = camel_case(name);
  push_text(in, camel);
  if (lua_rawget(in, 1) != LUA_TNIL || !type || type->find_shown(camel)) return 1;
  raise_unknown_field(in, *type, name);
}

/// A name that the table has not yet: it is written as the type has it.
int set_field_of_table(lua_State* in) {
  const auto* type = static_cast<const schema::struct_type*>(lua_touserdata(in, lua_upvalueindex(1)));
  if (type && lua_type(in, 2) == LUA_TSTRING) {
    const std::string name(text_at(in, 2)), camel = camel_case(name);
    if (!type->find_shown(camel)) raise_unknown_field(in, *type, name);
    push_text(in, camel);
    lua_replace(in, 2);
  }
  lua_rawset(in, 1);
  return 0;
}

void set_metatable(lua_State* in, const schema::struct_type* type) {
  const void* key = type ? static_cast<const void*>(type) : &lenient_key;
  if (lua_rawgetp(in, LUA_REGISTRYINDEX, key) == LUA_TNIL) {
    lua_pop(in, 1);
    lua_createtable(in, 0, 3);
    lua_pushlightuserdata(in, const_cast<schema::struct_type*>(type));
    lua_pushvalue(in, -1);
    lua_rawsetp(in, -3, &type_key);
    lua_pushvalue(in, -1);
    lua_pushcclosure(in, field_of_table, 1);
    lua_setfield(in, -3, "__index");
    lua_pushcclosure(in, set_field_of_table, 1);
    lua_setfield(in, -2, "__newindex");
    lua_pushvalue(in, -1);
    lua_rawsetp(in, LUA_REGISTRYINDEX, key);
  }
  lua_setmetatable(in, -2);
}

void push_scalar(lua_State* in, const json::value& value, const schema::field* of) {
  switch (value.kind()) {
    case json::kind::null: return lua_pushnil(in);
    case json::kind::bool_: return lua_pushboolean(in, value.get_bool());
    case json::kind::int64:
      if (of && (is_real(of->of) || is_real(of->element)))
        return lua_pushnumber(in, static_cast<double>(value.get_int64()));
      return lua_pushinteger(in, value.get_int64());
    case json::kind::uint64:
      if (of && (is_real(of->of) || is_real(of->element)))
        return lua_pushnumber(in, static_cast<double>(value.get_uint64()));
      // Lua's integers are signed, so a larger one is a string, as in json.decode.
      if (!std::in_range<lua_Integer>(value.get_uint64())) return push_text(in, std::to_string(value.get_uint64()));
      return lua_pushinteger(in, static_cast<lua_Integer>(value.get_uint64()));
    case json::kind::double_: return lua_pushnumber(in, value.get_double());
    default: break;
  }
  const std::string_view text(value.get_string());
  if (of && of->instant)
    if (const auto moment = parse_rfc3339(text)) return push_instant(in, *moment);
  push_text(in, text);
}

void push_any(lua_State* in, const json::value& value, const schema::struct_type* type, const schema::field* of,
              unknown_fields unknown) {
  luaL_checkstack(in, 8, nullptr);
  if (const auto* list = value.if_array()) {
    lua_createtable(in, static_cast<int>(std::min<std::size_t>(list->size(), 1 << 20)), 0);
    lua_Integer place = 0;
    for (const auto& one : *list) {
      push_any(in, one, type, of, unknown);
      lua_rawseti(in, -2, ++place);
    }
    return;
  }
  const auto* object = value.if_object();
  if (!object) return push_scalar(in, value, of);
  if (type && is_money(*type)) {
    const auto *minor = object->if_contains("minor"), *currency = object->if_contains("currency");
    if (minor && minor->is_int64() && currency && currency->is_string() && currency->get_string().size() == 3)
      return push_money(in, minor->get_int64(), currency->get_string());
  }
  lua_createtable(in, 0, static_cast<int>(object->size()));
  for (const auto& member : *object) {
    const auto* field = type ? type->find(member.key()) : nullptr;
    if (type && !field && unknown == unknown_fields::omit) continue;
    push_text(in, member.key());
    push_any(in, member.value(), field ? field->structure : nullptr, field, unknown);
    lua_rawset(in, -3);
  }
  set_metatable(in, type);
}

// --- Into the JSON of a request
// ------------------------------------------------------------------------------------------

struct writer {
  std::string& out;
  lua_State* in;

  void value(int index, const schema::field* of, int depth) {
    if (depth > depth_max) raise_invalid(in, "too_deep", "tables are nested too deeply");
    // A small table that holds another twice, and so on, is a huge text.
    if (out.size() > written_bytes_max) raise(in, {error_kind::too_large, "message_too_large", "it is too large", {}});
    switch (lua_type(in, index)) {
      case LUA_TNIL: out += "null"; return;
      case LUA_TBOOLEAN: out += lua_toboolean(in, index) != 0 ? "true" : "false"; return;
      case LUA_TNUMBER: return number(index, of);
      case LUA_TSTRING:
        if (of && of->of == schema::kind::uint64) return large_integer(text_at(in, index));
        return of && of->of == schema::kind::enumeration ? enumerator(text_at(in, index), *of)
                                                         : text(text_at(in, index), of);
      case LUA_TTABLE: return table(index, of, depth);
      default: break;
    }
    if (const auto* amount = money_at(in, index)) {
      out.append("{\"minor\":")
          .append(std::to_string(amount->minor))
          .append(",\"currency\":\"")
          .append(amount->code())
          .append("\"}");
      return;
    }
    if (const auto moment = instant_at(in, index)) return text(to_rfc3339(*moment));
    if (const auto* one = actor_at(in, index)) return text(one->key().id());
    raise_invalid(in, "wrong_type", std::string("a command can't hold a ") + luaL_typename(in, index),
                  of ? of->name : "");
  }

  void number(int index, const schema::field* of) {
    if (lua_isinteger(in, index) != 0) {
      out += std::to_string(lua_tointeger(in, index));
      return;
    }
    const double real = lua_tonumber(in, index);
    if (!std::isfinite(real))
      raise_invalid(in, "wrong_type", "a command can't hold " + std::to_string(real), of ? of->name : "");
    // Arithmetic on the string of a large integer gives such a float.
    if (of && schema::is_integer(of->of) && std::abs(real) >= 0x1p63)
      raise_invalid(in, "number_out_of_range", "an integer above 2^63 - 1 must be a string of digits", of->name);
    // 4 / 2 is 2.0 in Lua, and a fine quantity.
    if (std::abs(real) < 9e15 && real == std::floor(real))
      out += std::to_string(static_cast<std::int64_t>(real));
    else
      out += json::serialize(json::value(real));
  }

  /// The reverse of push_scalar(). Any other string stays one, which the contract rejects.
  void large_integer(std::string_view digits) {
    std::uint64_t whole = 0;
    const auto* const end = digits.data() + digits.size();
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), whole);
    if (parsed.ec != std::errc{} || parsed.ptr != end || std::in_range<lua_Integer>(whole)) return text(digits);
    out += std::to_string(whole);
  }

  /// `timed_out` is as good as `timedOut`.
  void enumerator(std::string_view name, const schema::field& of) {
    const auto camel = camel_case(name);
    text(std::ranges::find(of.enumeration->values, camel) != of.enumeration->values.end() ? std::string_view(camel)
                                                                                          : name);
  }

  void text(std::string_view what, const schema::field* of = nullptr) {
    if (!schema::is_utf8(what)) raise_invalid(in, "not_utf8", "a string is not valid UTF-8", of ? of->name : "");
    schema::append_json_string(out, what);
  }

  void table(int index, const schema::field* of, int depth) {
    index = lua_absindex(in, index);
    luaL_checkstack(in, 8, nullptr);
    const auto length = lua_rawlen(in, index);
    if (length == 0 && !(of && of->of == schema::kind::list)) return object(index, of ? of->structure : nullptr, depth);
    // What is said of the elements, without the list around them.
    std::optional<schema::field> element;
    if (of) {
      element = *of;
      element->of = of->element;
    }
    out.push_back('[');
    for (lua_Unsigned i = 1; i <= length; ++i) {
      if (i > 1) out.push_back(',');
      lua_rawgeti(in, index, static_cast<lua_Integer>(i));
      value(-1, element ? &*element : nullptr, depth + 1);
      lua_pop(in, 1);
    }
    out.push_back(']');
  }

  void object(int index, const schema::struct_type* type, int depth) {
    out.push_back('{');
    bool first = true;
    lua_pushnil(in);
    while (lua_next(in, index) != 0) {
      if (lua_type(in, -2) != LUA_TSTRING)
        raise_invalid(
            in, "wrong_type",
            (type ? type->name() : std::string("an object")) + " needs named fields, as in {sku = \"MUG-1\"}");
      const auto name = text_at(in, -2);
      const auto camel = camel_case(name);
      const auto* field = type ? type->find_shown(camel) : nullptr;
      if (!first) out.push_back(',');
      first = false;
      text(field ? std::string_view(field->name) : name);
      out.push_back(':');
      value(-1, field, depth + 1);
      lua_pop(in, 1);
    }
    out.push_back('}');
  }
};

// --- For printing
// ------------------------------------------------------------------------------------------------------------

struct printer {
  lua_State* in;
  std::size_t left = printed_values_max;

  json::value value(int index, int depth) {
    if (left == 0) return json::string(cut_mark);
    --left;
    machine::of(in).charge(in, 10);
    switch (lua_type(in, index)) {
      case LUA_TNIL: return nullptr;
      case LUA_TBOOLEAN: return lua_toboolean(in, index) != 0;
      case LUA_TNUMBER:
        return lua_isinteger(in, index) != 0 ? json::value(lua_tointeger(in, index))
                                             : json::value(lua_tonumber(in, index));
      case LUA_TSTRING: return json::string(text_at(in, index));
      case LUA_TTABLE: return table(index, depth);
      default: break;
    }
    if (const auto* amount = money_at(in, index)) return {{"minor", amount->minor}, {"currency", amount->code()}};
    return json::string(printed_text(in, index));
  }

  json::value table(int index, int depth) {
    if (depth > depth_max) return json::string(cut_mark);
    luaL_checkstack(in, 8, nullptr);
    index = lua_absindex(in, index);
    if (luaL_getmetafield(in, index, printed_as) != LUA_TNIL) {
      lua_pushvalue(in, index);
      lua_call(in, 1, 1);
      auto other = value(-1, depth + 1);
      lua_pop(in, 1);
      return other;
    }
    if (luaL_getmetafield(in, index, "__tostring") != LUA_TNIL) {
      lua_pop(in, 1);
      return json::string(printed_text(in, index));
    }
    if (const auto length = lua_rawlen(in, index); length > 0 && !has_names(index)) {
      json::array list;
      for (lua_Unsigned i = 1; i <= length && left > 0; ++i) {
        lua_rawgeti(in, index, static_cast<lua_Integer>(i));
        list.push_back(value(-1, depth + 1));
        lua_pop(in, 1);
      }
      return list;
    }
    return object(index, depth);
  }

  bool has_names(int index) {
    lua_pushnil(in);
    while (lua_next(in, index) != 0) {
      lua_pop(in, 1);
      if (lua_type(in, -1) != LUA_TNUMBER) {
        lua_pop(in, 1);
        return true;
      }
    }
    return false;
  }

  /// In the order of its type, if it has one; else by name.
  json::value object(int index, int depth) {
    std::vector<std::pair<std::string, json::value>> members;
    lua_pushnil(in);
    while (lua_next(in, index) != 0) {
      auto name = printed_text(in, -2);
      members.emplace_back(std::move(name), value(-1, depth + 1));
      lua_pop(in, 1);
    }
    const auto* type = type_of(index);
    const auto place = [type](const auto& member) {
      const auto* field = type ? type->find(member.first) : nullptr;
      return field ? static_cast<std::size_t>(field - type->fields().data()) : SIZE_MAX;
    };
    std::ranges::sort(members, [&](const auto& one, const auto& other) {
      const auto left_place = place(one), right_place = place(other);
      return left_place != right_place ? left_place < right_place : one.first < other.first;
    });
    json::object made;
    for (auto& [name, one] : members) {
      const auto* field = type ? type->find(name) : nullptr;
      // Lua has one empty table for both.
      if (field && field->of == schema::kind::list && one.is_object() && one.get_object().empty()) one = json::array();
      made.emplace(name, std::move(one));
    }
    return made;
  }

  const schema::struct_type* type_of(int index) {
    if (lua_getmetatable(in, index) == 0) return nullptr;
    lua_rawgetp(in, -1, &type_key);
    const auto* type = static_cast<const schema::struct_type*>(lua_touserdata(in, -1));
    lua_pop(in, 2);
    return type;
  }
};

}  // namespace

void push_json(lua_State* in, const json::value& value, const schema::struct_type* type) {
  push_any(in, value, type, nullptr, unknown_fields::keep);
}

void push_json_text(lua_State* in, std::string_view text, const schema::struct_type* type, unknown_fields unknown) {
  alignas(16) unsigned char scratch[4096];
  json::monotonic_resource memory(scratch, sizeof(scratch));
  boost::system::error_code problem;
  const auto value = json::parse({text.data(), text.size()}, problem, &memory, {.max_depth = 128});
  if (problem) raise(in, {error_kind::internal, "malformed_json", problem.message(), {}});
  push_any(in, value, type, nullptr, unknown);
}

void append_object(std::string& out, lua_State* in, int index, const schema::struct_type& type) {
  writer{out, in}.object(lua_absindex(in, index), &type, 0);
}

json::value json_at(lua_State* in, int index) { return printer{in}.value(index, 0); }

}  // namespace bv::repl
