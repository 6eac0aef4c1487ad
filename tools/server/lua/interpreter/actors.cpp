// Commands, states and histories of actors, by the reflection data of their contracts.
#include <cstdio>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/nearest.hpp"
#include "base/schema/tombstone.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/edge/intake.hpp"
#include "tools/server/lua/interpreter/actor_value.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/event_value.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/patience.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t history_count_max = 10'000;
constexpr std::size_t history_count_default = 100;

const actor_value& actor_argument(lua_State* in, int index, std::string_view called) {
  if (const auto* one = actor_at(in, index)) return *one;
  raise_invalid(in, "wrong_type",
                "write a colon before " + std::string(called) + ", as in TYPE(id):" + std::string(called) + "{…}");
}

/// What it has besides its commands.
constexpr std::string_view properties[] = {"id",     "type",    "tenant", "state", "version",
                                           "exists", "history", "ask",    "look"};

[[noreturn]] void raise_unknown(lua_State* in, const schema::aggregate_contract& of, std::string_view name) {
  std::vector<std::string_view> known(std::begin(properties), std::end(properties));
  for (const auto& command : of.commands())
    if (!command.internal) known.push_back(command.name);
  const auto* command = of.find_command(camel_case(name));
  std::string message = of.name() + " has no command '" + std::string(name) + "'";
  if (command && command->internal)
    message = of.name() + " accepts '" + command->name + "' from timers and sagas only";
  else if (const auto near = schema::nearest_name(camel_case(name), known); !near.empty())
    message.append("; did you mean '").append(near).append("'?");
  else {
    message += "; it has ";
    for (std::size_t i = std::size(properties); i < known.size(); ++i)
      message.append(i > std::size(properties) ? ", " : "").append(known[i]);
  }
  raise(in, {error_kind::not_found, "unknown_command", std::move(message), std::string(name)});
}

// --- Commands
// -------------------------------------------------------------------------------------------------------------------------------

/// A command about to be sent, and what is known of it beforehand.
struct wish {
  const schema::aggregate_contract* contract = nullptr;
  runtime::command_request request;
  schema::made_ids generated;
};

/// The third argument: {command_id = "…", expected_version = 3}.
void read_conditions(lua_State* in, int index, runtime::command_request& to) {
  if (lua_isnoneornil(in, index)) return;
  if (!lua_istable(in, index))
    raise_invalid(in, "wrong_type",
                  "the options after the command's fields must be {command_id = …, expected_version = …}");
  if (lua_getfield(in, index, "command_id") == LUA_TSTRING) to.command_id = text_at(in, -1);
  if (lua_getfield(in, index, "expected_version") == LUA_TNUMBER)
    to.expected_version = static_cast<std::uint64_t>(lua_tointeger(in, -1));
  lua_pop(in, 2);
}

wish read_wish(lua_State* in, environment& around, const schema::command_type& command) {
  const auto& self = actor_argument(in, 1, command.name);
  wish made{self.of,
            {.entity = self.key(), .command = {}, .command_id = {}, .from = {}, .deadline = {}, .expected_version = {}},
            {}};
  const auto default_id = made.request.command_id = around.fresh_id();
  if (const auto& who = around.work.who().principal; who != around.options.principal) made.request.from.principal = who;
  read_conditions(in, 3, made.request);

  std::string body;
  if (lua_istable(in, 2))
    append_object(body, in, 2, *command.parameters);
  else if (!lua_isnoneornil(in, 2))
    raise_invalid(
        in, "wrong_type",
        command.name + " takes its fields by name, as in " + command.name + "{…}, not a " + luaL_typename(in, 2));
  schema::message_draft draft(*self.of, command);
  draft.set_body(body);
  // A session's own ids are counted: who has seen one could guess the next.
  const auto make_id = [&](std::string_view field) {
    if (command.parameters->find(field)->drawn) return edge::random_hex(16);
    const auto& id = made.request.command_id;
    return id == default_id ? around.fresh_id() : edge::made_id(id, made.request.entity.text(), field);
  };
  auto ids = edge::take_in(draft, *self.of, command, edge::naming_of_client(make_id), made.request);
  if (!ids) raise(in, ids.error());
  made.generated = *std::move(ids);
  return made;
}

/// {type, id, version, events = {"itemAdded"}}, what was generated, as `order_id` of a checkout, and where it can be read.
int push_receipt(lua_State* in, const wish& of, const runtime::receipt& told) {
  boost::json::object said{{"type", of.contract->name()}, {"id", of.request.entity.id()}, {"version", told.version}};
  auto& events = said["events"].emplace_array();
  for (const auto ordinal : told.events) {
    const auto* type = of.contract->find_event(ordinal);
    events.emplace_back(type ? std::string_view(type->name) : "?");
  }
  for (const auto& [name, text] : of.generated) said[name] = text;
  if (!told.location.empty()) said["location"] = told.location;
  push_json(in, said, nullptr);
  return 1;
}

/// cart("alice"):add_item{sku = "MUG-1"}: the command is an upvalue.
int send_command(lua_State* in) {
  auto& around = environment::of(in);
  const auto* command = static_cast<const schema::command_type*>(lua_touserdata(in, lua_upvalueindex(1)));
  auto asked = std::make_shared<wish>(read_wish(in, around, *command));
  around.remember(asked->request.entity);
  return ask_patiently<runtime::receipt>(
      in, around.work,
      [asked, &node = around.node](runtime::receipt_handler answer) {
        node.entities().ask(asked->request, std::move(answer));
      },
      [asked](lua_State* to, const runtime::receipt& told) { return push_receipt(to, *asked, told); });
}

// --- States
// ---------------------------------------------------------------------------------------------------------------------------------

bool is_there(const schema::aggregate_contract& of, const runtime::entity_view& seen) {
  return seen.version > 0 && !schema::is_gone(of, seen.state);
}

void push_state(lua_State* in, const schema::aggregate_contract& of, const runtime::entity_view& seen) {
  const auto text = schema::to_json(of.state(), seen.state);
  if (!text) raise(in, text.error());
  push_json_text(in, *text, &of.state());
}

int ask_state(lua_State* in, patient_call<runtime::entity_view>::reader read) {
  auto& around = environment::of(in);
  const auto key = actor_argument(in, 1, "state").key();
  return ask_patiently<runtime::entity_view>(
      in, around.work,
      [&node = around.node, key](runtime::view_handler answer) {
        node.entities().view({.entity = key}, std::move(answer));
      },
      std::move(read));
}

int push_state_of(lua_State* in) {
  const auto& self = *actor_at(in, 1);
  return ask_state(in, [of = self.of, key = self.key()](lua_State* to, const runtime::entity_view& seen) {
    if (!is_there(*of, seen))
      raise(to,
            {error_kind::not_found, "not_found", "there is no " + of->name() + " '" + std::string(key.id()) + "'", {}});
    environment::of(to).remember(key);
    push_state(to, *of, seen);
    return 1;
  });
}

/// look(actor): its state, the initial one too, its version, and whether it exists.
int look(lua_State* in) {
  return ask_state(in, [of = actor_argument(in, 1, "look").of](lua_State* to, const runtime::entity_view& seen) {
    push_state(to, *of, seen);
    lua_pushinteger(to, static_cast<lua_Integer>(seen.version));
    lua_pushboolean(to, is_there(*of, seen));
    return 3;
  });
}

int push_version(lua_State* in) {
  return ask_state(in, [](lua_State* to, const runtime::entity_view& seen) {
    lua_pushinteger(to, static_cast<lua_Integer>(seen.version));
    return 1;
  });
}

int push_exists(lua_State* in) {
  return ask_state(in, [of = actor_at(in, 1)->of](lua_State* to, const runtime::entity_view& seen) {
    lua_pushboolean(to, is_there(*of, seen));
    return 1;
  });
}

/// order(id):history(), or history{after = 3, count = 10}.
int history(lua_State* in) {
  auto& around = environment::of(in);
  const auto& self = actor_argument(in, 1, "history");
  lua_Integer after = 0, count = history_count_default;
  if (lua_istable(in, 2)) {
    if (lua_getfield(in, 2, "after") == LUA_TNUMBER) after = lua_tointeger(in, -1);
    if (lua_getfield(in, 2, "count") == LUA_TNUMBER) count = lua_tointeger(in, -1);
  }
  if (after < 0 || count < 1 || count > static_cast<lua_Integer>(history_count_max))
    raise_invalid(in, "number_out_of_range",
                  "`after` must be a version, and `count` must be 1 to " + std::to_string(history_count_max));
  using events = std::vector<runtime::logged_event>;
  return ask_patiently<events>(
      in, around.work,
      [&node = around.node, key = self.key(), after, count](rpc::answer_handler<events> answer) {
        node.history(key, static_cast<std::uint64_t>(after), static_cast<std::size_t>(count), std::move(answer));
      },
      [of = self.of](lua_State* to, const events& found) {
        lua_createtable(to, static_cast<int>(found.size()), 0);
        lua_Integer place = 0;
        for (const auto& one : found) {
          push_event(to, one, of);
          lua_rawseti(to, -2, ++place);
        }
        return 1;
      });
}

// --- Values
// ---------------------------------------------------------------------------------------------------------------------------------

int actor_to_text(lua_State* in) {
  const auto key = actor_at(in, 1)->key();
  push_text(in, std::string(key.type()) + "/" + std::string(key.id()));
  return 1;
}

int actors_equal(lua_State* in) {
  const auto *left = actor_at(in, 1), *right = actor_at(in, 2);
  lua_pushboolean(in, left && right && left->key_text() == right->key_text());
  return 1;
}

/// What is no command. False if there is no such property.
bool push_property(lua_State* in, const actor_value& self, std::string_view name, int& count) {
  count = 1;
  const auto key = self.key();
  if (name == "state")
    count = push_state_of(in);
  else if (name == "version")
    count = push_version(in);
  else if (name == "exists")
    count = push_exists(in);
  else if (name == "id")
    push_text(in, key.id());
  else if (name == "type")
    push_text(in, key.type());
  else if (name == "tenant")
    push_text(in, key.tenant());
  else if (name == "history")
    lua_pushcfunction(in, history);
  else if (name == "look")
    lua_pushcfunction(in, look);
  else
    return false;
  return true;
}

void push_command(lua_State* in, const schema::aggregate_contract& of, std::string_view name) {
  const auto* command = of.find_command(camel_case(name));
  if (!command || command->internal) raise_unknown(in, of, name);
  // One closure for each command is enough.
  if (lua_rawgetp(in, LUA_REGISTRYINDEX, command) != LUA_TNIL) return;
  lua_pop(in, 1);
  lua_pushlightuserdata(in, const_cast<schema::command_type*>(command));
  lua_pushcclosure(in, send_command, 1);
  lua_pushvalue(in, -1);
  lua_rawsetp(in, LUA_REGISTRYINDEX, command);
}

int actor_field(lua_State* in) {
  auto& self = *static_cast<actor_value*>(luaL_checkudata(in, 1, actor_metatable));
  // The node may have restarted with other code since the value was made.
  const auto type = self.key_text().substr(self.key_text().find('/') + 1);
  if (const auto* contract = environment::of(in).find_aggregate(type.substr(0, type.find('/')))) self.of = contract;
  const std::string name(lua_type(in, 2) == LUA_TSTRING ? text_at(in, 2) : luaL_typename(in, 2));
  int count = 0;
  if (push_property(in, self, name, count)) return count;
  push_command(in, *self.of, name);
  return 1;
}

/// command_of(actor, name): for commands that are called as a property is.
int command_of(lua_State* in) {
  push_command(in, *actor_argument(in, 1, "ask").of, text_argument(in, 2));
  return 1;
}

/// actor(type, id). Without an id: a new one.
int make_actor(lua_State* in) {
  auto& around = environment::of(in);
  const std::string_view type = lua_type(in, 1) == LUA_TSTRING ? text_at(in, 1) : "";
  const auto* contract = around.find_aggregate(type);
  if (!contract) {
    std::vector<std::string_view> known;
    for (const auto* one : around.node.aggregates()) known.push_back(one->name());
    const auto near = schema::nearest_name(type, known);
    raise(in, {error_kind::not_found,
               "unknown_type",
               "there is no aggregate type '" + std::string(type) + "'" +
                   (near.empty() ? "" : "; did you mean '" + std::string(near) + "'?"),
               {}});
  }
  if (const auto* same = actor_at(in, 2); same && same->of == contract) {
    lua_settop(in, 2);
    return 1;
  }
  const std::string id =
      lua_isnoneornil(in, 2) ? around.fresh_id() : std::string(lua_tostring(in, 2) ? text_at(in, 2) : "");
  const auto key = entity_key::make(around.work.who().tenant, contract->name(), id);
  if (!key) raise(in, key.error());
  push_actor(in, *contract, *key);
  return 1;
}

/// types(): the names of all aggregate types.
int aggregate_types(lua_State* in) {
  const auto& all = environment::of(in).node.aggregates();
  lua_createtable(in, static_cast<int>(all.size()), 0);
  lua_Integer place = 0;
  for (const auto* one : all) {
    push_text(in, one->name());
    lua_rawseti(in, -2, ++place);
  }
  return 1;
}

/// identity(principal, tenant): who asks from now on, in this task; nil leaves it. Gives what was before.
int set_identity(lua_State* in) {
  auto& who = environment::of(in).work.who();
  const auto before = who;
  const auto take = [in](int index, std::string& to) {
    if (lua_isnoneornil(in, index)) return;
    if (lua_type(in, index) != LUA_TSTRING || lua_rawlen(in, index) == 0)
      raise_invalid(in, "wrong_type", "the name must be a string, as in as(\"bob\", function() … end)");
    to = text_at(in, index);
  };
  take(1, who.principal);
  take(2, who.tenant);
  push_text(in, before.principal);
  push_text(in, before.tenant);
  return 2;
}

}  // namespace

void open_actors(lua_State* in) {
  open_metatable(in, actor_metatable,
                 {{"__index", actor_field}, {"__tostring", actor_to_text}, {"__eq", actors_equal}});
  set_functions(in, {{"actor", make_actor},
                     {"command_of", command_of},
                     {"look", look},
                     {"types", aggregate_types},
                     {"identity", set_identity}});
}

}  // namespace bv::repl
