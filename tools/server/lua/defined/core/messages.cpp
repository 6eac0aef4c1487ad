#include "tools/server/lua/defined/core/messages.hpp"

#include <algorithm>
#include <boost/json/value.hpp>

#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/message.hpp"
#include "base/schema/nearest.hpp"
#include "base/schema/wire_layout.hpp"
#include "base/signature.hpp"
#include "base/text/split.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

/// To make a message takes as long as so many instructions, and more for its bytes.
constexpr std::uint64_t steps_a_message = 100;

result<std::uint16_t> member_of(const schema::struct_type& root, bytes_view message) {
  std::uint16_t which = 0;
  BV_TRY(schema::read_message(message, [&](capnp::MessageReader& from) {
    which = schema::read_discriminant(from.getRoot<capnp::AnyStruct>().getDataSection(), root);
  }));
  if (which >= root.fields().size()) return failure(schema::unknown_member(root.name()));
  return which;
}

/// "coupon has no event 'isued'; did you mean 'issued'?"
std::string has_no(const schema::aggregate_contract& of, const schema::struct_type& root, std::string_view name) {
  std::vector<std::string_view> names;
  for (const auto& one : root.fields()) names.push_back(one.name);
  const auto near = schema::nearest_name(camel_case(name), names);
  return of.name() + " has no " + (&root == &of.event_root() ? "event" : "command") + " '" + std::string(name) + "'" +
         (near.empty() ? "" : "; did you mean '" + schema::snake_case(near) + "'?");
}

/// The member that the table at `index` names, and its fields as JSON.
std::pair<std::uint16_t, std::string> member_at(lua_State* in, int index, const schema::aggregate_contract& of,
                                                const schema::struct_type& root) {
  const int top = lua_gettop(in), at = lua_absindex(in, index);
  const std::string name(lua_istable(in, at) && lua_rawgeti(in, at, 1) == LUA_TSTRING ? text_at(in, -1) : "");
  lua_settop(in, top);
  const auto* member = root.find(camel_case(name));
  const auto problem = [&] {
    if (!name.empty()) return has_no(of, root, name);
    return lua_istable(in, at) ? "this table does not start with a name"
                               : std::string("found a ") + luaL_typename(in, at) + " value";
  };
  if (!member && &root == &of.event_root())
    raise_invalid(in, "unknown_event", "decide must return events, as in {\"issued\", percent = 10}; " + problem());
  if (!member) raise_invalid(in, "unknown_command", "write a command as in {\"issue\", percent = 10}; " + problem());
  lua_pushnil(in);
  lua_rawseti(in, at, 1);
  std::string text;
  append_object(text, in, at, *member->structure);
  push_text(in, name);
  lua_rawseti(in, at, 1);
  machine::of(in).charge(in, steps_a_message + text.size() / 4);
  return {static_cast<std::uint16_t>(member->ordinal), std::move(text)};
}

result<bytes> member_message(const schema::struct_type& root, std::uint16_t which, const std::string& fields) {
  return schema::to_stored_message(root, "{\"" + root.fields()[which].name + "\":" + fields + "}");
}

}  // namespace

void push_member(lua_State* in, const schema::struct_type& root, bytes_view message, bool checked) {
  const auto which = value_or_raise(in, member_of(root, message));
  const auto& member = root.fields()[which];
  std::string text;
  if (const auto sound = schema::append_member_json(text, root, which, message); !sound) raise(in, sound.error());
  if (checked) value_or_raise(in, schema::to_stored_message(*member.structure, text));
  push_json_text(in, text, member.structure);
  push_text(in, member.name);
  lua_rawseti(in, -2, 1);
}

void push_message(lua_State* in, const schema::struct_type& type, bytes_view message) {
  push_json_text(in, value_or_raise(in, schema::to_json(type, message)), &type);
}

bytes message_at(lua_State* in, int index, const schema::struct_type& type, std::string_view what) {
  if (!lua_istable(in, index)) raise_invalid(in, "script_failed", std::string(what) + " must be a table");
  std::string text;
  append_object(text, in, index, type);
  return value_or_raise(in, schema::to_stored_message(type, text));
}

std::string json_text_at(lua_State* in, int index, const schema::struct_type& type, std::string_view what) {
  return value_or_raise(in, schema::to_json(type, message_at(in, index, type, what)));
}

runtime::encoded_event event_at(lua_State* in, int index, const schema::aggregate_contract& of) {
  const auto [which, fields] = member_at(in, index, of, of.event_root());
  return {which, value_or_raise(in, member_message(of.event_root(), which, fields))};
}

runtime::encoded_event command_at(lua_State* in, int index, const schema::aggregate_contract& of) {
  const auto [which, fields] = command_fields_at(in, index, of);
  return {which, value_or_raise(in, command_message(of, which, fields))};
}

std::pair<std::uint16_t, std::string> command_fields_at(lua_State* in, int index,
                                                        const schema::aggregate_contract& of) {
  return member_at(in, index, of, of.command_root());
}

result<bytes> command_message(const schema::aggregate_contract& of, std::uint16_t ordinal, std::string_view fields) {
  schema::message_draft draft(of, of.commands()[ordinal]);
  draft.accept_stored_values();
  draft.set_body(fields);
  return draft.finish();
}

result<const schema::aggregate_contract*> find_contract(const contracts_by_name& all, std::string_view name) {
  if (const auto found = all.find(name); found != all.end()) return found->second;
  std::vector<std::string_view> names;
  for (const auto& one : all) names.push_back(one.first);
  const auto near = schema::nearest_name(name, names);
  return failure(error_kind::invalid, "unknown_type",
                 "there is no aggregate '" + std::string(name) + "'" +
                     (near.empty() ? "" : "; did you mean '" + std::string(near) + "'?"));
}

result<std::vector<followed_event>> followed_events(const boost::json::object& table, const contracts_by_name& all,
                                                    const std::string& where) {
  std::vector<followed_event> found;
  for (const auto& [written, value] : table) {
    const std::string key(written), place = where + "[\"" + key + "\"]";
    const auto dot = key.find('.');
    if (dot == key.npos || value != boost::json::string(declared_function))
      return bad_declaration(place, "write [\"AGGREGATE.EVENT\"] = function(event, …) … end");
    const auto of = find_contract(all, key.substr(0, dot));
    if (!of) return bad_declaration(place, of.error().message);
    const auto* event = (*of)->event_root().find(camel_case(key.substr(dot + 1)));
    if (!event) return bad_declaration(place, has_no(**of, (*of)->event_root(), key.substr(dot + 1)));
    for (const auto& other : found)
      if (other.of == *of && other.ordinal == event->ordinal)
        return bad_declaration(place, "it is the same event as " + other.key);
    found.push_back({key, *of, static_cast<std::uint16_t>(event->ordinal)});
  }
  return found;
}

void push_roles(lua_State* in, std::string_view roles) {
  lua_newtable(in);
  for (const auto& role : split(roles, ' ')) {
    lua_pushboolean(in, 1);
    lua_setfield(in, -2, role.c_str());
  }
}

void push_envelope(lua_State* in, const runtime::logged_event& event) {
  lua_createtable(in, 0, 5);
  const auto set = [in](const char* name) { lua_setfield(in, -2, name); };
  push_text(in, event.entity.id());
  set("id");
  push_text(in, event.entity.type());
  set("type");
  lua_pushinteger(in, static_cast<lua_Integer>(event.version));
  set("version");
  push_instant(in, event.at);
  set("at");
  push_text(in, signature::of(event.principal).principal);
  set("principal");
}

}  // namespace bv::repl
