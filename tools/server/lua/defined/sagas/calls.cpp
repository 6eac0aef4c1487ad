#include "tools/server/lua/defined/sagas/calls.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/nearest.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/http_request.hpp"
#include "tools/server/lua/defined/sagas/start_options.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"

namespace bv::repl {
namespace {

using call_target = sagas::call::target;

const char* const call_metatable = "call";

/// The user values of a call. Commands and queries have their fields as JSON in `body`.
struct call_strings {
  std::string_view name, id = {}, body = {}, label = {};
};
constexpr int call_strings_count = 4;

/// A start has these user values after them. Each is a string or nil.
constexpr int owner_value = 5, signal_value = 6, payload_value = 7;

void push_call(lua_State* in, const built_call& call, const call_strings& strings) {
  const int values = call.target == call_target::saga ? payload_value : call_strings_count;
  *static_cast<built_call*>(lua_newuserdatauv(in, sizeof(built_call), values)) = call;
  luaL_setmetatable(in, call_metatable);
  int position = 0;
  for (const auto text : {strings.name, strings.id, strings.body, strings.label}) {
    push_text(in, text);
    lua_setiuservalue(in, -2, ++position);
  }
}

/// Valid as long as the call is on the stack.
call_strings call_strings_at(lua_State* in, int index) {
  call_strings strings;
  int position = 0;
  for (auto* text : {&strings.name, &strings.id, &strings.body, &strings.label}) {
    lua_getiuservalue(in, index, ++position);
    *text = text_at(in, -1);
    lua_pop(in, 1);
  }
  return strings;
}

[[noreturn]] void raise_unknown_target(lua_State* in, std::string_view kind, std::string_view name,
                                       const std::vector<std::string>& known) {
  const std::vector<std::string_view> names(known.begin(), known.end());
  const auto near = schema::nearest_name(name, names);
  raise_misuse(in, "there is no " + std::string(kind) + " '" + std::string(name) + "'" +
                       (near.empty() ? "" : "; did you mean '" + std::string(near) + "'?"));
}

void build_command(lua_State* in, const call_targets& targets) {
  if (lua_type(in, 1) != LUA_TSTRING || lua_type(in, 2) != LUA_TSTRING || !lua_istable(in, 3))
    raise_misuse(in, R"(write to("AGGREGATE", "ID", {"COMMAND", FIELD = …}))");
  const auto* aggregate = value_or_raise(in, find_contract(targets.aggregates, text_at(in, 1)));
  const auto [command, fields] = command_fields_at(in, 3, *aggregate);
  push_call(in, {.aggregate = aggregate, .command = command},
            {aggregate->name(), text_at(in, 2), fields, aggregate->commands()[command].name});
}

void build_state(lua_State* in, const call_targets& targets) {
  constexpr std::string_view usage = R"(state_of("AGGREGATE", "ID"))";
  const auto* aggregate = value_or_raise(in, find_contract(targets.aggregates, string_argument(in, 1, usage)));
  push_call(in, {.target = call_target::state, .aggregate = aggregate},
            {aggregate->name(), string_argument(in, 2, usage)});
}

void build_query(lua_State* in, const call_targets& targets) {
  constexpr std::string_view usage = R"(query("NAME", {PARAMETER = …}))";
  const auto name = string_argument(in, 1, usage);
  const auto found = targets.queries.find(type_name(name));
  if (found == targets.queries.end()) {
    std::vector<std::string> known;
    known.reserve(targets.queries.size());
    for (const auto& query : targets.queries) known.push_back(schema::snake_case(query.first));
    raise_unknown_target(in, "query", name, known);
  }
  const auto& query = found->second->contract();
  if (!lua_isnoneornil(in, 2) && !lua_istable(in, 2)) raise_misuse(in, "write " + std::string(usage));
  std::string parameters;
  if (lua_istable(in, 2)) append_object(parameters, in, 2, query.parameters());
  push_call(in, {.target = call_target::query, .query = &query}, {query.name(), {}, parameters});
}

void build_http(lua_State* in, const call_targets& /*targets*/) {
  const auto service = string_argument(in, 1, http_usage);
  const auto request = http_request_argument(in);
  push_call(in, {.target = call_target::http}, {service, {}, encode(request), sagas::label_of(request)});
}

/// The saga and the business ID in the first two arguments.
call_strings saga_arguments(lua_State* in, const call_targets& targets, std::string_view usage) {
  const auto name = string_argument(in, 1, usage);
  if (!targets.sagas.contains(name))
    raise_unknown_target(in, "saga", name, {targets.sagas.begin(), targets.sagas.end()});
  return {name, string_argument(in, 2, usage)};
}

void build_child(lua_State* in, const call_targets& targets) {
  constexpr std::string_view usage = R"(to_saga("SAGA", "ID", {FIELD = …}))";
  const auto saga = saga_arguments(in, targets, usage);
  if (!lua_isnoneornil(in, 3) && !lua_istable(in, 3)) raise_misuse(in, "write " + std::string(usage));
  sagas::call options;
  if (lua_gettop(in) >= 4) read_child_options(in, 4, options);
  push_call(in, {.target = call_target::saga, .child = options.child},
            {saga.name, saga.id, lua_istable(in, 3) ? encode_json(in, 3, json_style::saga_input) : "{}"});
  const auto store = [in](int position, std::string_view text) {
    push_text(in, text);
    lua_setiuservalue(in, -2, position);
  };
  if (options.owner) store(owner_value, *options.owner);
  if (!options.signal) return;
  store(signal_value, options.signal->name);
  store(payload_value, options.signal->payload);
}

std::optional<std::string> start_value_at(lua_State* in, int index, int position) {
  auto text = lua_getiuservalue(in, index, position) == LUA_TSTRING ? std::optional<std::string>(text_at(in, -1))
                                                                    : std::nullopt;
  lua_pop(in, 1);
  return text;
}

/// A command to a run. Its result tells nothing, so the script gets `true`.
void push_saga_command(lua_State* in, const call_strings& saga, std::string_view command,
                       const boost::json::object& fields) {
  const auto& contract = sagas::run::contract::reflection();
  push_call(in, {.aggregate = &contract, .command = contract.find_command(command)->ordinal, .has_result = false},
            {contract.name(), sagas::saga_id(saga.name, saga.id), boost::json::serialize(fields), command});
}

void build_signal(lua_State* in, const call_targets& targets) {
  const auto saga = saga_arguments(in, targets, R"(signal_saga("SAGA", "ID", "SIGNAL", PAYLOAD))");
  push_saga_command(in, saga, "receive", {{"name", signal_argument(in, 3)}, {"payload", payload_argument(in, 4)}});
}

void build_cancel(lua_State* in, const call_targets& targets) {
  constexpr std::string_view usage = R"(cancel_saga("SAGA", "ID", "REASON"))";
  const auto saga = saga_arguments(in, targets, usage);
  push_saga_command(in, saga, "cancel", {{"reason", lua_isnoneornil(in, 3) ? "" : string_argument(in, 3, usage)}});
}

struct call_builder {
  const char* name;
  int arguments_max;
  void (*build)(lua_State*, const call_targets&);
  bool needs_workflow = false;  ///< a step list could not use the result
};

constexpr std::array<call_builder, 7> all_call_builders{{{"to", 3, build_command},
                                                         {"http", 4, build_http},
                                                         {"query", 2, build_query, true},
                                                         {"state_of", 2, build_state, true},
                                                         {"to_saga", 4, build_child},
                                                         {"signal_saga", 4, build_signal},
                                                         {"cancel_saga", 3, build_cancel}}};

/// The upvalues are the call_builders and the call_builder.
int build_call(lua_State* in) {
  const auto& builders = *static_cast<const call_builders*>(lua_touserdata(in, lua_upvalueindex(1)));
  const auto& builder = *static_cast<const call_builder*>(lua_touserdata(in, lua_upvalueindex(2)));
  if (!builders.discarded.empty() && builders.discarded.contains({current_line(in), builder.name}))
    raise_misuse(in, std::string(builder.name) + "(…) only builds a call: write run:call(" + builder.name + "(…))");
  if (builders.for_workflow && lua_gettop(in) > builder.arguments_max)
    raise_misuse(in, std::string(builder.name) + " has too many arguments; the options of a step belong to run:call");
  builder.build(in, *builders.targets);
  if (!builders.for_workflow) value_or_raise(in, call_at(in, lua_gettop(in)));  // so that an error has this line
  return 1;
}

int call_text(lua_State* in) {
  push_text(in, "a call that was not passed to run:call");
  return 1;
}

int call_field(lua_State* in) {
  raise_misuse(in, "this call was only built: run:call(…) makes it and returns its result");
}

}  // namespace

void open_call_builders(lua_State* in, const call_builders& builders) {
  open_metatable(in, call_metatable, {{"__tostring", call_text}, {"__index", call_field}});
  push_helpers(in);
  for (const auto& builder : all_call_builders) {
    if (builder.needs_workflow && !builders.for_workflow) continue;
    lua_pushlightuserdata(in, const_cast<call_builders*>(&builders));
    lua_pushlightuserdata(in, const_cast<call_builder*>(&builder));
    lua_pushcclosure(in, build_call, 2);
    // `to` is older than the helpers, and no global of the file has ever hidden it.
    builder.build == build_command ? lua_setglobal(in, builder.name) : lua_setfield(in, -2, builder.name);
  }
  lua_pop(in, 1);
}

const built_call* built_call_at(lua_State* in, int index) {
  return static_cast<const built_call*>(luaL_testudata(in, index, call_metatable));
}

sagas::call call_target_at(lua_State* in, int index) {
  const auto strings = call_strings_at(in, index);
  sagas::call call{built_call_at(in, index)->target, std::string(strings.name), std::string(strings.id), {}};
  call.label = strings.label;
  call.child = built_call_at(in, index)->child;
  return call;
}

result<sagas::call> call_at(lua_State* in, int index) {
  const auto& built = *built_call_at(in, index);
  const auto body = call_strings_at(in, index).body;
  machine::of(in).charge(in, body.size());
  auto call = call_target_at(in, index);
  if (built.aggregate) BV_TRY(entity_key::make(entity_key::default_tenant, call.name, call.id));
  if (built.target == call_target::entity) {
    BV_ASSIGN(call.body, command_message(*built.aggregate, built.command, body));
  } else if (built.target == call_target::query) {
    BV_ASSIGN(call.body, schema::to_message(built.query->parameters(), body.empty() ? "{}" : body));
  } else {
    call.body = body;
  }
  if (built.target == call_target::saga) {
    call.body_is_json = true;
    call.owner = start_value_at(in, index, owner_value);
    if (auto signal = start_value_at(in, index, signal_value))
      call.signal = {*std::move(signal), start_value_at(in, index, payload_value).value_or("")};
  }
  if (sagas::http_request request; built.target == call_target::http && decode(body, request))
    BV_TRY(sagas::check_request(request));
  return call;
}

bool is_script_bug(const error& fault) {
  constexpr std::array<std::string_view, 6> bugs{"script_failed",   "script_limit",  "unknown_type",
                                                 "unknown_command", "unknown_field", "wrong_type"};
  return std::ranges::find(bugs, fault.code) != bugs.end();
}

}  // namespace bv::repl
