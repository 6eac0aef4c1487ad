#include "tools/server/lua/defined/system_invariant.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/system/replayed_system.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

struct system_rules {
  std::string name, doc;
  std::unique_ptr<const pure_functions> functions;
  std::map<std::pair<std::string, std::uint16_t>, std::string> handlers;  ///< keys of `on`, by type and ordinal
  bool has_at_end = false;
};

/// What the argument `system` shows during one call.
struct system_view {
  const domain_list& hosted;
  sim::replayed_system& replayed;
  const sim::observations& seen;
  timestamp until;  ///< later effects are hidden
  bool has_read_effects = false;
};

/// Within a method of `system`, whose first argument is that table.
system_view& view_of(lua_State* in) {
  if (!lua_istable(in, 1)) raise_invalid(in, "script_failed", "call the methods of `system` with a colon");
  return *static_cast<system_view*>(lua_touserdata(in, lua_upvalueindex(1)));
}

const runtime::aggregate_type& type_argument(lua_State* in) {
  const auto& view = view_of(in);
  const auto name = text_argument(in, 2);
  if (const auto* const type = view.replayed.find_type(name)) return *type;
  raise_invalid(in, "script_failed", "there is no aggregate '" + name + "'");
}

void set_text_member(lua_State* in, const char* name, std::string_view text) {
  push_text(in, text);
  lua_setfield(in, -2, name);
}

void set_body_members(lua_State* in, std::string_view body) {
  set_text_member(in, "body", body);
  if (!body.empty() && decode_json(in, body)) lua_setfield(in, -2, "json");
}

/// __index of a table whose absent fields are in its upvalue, between spaces.
int read_absent_field(lua_State* in) {
  const auto name = lua_type(in, 2) == LUA_TSTRING ? std::string(text_at(in, 2)) : "?";
  const auto known = text_at(in, lua_upvalueindex(1));
  if (known.find(" " + name + " ") != known.npos) return 0;
  raise_invalid(in, "script_failed", "there is no field '" + name + "'; the fields are:" + std::string(known));
}

/// __index of a table by ID.
int read_absent_id(lua_State* in) {
  if (lua_type(in, 2) != LUA_TNUMBER) return 0;
  raise_invalid(in, "script_failed", "the keys of this table are IDs, which are strings; loop over it with pairs");
}

/// Pushes a table in which reading a field is an error unless `fields` has it. Null: any string is allowed.
void push_checked_table(lua_State* in, const char* fields) {
  lua_newtable(in);
  lua_newtable(in);
  lua_pushstring(in, fields);
  lua_pushcclosure(in, fields == nullptr ? read_absent_id : read_absent_field, 1);
  lua_setfield(in, -2, "__index");
  lua_setmetatable(in, -2);
}

int system_entities(lua_State* in) {
  const auto& type = type_argument(in);
  push_checked_table(in, nullptr);
  for (auto& [id, entity] : view_of(in).replayed.entities(type)) {
    if (entity.is_deleted()) continue;
    push_message(in, type.contract().state(), value_or_raise(in, entity.state()));
    lua_setfield(in, -2, id.c_str());
  }
  return 1;
}

int system_state(lua_State* in) {
  const auto& type = type_argument(in);
  auto& entities = view_of(in).replayed.entities(type);
  const auto found = entities.find(text_argument(in, 3));
  if (found == entities.end() || found->second.is_deleted()) return lua_pushnil(in), 1;
  push_message(in, type.contract().state(), value_or_raise(in, found->second.state()));
  return 1;
}

int system_events(lua_State* in) {
  const auto& type = type_argument(in);
  const auto& entities = view_of(in).replayed.entities(type);
  const auto found = entities.find(text_argument(in, 3));
  lua_newtable(in);
  if (found == entities.end()) return 1;
  lua_Integer position = 0;
  for (const auto& event : found->second.events()) {
    push_member(in, type.contract().event_root(), event);
    lua_rawseti(in, -2, ++position);
  }
  return 1;
}

/// Any version if `version` is 0.
const sagas::definition* find_saga(const domain_list& hosted, std::string_view name, std::uint32_t version) {
  for (const auto& owner : *hosted)
    for (const auto& saga : owner.definitions)
      if (saga.name == name && (version == 0 || saga.version == version)) return &saga;
  return nullptr;
}

void push_run(lua_State* in, const sim::replayed_run& run, const sagas::definition* saga) {
  push_checked_table(in, " status waiting input output fault ");
  set_text_member(in, "status", to_string(run.facts.status));
  lua_pushboolean(in, run.facts.waits());
  lua_setfield(in, -2, "waiting");
  if (saga != nullptr && saga->input_to_json) {
    push_json_text(in, value_or_raise(in, saga->input_to_json(run.facts.input)),
                   saga->input_type ? &saga->input_type() : nullptr);
    lua_setfield(in, -2, "input");
  }
  if (!run.output.empty() && decode_json(in, run.output)) lua_setfield(in, -2, "output");
  if (run.fault.code.empty()) return;
  lua_newtable(in);
  set_text_member(in, "code", run.fault.code);
  set_text_member(in, "message", run.fault.message);
  lua_setfield(in, -2, "fault");
}

int system_runs(lua_State* in) {
  const auto& view = view_of(in);
  const auto name = text_argument(in, 2);
  if (find_saga(view.hosted, name, 0) == nullptr) raise_invalid(in, "script_failed", "there is no saga '" + name + "'");
  push_checked_table(in, nullptr);
  for (const auto& [id, run] : view.replayed.runs()) {
    if (run.facts.definition != name) continue;
    push_run(in, run, find_saga(view.hosted, name, run.facts.version));
    lua_setfield(in, -2, id.c_str());
  }
  return 1;
}

int system_effects(lua_State* in) {
  auto& view = view_of(in);
  view.has_read_effects = true;
  const auto name = text_argument(in, 2);
  const auto found = view.seen.effects.find(name);
  lua_newtable(in);
  if (found == view.seen.effects.end()) {
    // A scenario need not declare a service that it never calls.
    const auto names_it = [&](const sim::playbook* book) {
      return book->hints.services.contains(name) || book->hints.names.contains(name);
    };
    if (std::ranges::any_of(sim::playbooks_of(view.hosted), names_it)) return 1;
    raise_invalid(in, "script_failed", "no [[service]] table declares '" + name + "', and no Lua saga names it");
  }
  lua_Integer position = 0;
  for (const auto& effect : found->second) {
    if (effect.at > view.until) break;
    push_checked_table(in, " method path body json key at response ");
    set_text_member(in, "method", effect.method);
    set_text_member(in, "path", effect.path);
    set_text_member(in, "key", effect.key);
    set_body_members(in, effect.body);
    push_instant(in, effect.at);
    lua_setfield(in, -2, "at");
    lua_newtable(in);
    set_body_members(in, effect.response);
    lua_setfield(in, -2, "response");
    lua_rawseti(in, -2, ++position);
  }
  return 1;
}

void push_system(lua_State* in, system_view& view) {
  static constexpr luaL_Reg methods[] = {{"entities", system_entities}, {"state", system_state},
                                         {"events", system_events},     {"runs", system_runs},
                                         {"effects", system_effects},   {nullptr, nullptr}};
  lua_newtable(in);
  lua_pushlightuserdata(in, &view);
  luaL_setfuncs(in, methods, 1);
}

/// Replays the log after the run, because only then is the causal order across shards known.
class system_checker final : public sim::judge {
 public:
  system_checker(const system_rules& rules, domain_list hosted)
      : judge(rules.name), rules_(rules), hosted_(std::move(hosted)) {}

  void at_end(const sim::observations& seen, std::vector<sim::violation>& found) override {
    for (const auto* record : sim::in_causal_order(seen.records)) replay(*record, seen, found);
    if (!rules_.has_at_end) return;
    if (systems_.empty()) systems_.try_emplace({}, hosted_);
    for (auto& [name, replayed] : systems_) {
      system_view view{hosted_, replayed, seen, seen.now};
      const auto wrong = violation_in(view, [&](lua_State* in) {
        pure_functions::push(in, {"at_end"});
        push_system(in, view);
        call_invariant(in, 1, "at_end");
      });
      if (!wrong.empty()) report(found, seen.now, sim::node_name(name.first) + ": " + wrong);
    }
  }

 private:
  void replay(const sim::observed_record& record, const sim::observations& seen, std::vector<sim::violation>& found) {
    auto& replayed = systems_.try_emplace({record.node, std::string(record.entity.tenant())}, hosted_).first->second;
    auto version = record.version - record.events.size();
    for (const auto& event : record.events) {
      replayed.add(record.entity, event);
      ++version;
      const auto handler = rules_.handlers.find({std::string(record.entity.type()), event.ordinal});
      if (handler == rules_.handlers.end()) continue;
      system_view view{hosted_, replayed, seen, record.committed_at};
      const auto wrong = violation_in(view, [&](lua_State* in) {
        pure_functions::push(in, {"on", handler->second});
        push_member(in, replayed.find_type(record.entity.type())->contract().event_root(), event.payload);
        push_system(in, view);
        push_envelope(
            in, {.entity = record.entity, .version = version, .at = record.decided_at, .principal = record.principal});
        call_invariant(in, 3, "on");
      });
      if (!wrong.empty()) report(found, record.committed_at, sim::place_of(record) + ": " + wrong);
    }
  }

  /// Empty if there is none. A service keeps the effects of lost records, so they cannot be compared with the log.
  [[nodiscard]] std::string violation_in(const system_view& view, const pure_functions::work& check) const {
    const auto checked = rules_.functions->run(check);
    return checked || (view.has_read_effects && view.seen.has_lost_records) ? "" : checked.error().message;
  }

  const system_rules& rules_;
  const domain_list hosted_;
  std::map<std::pair<std::uint16_t, std::string>, sim::replayed_system> systems_;  ///< by node and tenant
};

}  // namespace

bool spans_entities(const actor_definition& what) {
  return what.declaration.contains("on") || what.declaration.contains("at_end");
}

void call_invariant(lua_State* in, int arguments, std::string_view function_name) {
  pure_functions::call(in, arguments, 2);
  const bool holds = lua_isboolean(in, 1) ? lua_toboolean(in, 1) != 0 : lua_isnil(in, 1) && lua_isnil(in, 2);
  if (holds) return;
  for (const int index : {1, 2})
    if (lua_type(in, index) == LUA_TSTRING) raise_invalid(in, "script_failed", std::string(text_at(in, index)));
  raise_invalid(in, "script_failed",
                "`" + std::string(function_name) +
                    (lua_isboolean(in, 1) ? "` returned false" : "` must return nothing, a boolean or a message"));
}

result<sim::invariant> make_lua_system_invariant(const actor_definition& what, const contracts_by_name& contracts) {
  BV_TRY(only_known(what.declaration, {"doc", "on", "at_end"}, "an invariant across entities"));
  auto rules = std::make_shared<system_rules>();
  rules->name = what.name;
  rules->doc = text_in(what.declaration, "doc", "Holds across entities.");
  rules->has_at_end = what.declaration.contains("at_end");
  if (rules->has_at_end && text_in(what.declaration, "at_end") != declared_function)
    return bad_declaration("at_end", "`at_end` must be a function");
  if (what.declaration.contains("on")) {
    BV_ASSIGN(const auto handlers, table_in(what.declaration, "on", "this invariant"));
    BV_ASSIGN(const auto followed, followed_events(handlers, contracts, "on"));
    for (const auto& event : followed) rules->handlers[{event.of->name(), event.ordinal}] = event.key;
  }
  BV_ASSIGN(rules->functions, pure_functions::load(what.name, what.rules));
  return sim::invariant{{rules->name, rules->doc}, [rules](const sim::plan& checked) {
                          return std::make_unique<system_checker>(*rules, checked.hosted);
                        }};
}

}  // namespace bv::repl
