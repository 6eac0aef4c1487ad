#include "tools/repl/defined/rules.hpp"

#include <algorithm>
#include <lua.hpp>
#include <utility>

#include "protocols/schema/json/json.hpp"
#include "protocols/schema/message.hpp"
#include "protocols/schema/wire_layout.hpp"
#include "tools/repl/defined/rules_prelude.hpp"
#include "tools/repl/lua/convert.hpp"
#include "tools/repl/lua/sandbox/errors.hpp"
#include "tools/repl/lua/sandbox/sandbox.hpp"
#include "tools/repl/lua/values.hpp"

namespace bv::repl {
namespace {

/// reject("coupon_used_up", "it was used as often as it may be")
int reject(lua_State* in) { raise(in, {error_kind::conflict, luaL_checkstring(in, 1), luaL_optstring(in, 2, ""), {}}); }

result<std::uint16_t> member_of(const schema::struct_type& root, bytes_view message) {
  std::uint16_t which = 0;
  BV_TRY(schema::read_message(message, [&](capnp::MessageReader& from) {
    which = schema::read_discriminant(from.getRoot<capnp::AnyStruct>().getDataSection(), root);
  }));
  if (which >= root.fields().size()) return failure(schema::unknown_member(root.name()));
  return which;
}

template <class T>
T value_or_raise(lua_State* in, result<T> outcome) {
  if (!outcome) raise(in, outcome.error());
  return *std::move(outcome);
}

/// A command or an event: {"issue", percent = 10}.
void push_member(lua_State* in, const schema::struct_type& root, bytes_view message) {
  const auto which = value_or_raise(in, member_of(root, message));
  std::string text;
  if (const auto sound = schema::append_member_json(text, root, which, message); !sound) raise(in, sound.error());
  push_json_text(in, text, root.fields()[which].structure);
  push_text(in, root.fields()[which].name);
  lua_rawseti(in, -2, 1);
}

void push_state_message(lua_State* in, const schema::struct_type& type, bytes_view state) {
  push_json_text(in, value_or_raise(in, schema::to_json(type, state)), &type);
}

bytes state_at(lua_State* in, int index, const schema::struct_type& type) {
  if (!lua_istable(in, index)) raise_invalid(in, "script_failed", "a state is a table");
  std::string text;
  append_object(text, in, index, type);
  return value_or_raise(in, schema::to_message(type, text));
}

/// The event at the top of the stack, as a message.
runtime::encoded_event event_at_top(lua_State* in, const schema::aggregate_contract& of) {
  const int at = lua_gettop(in);
  const std::string name =
      lua_istable(in, at) && lua_rawgeti(in, at, 1) == LUA_TSTRING ? camel_case(text_at(in, -1)) : "";
  lua_settop(in, at);
  const auto& root = of.event_root();
  const auto* member = root.find(name);
  if (!member)
    raise_invalid(
        in, "unknown_event",
        "decide returns events, as in {\"issued\", percent = 10}; " + of.name() + " has no event '" + name + "'");
  lua_pushnil(in);
  lua_rawseti(in, at, 1);
  std::string text = "{\"" + member->name + "\":";
  append_object(text, in, at, *member->structure);
  text += "}";
  push_text(in, name);
  lua_rawseti(in, at, 1);
  return {static_cast<std::uint16_t>(member - root.fields().data()),
          value_or_raise(in, schema::to_message(root, text))};
}

void push_context(lua_State* in, const runtime::context& about) {
  lua_createtable(in, 0, 6);
  const auto set = [in](const char* name) { lua_setfield(in, -2, name); };
  push_instant(in, about.now);
  set("now");
  push_text(in, about.self.id());
  set("id");
  lua_pushinteger(in, static_cast<lua_Integer>(about.version));
  set("version");
  push_text(in, about.principal);
  set("principal");
  push_text(in, about.command_id);
  set("command_id");
  lua_pushinteger(in, static_cast<lua_Integer>(about.random >> 1));
  set("random");
}

/// Calls evolve(state, event) for the state at `state`; the state that it returns, if it does, takes its place.
void call_evolve(lua_State* in, int state, const schema::struct_type& root, bytes_view event) {
  lua_getfield(in, LUA_REGISTRYINDEX, "evolve");
  lua_pushvalue(in, state);
  push_member(in, root, event);
  lua_call(in, 2, 1);
  lua_istable(in, -1) ? lua_replace(in, state) : lua_pop(in, 1);
}

}  // namespace

/// A machine for the time of a call.
class lua_rules::lease {
 public:
  lease(const lua_rules& from, std::unique_ptr<machine> taken) : from_(from), machine_(std::move(taken)) {}
  ~lease() {
    const std::lock_guard lock(from_.mutex_);
    from_.idle_.push_back(std::move(machine_));
  }
  machine* operator->() const { return machine_.get(); }

 private:
  const lua_rules& from_;
  std::unique_ptr<machine> machine_;
};

result<std::unique_ptr<machine>> lua_rules::make() const {
  auto made = std::make_unique<machine>(bounds, false);
  BV_TRY(made->run([this](lua_State* in) {
    open_sandbox(in, false);
    open_values(in);
    lua_register(in, "reject", reject);
    if (luaL_loadbufferx(in, rules_prelude.data(), rules_prelude.size(), "=rules", "t") != LUA_OK) lua_error(in);
    lua_call(in, 0, 0);
    if (luaL_loadbufferx(in, text_.data(), text_.size(), ("@" + contract_.name() + ".lua").c_str(), "t") != LUA_OK)
      lua_error(in);
    lua_call(in, 0, 1);
    for (const char* const name : {"decide", "evolve"}) {
      if (!lua_istable(in, 1) || lua_getfield(in, 1, name) != LUA_TFUNCTION)
        raise_invalid(in, "bad_declaration", std::string("an aggregate needs `") + name + "`, a function", name);
      lua_setfield(in, LUA_REGISTRYINDEX, name);
    }
  }));
  return made;
}

result<std::unique_ptr<machine>> lua_rules::take() const {
  {
    const std::lock_guard lock(mutex_);
    if (!idle_.empty()) {
      auto taken = std::move(idle_.back());
      idle_.pop_back();
      return taken;
    }
  }
  return make();
}

result<std::unique_ptr<lua_rules>> lua_rules::load(const schema::aggregate_contract& contract, std::string text) {
  std::unique_ptr<lua_rules> made(new lua_rules(contract, std::move(text)));
  BV_ASSIGN(auto first, made->make());
  made->idle_.push_back(std::move(first));
  return made;
}

result<std::vector<runtime::encoded_event>> lua_rules::decide(bytes& state, bytes_view command,
                                                              const runtime::context& about) const {
  BV_ASSIGN(auto taken, take());
  const lease with(*this, std::move(taken));
  std::vector<runtime::encoded_event> events;
  bytes after;
  BV_TRY(with->run([&](lua_State* in) {
    push_state_message(in, contract_.state(), state);
    lua_getfield(in, LUA_REGISTRYINDEX, "decide");
    // Of its own: what decide does to it is no event.
    push_state_message(in, contract_.state(), state);
    push_member(in, contract_.command_root(), command);
    push_context(in, about);
    lua_call(in, 3, 1);
    if (lua_isnil(in, 2)) {
      after = state;
      return;
    }
    const bool one = lua_istable(in, 2) && lua_rawgeti(in, 2, 1) == LUA_TSTRING;
    lua_settop(in, 2);
    const auto count = one ? 1 : lua_istable(in, 2) ? lua_rawlen(in, 2) : 1;
    for (lua_Unsigned i = 1; i <= count; ++i) {
      one || !lua_istable(in, 2) ? lua_pushvalue(in, 2)
                                 : static_cast<void>(lua_rawgeti(in, 2, static_cast<lua_Integer>(i)));
      events.push_back(event_at_top(in, contract_));
      lua_settop(in, 2);
      call_evolve(in, 1, contract_.event_root(), events.back().payload);
    }
    after = state_at(in, 1, contract_.state());
  }));
  state = std::move(after);
  return events;
}

result<void> lua_rules::evolve(bytes& state, bytes_view event) const {
  BV_ASSIGN(auto taken, take());
  const lease with(*this, std::move(taken));
  return with->run([&](lua_State* in) {
    push_state_message(in, contract_.state(), state);
    call_evolve(in, 1, contract_.event_root(), event);
    state = state_at(in, 1, contract_.state());
  });
}

}  // namespace bv::repl
