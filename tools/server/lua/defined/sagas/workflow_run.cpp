#include "tools/server/lua/defined/sagas/workflow_run.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/schema/nearest.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/step_options.hpp"
#include "tools/server/lua/defined/sagas/workflow_updates.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

const char workflow_context_key = 0;  ///< its address, in the registry
const char workflow_run_key = 0;      ///< likewise: the object `run`
const char* const run_metatable = "the object `run`";
const char* const continuation_metatable = "the result of run:continue_with()";

std::string unreturned_continuation(const workflow_context& context) {
  return "the result of run:continue_with() at " +
         context.script.functions->source_at(static_cast<std::size_t>(context.progress.continuation_line)) +
         " was not returned: write `return run:continue_with(…)`";
}

/// The code between two steps has the budget of one handler call, whether the steps are new or replayed.
void renew_budget(lua_State* in, workflow_progress& progress) {
  constexpr std::uint64_t negligible_instructions = 10'000;  // renewing reads a clock
  auto& lua = machine::of(in);
  if (lua.steps() < negligible_instructions) return;
  lua.check(in);
  progress.instructions += lua.steps();
  lua.rest();
  if (progress.instructions > iteration_instructions_max)
    raise(in, {error_kind::too_large, "script_limit",
               "the steps of this run took " + std::to_string(iteration_instructions_max / 1'000'000) +
                   " million instructions in total: use run:continue_with() to start over",
               "instructions"});
}

/// What a step method returns instead of a number of results when it has recorded a decision.
constexpr int suspended = -1;

/// One use of a method that is a step.
struct step_attempt {
  explicit step_attempt(lua_State* in) : context(workflow_context_of(in)), line(current_line(in)) {
    if (context.progress.continuation) raise_misuse(in, unreturned_continuation(context));
    if (lua_isyieldable(in) == 0)
      raise_misuse(in,
                   "a step cannot be taken in a function that string.gsub calls, or in one that builds a compensation");
    renew_budget(in, context.progress);
    request.source = context.script.functions->source_at(static_cast<std::size_t>(line));
  }

  [[nodiscard]] bool is_new() const { return context.progress.replay.position() >= context.state.history.size(); }
  [[nodiscard]] timestamp now() const { return context.progress.replay.now(context.state); }

  /// Options are not part of a step's signature, so a replay does not read them.
  void read_options(lua_State* in, std::string_view method, bool takes_list) {
    if (is_new())
      read_step_options(in, {method, takes_list, context.progress.past_point_of_no_return, context.compensated},
                        request);
  }

  /// The stored step that `request` repeats. Otherwise records the decision and returns null.
  const sagas::run::step_record* stored() {
    auto found = context.progress.replay.next(context.state, request);
    if (found && *found) return *found;
    request.update = context.progress.replay.update();
    context.decision = found ? result<sagas::workflow_decision>(std::move(request)) : failure(found.error());
    return nullptr;
  }

  /// For a stored fault of what was run:try before the script was edited. Returns `suspended`.
  int reject(const sagas::run::fault& fault) {
    context.decision = decision_for_rejection(context, {error_kind::conflict, fault.code, fault.message}, line);
    return suspended;
  }

  workflow_context& context;
  const int line;
  sagas::step_request request;
};

/// Adds the call at `index` to the step. One that its target would not accept is stored as rejected, and never sent.
void add_call(lua_State* in, int index, step_attempt& step) {
  if (!built_call_at(in, index))
    raise_misuse(in, std::string("expected a call such as to(…) or http(…), not a ") + luaL_typename(in, index) +
                         " value" + (lua_istable(in, index) ? "; use run:all for a list of calls" : ""));
  auto call = step.is_new() ? call_at(in, index) : call_target_at(in, index);
  if (call) return step.request.calls.push_back(*std::move(call));
  const auto& fault = call.error();
  if (is_script_bug(fault)) raise(in, fault);
  auto message = step.request.source + ": " + fault.message + (fault.context.empty() ? "" : " (" + fault.context + ")");
  make_tellable(message);
  step.request.calls.emplace_back(call_target_at(in, index)).fault =
      std::make_shared<const error>(error{error_kind::invalid, fault.code, std::move(message)});
}

/// run:call(call, options) and run:try(call, options)
template <bool ReturnsFaults>
int run_call(lua_State* in) {
  step_attempt step(in);
  add_call(in, 2, step);
  step.request.returns_faults = ReturnsFaults;
  step.read_options(in, ReturnsFaults ? "run:try" : "run:call", false);
  const auto* record = step.stored();
  if (!record) return suspended;
  const auto& outcome = record->outcomes.at(0);
  if (!outcome.fault) {
    push_call_result(in, *built_call_at(in, 2), outcome);
    return 1;
  }
  if (!ReturnsFaults) return step.reject(*outcome.fault);
  lua_pushnil(in);
  push_call_fault(in, *built_call_at(in, 2), outcome);
  return 2;
}

/// Adds the list of calls at index 2, and returns its length.
lua_Integer add_calls(lua_State* in, step_attempt& step, const std::string& method) {
  const auto count = static_cast<lua_Integer>(list_argument(in, 2, "the first argument of " + method));
  if (count > static_cast<lua_Integer>(sagas::calls_per_step_max))
    raise_misuse(in, method + " takes at most " + std::to_string(sagas::calls_per_step_max) + " calls");
  for (lua_Integer position = 1; position <= count; ++position) {
    lua_rawgeti(in, 2, position);
    add_call(in, lua_gettop(in), step);
    lua_pop(in, 1);
  }
  return count;
}

built_call listed_call(lua_State* in, lua_Integer position) {
  lua_rawgeti(in, 2, position);
  const auto call = *built_call_at(in, -1);
  lua_pop(in, 1);
  return call;
}

/// run:all(calls, options) and run:try_all(calls, options). The lists have false where nil would end them.
template <bool ReturnsFaults>
int run_all(lua_State* in) {
  const auto* const method = ReturnsFaults ? "run:try_all" : "run:all";
  constexpr int lists = ReturnsFaults ? 2 : 1;
  step_attempt step(in);
  const auto count = add_calls(in, step, method);
  const int results = lua_gettop(in) + 1, faults = results + 1;
  for (int list = 0; list < lists; ++list) lua_createtable(in, static_cast<int>(count), 0);
  if (count == 0) return lists;
  step.request.returns_faults = ReturnsFaults;
  step.read_options(in, method, true);
  const auto* record = step.stored();
  if (!record) return suspended;
  for (lua_Integer position = 1; position <= count; ++position) {
    const auto& outcome = record->outcomes.at(static_cast<std::size_t>(position - 1));
    if (outcome.fault && !ReturnsFaults) return step.reject(*outcome.fault);
    outcome.fault ? lua_pushnil(in) : push_call_result(in, listed_call(in, position), outcome);
    if (lua_isnil(in, -1)) lua_pushboolean(in, 0);
    lua_rawseti(in, results, position);
    if (ReturnsFaults) {
      outcome.fault ? push_call_fault(in, listed_call(in, position), outcome) : lua_pushboolean(in, 0);
      lua_rawseti(in, faults, position);
    }
    lua_settop(in, results + lists - 1);
  }
  return lists;
}

/// The instant at `index`, or the end of the duration there. Never 0, which means no limit.
timestamp end_argument(lua_State* in, int index, timestamp now) {
  auto end = instant_at(in, index);
  if (!end && __builtin_add_overflow(now.ns, span_argument(in, index).count(), &end.emplace().ns))
    raise_misuse(in, "the duration ends after the year 2261");
  return std::max(*end, timestamp{1});
}

/// run:race(calls, options)
int run_race(lua_State* in) {
  step_attempt step(in);
  step.request.race = true;
  if (add_calls(in, step, "run:race") == 0)
    raise_misuse(in, "run:race needs at least one call; use run:wait for signals");
  step.read_options(in, "run:race", true);
  if (lua_istable(in, 3) && lua_getfield(in, 3, "signals") != LUA_TNIL)
    step.request.signals = signals_argument(in, lua_gettop(in));
  if (lua_istable(in, 3) && lua_getfield(in, 3, "timeout") != LUA_TNIL)
    step.request.until = end_argument(in, lua_gettop(in), step.now());
  const auto* record = step.stored();
  if (!record) return suspended;
  const auto winner = static_cast<lua_Integer>(record->outcomes.back().version);
  push_race_result(in, listed_call(in, std::max<lua_Integer>(winner, 1)), record->outcomes);
  return 1;
}

/// run:wait(signal or signals, timeout)
int run_wait(lua_State* in) {
  step_attempt step(in);
  const auto& signals = step.request.signals = signals_argument(in, 2);
  if (signals.empty()) raise_misuse(in, "run:wait needs at least one signal; use run:sleep to wait only for a time");
  if (!lua_isnil(in, 3)) step.request.until = end_argument(in, 3, step.now());
  const auto* record = step.stored();
  if (!record) return suspended;
  const auto& outcome = record->outcomes.at(0);
  outcome.name.empty() ? lua_pushnil(in) : push_text(in, outcome.name);
  if (outcome.name.empty()) return 1;
  push_payload(in, outcome.body);
  push_text(in, outcome.body);
  if (outcome.request) push_text(in, *outcome.request);
  return outcome.request ? 4 : 3;
}

/// run:sleep(duration) and run:sleep_until(instant)
template <bool Until>
int run_sleep(lua_State* in) {
  step_attempt step(in);
  if (instant_at(in, 2).has_value() != Until)
    raise_misuse(in, "run:sleep takes a duration, and run:sleep_until takes an instant");
  step.request.until = end_argument(in, 2, step.now());
  return step.stored() ? 0 : suspended;
}

/// run:callback(signal)
int run_callback(lua_State* in) {
  step_attempt step(in);
  step.request.callback = signal_argument(in, 2);
  const auto* record = step.stored();
  if (!record) return suspended;
  push_text(in, record->outcomes.at(0).body);
  return 1;
}

int run_point_of_no_return(lua_State* in) {
  step_attempt step(in);
  step.request.point_of_no_return = true;
  if (!step.stored()) return suspended;
  step.context.progress.past_point_of_no_return = true;
  return 0;
}

/// run:continue_with(input)
int run_continue_with(lua_State* in) {
  auto& context = workflow_context_of(in);
  if (context.progress.continuation) raise_misuse(in, unreturned_continuation(context));
  context.progress.continuation = {saga_input_at(in, 2, context.script)};
  context.progress.continuation_line = current_line(in);
  lua_newuserdatauv(in, 0, 0);
  luaL_setmetatable(in, continuation_metatable);
  return 1;
}

struct run_method {
  std::string_view name;
  int arguments_max;
  lua_CFunction function;
};

constexpr std::array<run_method, 20> run_methods{{{"call", 2, run_call<false>},
                                                  {"try", 2, run_call<true>},
                                                  {"all", 2, run_all<false>},
                                                  {"try_all", 2, run_all<true>},
                                                  {"race", 2, run_race},
                                                  {"publish", 1, run_publish},
                                                  {"set_attributes", 1, run_set_attributes},
                                                  {"admit", 2, run_admit},
                                                  {"respond", 2, run_respond},
                                                  {"reject_signal", 3, run_reject_signal},
                                                  {"patched", 1, run_patched},
                                                  {"uuid", 0, run_uuid},
                                                  {"random", 0, run_random},
                                                  {"wait", 2, run_wait},
                                                  {"sleep", 1, run_sleep<false>},
                                                  {"sleep_until", 1, run_sleep<true>},
                                                  {"callback", 1, run_callback},
                                                  {"point_of_no_return", 0, run_point_of_no_return},
                                                  {"now", 0, run_now},
                                                  {"continue_with", 1, run_continue_with}}};

/// Calls the method whose index is the upvalue. It is also the continuation after a suspension.
int call_run_method(lua_State* in, int /*status*/, lua_KContext /*unused*/) {
  const auto& method = run_methods.at(static_cast<std::size_t>(lua_tointeger(in, lua_upvalueindex(1))));
  const auto name = [&] { return std::string(method.name); };
  if (!luaL_testudata(in, 1, run_metatable))
    raise_misuse(in, "write run:" + name() + "(…) with a colon, not run." + name() + "(…)");
  for (int extra = method.arguments_max + 2; extra <= lua_gettop(in); ++extra)
    if (!lua_isnil(in, extra)) raise_misuse(in, "run:" + name() + " has too many arguments");
  workflow_context_of(in).arguments = lua_gettop(in);
  lua_settop(in, method.arguments_max + 1);
  const int results = method.function(in);
  if (results != suspended) return results;
  lua_settop(in, method.arguments_max + 1);
  return lua_yieldk(in, 0, 0, call_run_method);
}

[[noreturn]] void raise_unknown_run_field(lua_State* in, std::string_view name) {
  std::vector<std::string_view> names{"id", "iteration", "owner"};
  names.reserve(names.size() + run_methods.size());
  for (const auto& method : run_methods) names.push_back(method.name);
  const auto near = schema::nearest_name(name, names);
  raise_misuse(in, "`run` has no `" + std::string(name) + "`" +
                       (near.empty() ? "; the function's parameters are (run, input)"
                                     : "; did you mean `" + std::string(near) + "`?"));
}

/// __index of `run`. The upvalue is the table of its methods.
int run_field(lua_State* in) {
  lua_pushvalue(in, 2);
  if (lua_rawget(in, lua_upvalueindex(1)) != LUA_TNIL) return 1;
  const auto& context = workflow_context_of(in);
  const auto name = lua_type(in, 2) == LUA_TSTRING ? text_at(in, 2) : "?";
  if (name == "id")
    push_text(in, context.run.id());
  else if (name == "iteration")
    lua_pushinteger(in, static_cast<lua_Integer>(context.state.iteration));
  else if (name == "owner")
    context.state.owner ? push_text(in, *context.state.owner) : lua_pushnil(in);
  else
    raise_unknown_run_field(in, name);
  return 1;
}

/// __tostring: the name of the metatable, without the address that Lua would add.
int metatable_name(lua_State* in) {
  luaL_getmetafield(in, 1, "__name");
  return 1;
}

}  // namespace

void open_workflow_run(lua_State* in) {
  open_metatable(in, continuation_metatable, {{"__tostring", metatable_name}});
  open_metatable(in, run_metatable, {{"__tostring", metatable_name}});
  luaL_getmetatable(in, run_metatable);
  lua_newtable(in);
  lua_Integer index = 0;
  for (const auto& method : run_methods) {
    push_text(in, method.name);
    lua_pushinteger(in, index++);
    lua_pushcclosure(
        in, [](lua_State* thread) { return call_run_method(thread, LUA_OK, 0); }, 1);
    lua_rawset(in, -3);
  }
  lua_pushcclosure(in, run_field, 1);
  lua_setfield(in, -2, "__index");
  lua_pop(in, 1);
  lua_newuserdatauv(in, 0, 0);
  luaL_setmetatable(in, run_metatable);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &workflow_run_key);
}

void set_workflow_context(lua_State* in, workflow_context& context) {
  lua_pushlightuserdata(in, &context);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &workflow_context_key);
}

workflow_context& workflow_context_of(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &workflow_context_key);
  auto* context = static_cast<workflow_context*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  return *context;
}

void push_workflow_run(lua_State* in) { lua_rawgetp(in, LUA_REGISTRYINDEX, &workflow_run_key); }

result<sagas::workflow_decision> decision_for_return(lua_State* in, workflow_context& context, int line) {
  auto& progress = context.progress;
  if (progress.continuation && !luaL_testudata(in, -1, continuation_metatable))
    raise_misuse(in, unreturned_continuation(context));
  const auto end_line = static_cast<std::size_t>(progress.continuation ? progress.continuation_line : line);
  BV_TRY(progress.replay.finish(context.state, context.script.functions->source_at(end_line)));
  const auto& update = progress.replay.update();
  if (progress.continuation) return sagas::workflow_continuation{std::move(progress.continuation->input), update};
  return sagas::workflow_result{lua_isnil(in, -1) ? std::string() : encode_json(in, -1), update};
}

result<sagas::workflow_decision> decision_for_rejection(workflow_context& context, error rejection, int line) {
  BV_TRY(context.progress.replay.finish(context.state,
                                        context.script.functions->source_at(static_cast<std::size_t>(line))));
  for (auto* text : {&rejection.code, &rejection.message}) make_tellable(*text);
  return sagas::workflow_rejection{std::move(rejection.code), std::move(rejection.message),
                                   context.progress.replay.update()};
}

}  // namespace bv::repl
