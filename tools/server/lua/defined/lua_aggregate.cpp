#include "tools/server/lua/defined/lua_aggregate.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/heap_size.hpp"
#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/vocabulary.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr timestamp at_once{1};
constexpr std::string_view decide_usage =
    R"(decide returns nothing, one event {"added", n = 1} or a list {{"added", n = 1}, {"added", n = 2}}; )"
    "to reject the command, call reject(code, message)";
constexpr std::string_view wake_up_usage =
    "wake_up must return nothing, or an instant and a command: return state.expires_at, {\"expire\"}";
constexpr std::string_view convert_usage =
    "`convert` must return the fields of the new event, as in {amount = event.points}";

/// Whether all keys of the table at `index` are positions up to its length.
bool has_only_positions(lua_State* in, int index) {
  const auto length = static_cast<lua_Integer>(lua_rawlen(in, index));
  bool only = true;
  for (lua_pushnil(in); lua_next(in, index) != 0; lua_pop(in, 1))
    only = only && lua_isinteger(in, -2) != 0 && lua_tointeger(in, -2) >= 1 && lua_tointeger(in, -2) <= length;
  return only;
}

/// When an entity wants to be woken, 0 for never, and with what.
struct alarm_wish {
  timestamp at;
  bytes command;
};

struct encoded_state final : runtime::entity_state {
  explicit encoded_state(bytes from) : message(std::move(from)) {}
  bytes message;
  mutable std::optional<result<alarm_wish>> wish;  ///< of `message`; nothing until somebody asks
};

void push_context(lua_State* in, const runtime::context& about) {
  lua_createtable(in, 0, 7);
  const auto set = [in](const char* name) { lua_setfield(in, -2, name); };
  push_instant(in, about.now);
  set("now");
  push_text(in, about.self.id());
  set("id");
  lua_pushinteger(in, static_cast<lua_Integer>(about.version));
  set("version");
  push_text(in, about.principal);
  set("principal");
  push_roles(in, about.roles);
  set("roles");
  push_text(in, about.command_id);
  set("command_id");
  lua_pushinteger(in, static_cast<lua_Integer>(about.random >> 1));
  set("random");
}

class lua_aggregate final : public runtime::aggregate_type {
 public:
  lua_aggregate(std::shared_ptr<const schema::aggregate_contract> contract, std::unique_ptr<pure_functions> rules,
                bytes initial, bool wakes)
      : contract_(std::move(contract)), rules_(std::move(rules)), initial_(std::move(initial)), wakes_(wakes) {}

  const schema::aggregate_contract& contract() const override { return *contract_; }
  std::uint64_t revision() const override { return revision_; }
  std::unique_ptr<runtime::entity_state> create() const override { return std::make_unique<encoded_state>(initial_); }

  /// A wake_up that fails on the new state refuses the command: nothing is stored whose timer would not ring.
  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& state, bytes_view command,
                                                     const runtime::context& about) const override {
    auto& now = static_cast<encoded_state&>(state);
    if (command.empty() && !wish_of(now)) return failure(wish_of(now).error());
    std::vector<runtime::encoded_event> events;
    encoded_state after({});
    const log_scope logging(about.self.text());
    BV_TRY(rules_->run([&](lua_State* in) {
      events = decide(in, now.message, command, about);
      if (events.empty()) return;
      push_message(in, contract_->state(), now.message);
      for (auto event : events) {
        while (contract_->events()[event.ordinal].replaced_by) event = convert(in, event.payload);
        evolve_top(in, event.payload);
      }
      after.message = message_at(in, -1, contract_->state(), "a state");
    }));
    if (events.empty()) return events;
    if (!wish_of(after)) return failure(wish_of(after).error());
    now = std::move(after);
    return events;
  }

  result<void> replay(runtime::entity_state& state, bytes_view payload) const override {
    auto& now = static_cast<encoded_state&>(state);
    now.wish.reset();
    return rules_->run([&](lua_State* in) {
      pure_functions::tolerate_file_globals(in);
      push_message(in, contract_->state(), now.message);
      evolve_top(in, payload);
      now.message = message_at(in, -1, contract_->state(), "a state");
    });
  }

  result<bytes> upcast(bytes_view payload) const override {
    bytes successor;
    BV_TRY(rules_->run([&](lua_State* in) { successor = convert(in, payload).payload; }));
    return successor;
  }

  bytes encode(const runtime::entity_state& state) const override {
    return static_cast<const encoded_state&>(state).message;
  }
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    return std::make_unique<encoded_state>(bytes(data));
  }
  std::size_t size_bytes(const runtime::entity_state& state) const override {
    const auto& held = static_cast<const encoded_state&>(state);
    const bool has_wish = held.wish && *held.wish;
    return sizeof held + heap_size(held.message) + (has_wish ? heap_size((*held.wish)->command) : 0);
  }

  /// If a later version of wake_up fails on a stored state, the timer is not lost: it rings with an empty command,
  /// which handle() refuses with that error, so the node logs it and asks again.
  timestamp wake_at(const runtime::entity_state& state) const override {
    const auto& wish = wish_of(static_cast<const encoded_state&>(state));
    return wish ? wish->at : at_once;
  }
  bytes wake_command(const runtime::entity_state& state) const override {
    const auto& wish = wish_of(static_cast<const encoded_state&>(state));
    return wish ? wish->command : bytes();
  }

 private:
  std::vector<runtime::encoded_event> decide(lua_State* in, bytes_view state, bytes_view command,
                                             const runtime::context& about) const {
    pure_functions::push(in, {"decide"});
    push_message(in, contract_->state(), state);  // of its own: what decide does to it is no event
    push_member(in, contract_->command_root(), command, true);
    push_context(in, about);
    pure_functions::call(in, 3, 1, decide_usage);
    if (lua_isnil(in, 1)) return {};
    if (!lua_istable(in, 1) || lua_rawgeti(in, 1, 1) == LUA_TSTRING) return {event_at(in, 1, *contract_)};
    if (!has_only_positions(in, 1))
      raise_invalid(in, "script_failed",
                    "the result is neither an event nor a list without gaps: " + std::string(decide_usage));
    std::vector<runtime::encoded_event> events;
    for (lua_Unsigned i = 1; i <= lua_rawlen(in, 1); ++i) {
      lua_settop(in, 1);
      lua_rawgeti(in, 1, static_cast<lua_Integer>(i));
      events.push_back(event_at(in, 2, *contract_));
    }
    return events;
  }

  /// Calls the upcaster of a replaced event. The stack stays as it is.
  runtime::encoded_event convert(lua_State* in, bytes_view event) const {
    const int top = lua_gettop(in);
    push_member(in, contract_->event_root(), event);
    lua_rawgeti(in, -1, 1);
    const auto& replaced = contract_->events()[contract_->event_root().find(text_at(in, -1))->ordinal];
    const auto& successor = contract_->events()[replaced.replaced_by.value()];
    pure_functions::push(in, {"upcast"});
    for (lua_pushnil(in); lua_next(in, -2) != 0 && camel_case(text_at(in, -2)) != replaced.name;) lua_pop(in, 1);
    lua_getfield(in, -1, "convert");
    lua_pushvalue(in, top + 1);
    pure_functions::call(in, 1, 1, convert_usage);
    if (!lua_istable(in, -1)) raise_invalid(in, "script_failed", std::string(convert_usage));
    push_text(in, successor.name);
    lua_rawseti(in, -2, 1);
    auto converted = event_at(in, -1, *contract_);
    lua_settop(in, top);
    return converted;
  }

  /// Calls evolve(state, event) for the state on top; the state that it returns, if it does, takes its place.
  void evolve_top(lua_State* in, bytes_view event) const {
    const int state = lua_gettop(in);
    pure_functions::push(in, {"evolve"});
    lua_pushvalue(in, state);
    push_member(in, contract_->event_root(), event);
    pure_functions::call(in, 2, 1);
    lua_istable(in, -1) ? lua_replace(in, state) : lua_pop(in, 1);
  }

  const result<alarm_wish>& wish_of(const encoded_state& state) const {
    if (state.wish) return *state.wish;
    alarm_wish made;
    const auto asked =
        wakes_ ? rules_->run([&](lua_State* in) { made = ask_wake_up(in, state.message); }) : result<void>{};
    return state.wish.emplace(asked ? result<alarm_wish>(std::move(made)) : failure(asked.error()));
  }

  alarm_wish ask_wake_up(lua_State* in, bytes_view state) const {
    pure_functions::push(in, {"wake_up"});
    push_message(in, contract_->state(), state);
    pure_functions::call(in, 1, 2, wake_up_usage);
    if (lua_toboolean(in, 1) == 0) return {};
    const auto at = instant_at(in, 1);
    if (!at || !lua_istable(in, 2)) raise_invalid(in, "script_failed", std::string(wake_up_usage));
    auto command = command_at(in, 2, *contract_);
    if (!is_timers(*contract_, command.ordinal))
      raise_invalid(in, "script_failed",
                    "wake_up names `" + schema::snake_case(contract_->commands()[command.ordinal].name) +
                        "`, which is not declared with timer = true");
    return {std::max(*at, at_once), std::move(command.payload)};
  }

  const std::shared_ptr<const schema::aggregate_contract> contract_;
  const std::unique_ptr<pure_functions> rules_;
  const bytes initial_;
  const bool wakes_;
  const std::uint64_t revision_ = rules_->fingerprint({"evolve", "wake_up", "upcast"});
};

/// `timers`: a command that the timer sends; empty if there is none.
void require_rules(lua_State* in, const std::string& timers) {
  for (const std::string name : {"decide", "evolve"})
    if (!pure_functions::push(in, {name}))
      raise_invalid(in, "bad_declaration", "an aggregate needs `" + name + "`, a function", name);
  if (pure_functions::push(in, {"wake_up"}) == !timers.empty()) return;
  raise_invalid(in, "bad_declaration",
                timers.empty() ? "there is `wake_up`, but no command for it: declare one as in expire = {timer = true}"
                               : "nothing would ever send `" + timers +
                                     "`: the timer's commands need wake_up = function(state) return INSTANT, {\"" +
                                     timers + "\"} end",
                "wake_up");
}

}  // namespace

bool is_timers(const schema::aggregate_contract& contract, std::uint16_t command) {
  constexpr std::size_t command_root = 1;
  for (const auto note : contract.source().roots[command_root].getFields()[command].getProto().getAnnotations())
    if (note.getId() == schema::vocabulary::timer) return true;
  return false;
}

result<std::unique_ptr<runtime::aggregate_type>> make_lua_aggregate(
    std::shared_ptr<const schema::aggregate_contract> contract, rules_text rules) {
  BV_ASSIGN(auto initial, schema::to_message(contract->state(), "{}"));
  BV_ASSIGN(auto loaded, pure_functions::load(contract->name(), std::move(rules)));
  std::string timers;
  for (const auto& one : contract->commands())
    if (is_timers(*contract, one.ordinal)) timers = schema::snake_case(one.name);
  BV_TRY(loaded->run([&](lua_State* in) { require_rules(in, timers); }));
  return std::make_unique<lua_aggregate>(std::move(contract), std::move(loaded), std::move(initial), !timers.empty());
}

}  // namespace bv::repl
