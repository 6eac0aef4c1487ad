// An entity under test is its encoded state, which testing.lua holds and passes as the second argument. nil is the
// initial state.

#include "base/hash.hpp"
#include "runtime/user_code.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"
#include "tools/server/lua/testing/subjects.hpp"

namespace bv::repl {
namespace {

class no_read_models final : public runtime::facts {
 public:
  std::optional<bytes> find(std::string_view, std::string_view) const override { return std::nullopt; }
};

struct tested_entity {
  explicit tested_entity(lua_State* in)
      : type(test_subjects::of(in).aggregate_at(in, 1)),
        state(lua_isnoneornil(in, 2) ? type.create() : value_or_raise(in, type.decode(text_at(in, 2)))) {}

  const runtime::aggregate_type& type;
  const std::unique_ptr<runtime::entity_state> state;
};

/// entity_state(type, state)
int push_entity_state(lua_State* in) {
  const tested_entity entity(in);
  push_message(in, entity.type.contract().state(), entity.type.encode(*entity.state));
  return 1;
}

/// entity_evolve(type, state, event): the next state.
int evolve_entity(lua_State* in) {
  const tested_entity entity(in);
  const auto event = given_event_at(in, 3, entity.type);
  const auto place = [] { return std::string("evolve"); };
  if (const auto done = runtime::run_user_code(place, [&] { return entity.type.replay(*entity.state, event.payload); });
      !done)
    raise(in, done.error());
  push_text(in, entity.type.encode(*entity.state));
  return 1;
}

/// entity_timer(type, state): the time and the encoded command, or nothing.
int push_entity_timer(lua_State* in) {
  const tested_entity entity(in);
  const auto time = entity.type.wake_at(*entity.state);
  if (time == timestamp{}) return 0;
  push_instant(in, time);
  push_text(in, entity.type.wake_command(*entity.state));
  return 2;
}

/// entity_handle(type, state, command, id, version, now, principal, roles): the next state and the events, or a
/// rejection. The command is a table, or from entity_timer(). A nil principal is the default for that command.
int handle_entity_command(lua_State* in) {
  const tested_entity entity(in);
  const auto& contract = entity.type.contract();
  bytes command;
  bool is_internal = true;
  if (lua_type(in, 3) == LUA_TSTRING) {
    command = text_at(in, 3);
  } else {
    const auto [ordinal, fields] = command_fields_at(in, 3, contract);
    auto message = command_message(contract, ordinal, fields);
    if (!message) return push_rejection(in, message.error());
    command = *std::move(message);
    is_internal = contract.commands()[ordinal].internal;
  }
  const auto key = value_or_raise(in, entity_key::make(entity_key::default_tenant, contract.name(), text_at(in, 4)));
  const auto version = static_cast<std::uint64_t>(lua_tointeger(in, 5));
  const auto command_id = "command-" + std::to_string(version + 1);
  const no_read_models facts;
  const runtime::context context{
      .now = test_time_at(in, 6),
      .self = key,
      .version = version,
      .principal = lua_isnil(in, 7) ? (is_internal ? "" : default_test_principal) : text_at(in, 7),
      .command_id = command_id,
      .random = hash64(key.text() + command_id),
      .known = facts,
      .roles = text_at(in, 8)};
  const auto place = [] { return std::string("decide"); };
  const auto events =
      runtime::run_user_code(place, [&] { return entity.type.handle(*entity.state, command, context); });
  if (!events) return push_rejection(in, events.error());
  push_text(in, entity.type.encode(*entity.state));
  lua_newtable(in);
  for (lua_Integer position = 0; const auto& event : *events) {
    push_member(in, contract.event_root(), event.payload);
    lua_rawseti(in, -2, ++position);
  }
  return 2;
}

}  // namespace

void open_entity_tests(lua_State* in) {
  set_functions(in, {{"entity_state", push_entity_state},
                     {"entity_evolve", evolve_entity},
                     {"entity_timer", push_entity_timer},
                     {"entity_handle", handle_entity_command}});
}

}  // namespace bv::repl
