// The input of a run is kept as JSON, which has no numbers that another version of the script would give otherwise.
#include "tools/server/lua/defined/lua_saga.hpp"

#include <algorithm>
#include <boost/json/value.hpp>
#include <lua.hpp>
#include <utility>

#include "protocols/schema/json/json.hpp"
#include "tools/server/lua/defined/contract_writer.hpp"
#include "tools/server/lua/defined/pure_functions.hpp"
#include "tools/server/lua/interpreter/convert.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

const char* const call_metatable = "call";
/// Earlier versions started a run with this mark, an error's code and its message as input if `starts` had failed.
constexpr char marks_fault = '!';
constexpr std::size_t input_bytes_max = 262'144;  // the saga contract's
constexpr std::size_t saga_steps_max = 100;
constexpr std::int64_t step_attempts_max = 10'000;

/// A bug in the script parks the saga. An id or a value that the target would reject comes from the saga's input,
/// which no fix changes: that counts as the target's rejection.
sagas::call failing(error fault) {
  constexpr std::string_view bugs[] = {"script_failed",   "script_limit",  "unknown_type",
                                       "unknown_command", "unknown_field", "wrong_type"};
  if (std::ranges::find(bugs, fault.code) == std::end(bugs)) fault.kind = error_kind::invalid;
  if (!fault.context.empty()) fault.message += " (" + std::exchange(fault.context, {}) + ")";
  return sagas::failed_call(std::move(fault));
}

sagas::call stored_start_fault(const std::string& input) {
  const auto end = input.find('\n');
  return sagas::failed_call({error_kind::invalid, input.substr(1, end - 1), input.substr(end + 1)});
}

/// to("screening", id, {"hold", seats = …})
int to_entity(lua_State* in) {
  const auto& all = *static_cast<const contracts_by_name*>(lua_touserdata(in, lua_upvalueindex(1)));
  if (lua_type(in, 1) != LUA_TSTRING || lua_type(in, 2) != LUA_TSTRING || !lua_istable(in, 3))
    raise_invalid(in, "script_failed", "write to(\"AGGREGATE\", \"ID\", {\"COMMAND\", FIELD = …})");
  const auto* contract = value_or_raise(in, find_contract(all, text_at(in, 1)));
  value_or_raise(in, entity_key::make(entity_key::default_tenant, contract->name(), text_at(in, 2)));
  push_text(in, command_at(in, 3, *contract).payload);
  lua_replace(in, 3);
  lua_newuserdatauv(in, 0, 3);
  luaL_setmetatable(in, call_metatable);
  for (int part = 1; part <= 3; ++part) {
    lua_pushvalue(in, part);
    lua_setiuservalue(in, -2, part);
  }
  return 1;
}

/// Of the value on top: what to() has made, or nil or false for nothing.
std::optional<sagas::call> call_on_top(lua_State* in) {
  if (lua_toboolean(in, -1) == 0) return std::nullopt;
  if (!luaL_testudata(in, -1, call_metatable))
    raise_invalid(in, "script_failed", "a step must return to(…), a list of them, or nothing");
  sagas::call made;
  int part = 0;
  for (auto* text : {&made.name, &made.id, &made.body}) {
    lua_getiuservalue(in, -1, ++part);
    *text = text_at(in, -1);
    lua_pop(in, 1);
  }
  machine::of(in).charge(in, made.body.size());
  return made;
}

/// What the functions of a saga's definition share.
struct saga_parts {
  std::string name;
  contracts_by_name aggregates;
  schema::contract_set types;
  const schema::struct_type* input = nullptr;
  std::unique_ptr<pure_functions> functions;

  /// `which`: "call" or "undo".
  result<sagas::calls> calls_of(int step, std::string_view which, const std::string& given,
                                const sagas::story& so_far) const {
    sagas::calls made;
    BV_TRY(functions->run([&](lua_State* in) {
      pure_functions::push(in, {"steps", step, which});
      push_json_text(in, given, input);
      lua_createtable(in, 0, 2);
      push_text(in, so_far.saga_id());
      lua_setfield(in, -2, "id");
      // A step's calls are computed again when it is undone, and must be the same then.
      which == "undo" ? push_text(in, so_far.reason()) : lua_pushnil(in);
      lua_setfield(in, -2, "reason");
      pure_functions::call(in, 2, 1, "a step must return to(…), a list of them in braces, or nothing");
      if (!lua_istable(in, 1)) return made.push_back(call_on_top(in));
      for (lua_pushnil(in); lua_next(in, 1) != 0; lua_pop(in, 1)) {
        const auto place = lua_isinteger(in, -2) != 0 ? static_cast<std::size_t>(lua_tointeger(in, -2)) : 0;
        if (place < 1 || place > sagas::calls_per_step_max)
          raise_invalid(in, "script_failed",
                        "a step must return to(…), or a list of at most " + std::to_string(sagas::calls_per_step_max));
        made.resize(std::max(made.size(), place));
        made[place - 1] = call_on_top(in);
      }
    }));
    return made;
  }

  sagas::calls forward(int step, const std::string& given, const sagas::story& so_far) const {
    if (given.starts_with(marks_fault)) return {stored_start_fault(given)};
    auto made = calls_of(step, "call", given, so_far);
    return made ? *std::move(made) : sagas::calls{failing(made.error())};
  }

  /// The engine undoes each call by the one at its place, and passes over those that were refused.
  sagas::calls backward(int step, const std::string& given, const sagas::story& so_far) const {
    if (given.starts_with(marks_fault)) return {};
    const auto done = forward(step, given, so_far);
    const auto places = done.size();
    if (places == 1 && done.front() && done.front()->fault) return {};  // no call was made
    auto made = calls_of(step, "undo", given, so_far);
    if (made &&
        (made->size() == places || std::ranges::none_of(*made, [](const auto& one) { return one.has_value(); })))
      return *std::move(made);
    return sagas::calls(places,
                        failing(made ? error{error_kind::internal, "script_failed",
                                             "`undo` must return one entry per call of `call`, each at the position of "
                                             "the one that it compensates, or false there"}
                                     : made.error()));
  }

  result<std::vector<sagas::call>> start(const followed_event& on, const runtime::logged_event& event) const {
    std::vector<sagas::call> made;
    const auto done = functions->run([&](lua_State* in) {
      pure_functions::push(in, {"starts", on.key});
      push_member(in, on.of->event_root(), event.payload);
      push_envelope(in, event);
      pure_functions::call(in, 2, 2, "a function in `starts` must return nothing, or an id and the input");
      if (lua_isnil(in, 1) && lua_isnil(in, 2)) return;
      if (lua_type(in, 1) != LUA_TSTRING || text_at(in, 1).empty())
        raise_invalid(in, "script_failed", "a saga's trigger must return nothing, or an id and the input");
      auto given = json_text_at(in, 2, *input, "a saga's input");
      if (given.size() > input_bytes_max)
        raise_invalid(in, "too_long", "a saga's input must not exceed " + std::to_string(input_bytes_max) + " bytes");
      made.push_back({sagas::call::target::saga, name, std::string(text_at(in, 1)), std::move(given)});
    });
    if (done) return made;
    return failure(done.error());
  }
};

result<duration> span_in(const json::object& of, const std::string& name, duration otherwise,
                         const std::string& where) {
  constexpr double seconds_max = 10 * 366 * 86400.0;
  const auto* said = of.if_contains(name);
  if (!said) return otherwise;
  const double seconds = said->is_number() ? said->to_number<double>() : 0;
  if (!(seconds >= 0.001 && seconds <= seconds_max))
    return bad_declaration(where + name, "it must be a duration from a millisecond to ten years, such as seconds(30)");
  return std::chrono::round<duration>(std::chrono::duration<double>(seconds));
}

result<bool> flag_in(const json::object& table, const std::string& name, const std::string& where) {
  const auto* value = table.if_contains(name);
  if (value && !value->is_bool()) return bad_declaration(where + name, "it must be true or false");
  return value != nullptr && value->get_bool();
}

result<sagas::step> step_of(const std::shared_ptr<const saga_parts>& of, int place, const json::value& said) {
  const auto where = "steps[" + std::to_string(place) + "]";
  const auto* declared = said.if_object();
  sagas::step made;
  made.name = declared ? text_in(*declared, "name") : "";
  if (declared)
    BV_TRY(only_known(
        *declared, {"name", "call", "undo", "ignore_rejection", "even_if", "timeout", "attempts", "point_of_no_return"},
        "a step", where));
  const bool undone = declared && declared->contains("undo");
  if (made.name.empty() || !schema::is_utf8(made.name) || text_in(*declared, "call") != declared_function ||
      (undone && text_in(*declared, "undo") != declared_function))
    return bad_declaration(
        where, "write a step as in {name = \"hold\", call = function(input) … end, undo = function(input) … end}");
  BV_ASSIGN(made.timeout, span_in(*declared, "timeout", {}, where + "."));
  BV_ASSIGN(made.point_of_no_return, flag_in(*declared, "point_of_no_return", where + "."));
  auto& act = made.acts.emplace_back();
  for (const std::string key : {"ignore_rejection", "even_if"})
    if (const auto* codes = declared->if_contains(key))
      for (const auto& code : codes->is_array() ? codes->get_array() : json::array{nullptr}) {
        if (!code.is_string())
          return bad_declaration(where + "." + key, "it must be a list of codes, as in {\"seat_taken\"}");
        act.tolerated.emplace(code.get_string());
      }
  act.forward = [of, place](const void* input, const sagas::story& so_far) {
    return of->forward(place, *static_cast<const std::string*>(input), so_far);
  };
  if (undone)
    act.backward = [of, place](const void* input, const sagas::story& so_far) {
      return of->backward(place, *static_cast<const std::string*>(input), so_far);
    };
  return made;
}

result<std::vector<sagas::step>> steps_of(const std::shared_ptr<const saga_parts>& of, const json::value* said) {
  if (!said || !said->is_array() || said->get_array().empty() || said->get_array().size() > saga_steps_max)
    return bad_declaration("steps", "a saga needs `steps`, a list of 1 to " + std::to_string(saga_steps_max));
  std::vector<sagas::step> all;
  bool no_return = false;
  for (const auto& one : said->get_array()) {
    const int place = static_cast<int>(all.size()) + 1;
    BV_ASSIGN(auto step, step_of(of, place, one));
    no_return = no_return || step.point_of_no_return;
    if (no_return && step.acts.front().backward)
      return bad_declaration("steps[" + std::to_string(place) + "].undo",
                             "steps at or after the point of no return cannot have `undo`");
    if (no_return) step.retry = sagas::default_undo_retry;  // giving up costs a person's time
    if (const auto* attempts = one.get_object().if_contains("attempts")) {
      if (!attempts->is_int64() || attempts->get_int64() < 1 || attempts->get_int64() > step_attempts_max)
        return bad_declaration("steps[" + std::to_string(place) + "].attempts",
                               "it must be an integer from 1 to " + std::to_string(step_attempts_max));
      step.retry.attempts_max = static_cast<std::uint32_t>(attempts->get_int64());
    }
    all.push_back(std::move(step));
  }
  return all;
}

result<std::shared_ptr<const saga_parts>> parts_of(const actor_definition& what, const contracts_by_name& aggregates) {
  const auto made = std::make_shared<saga_parts>();
  made->name = what.name;
  made->aggregates = aggregates;
  BV_ASSIGN(const auto input, table_in(what.declaration, "input", "a saga"));
  const auto path = "protocols/schema/dev/sagas/" + what.name + ".capnp";
  contract_writer writer;
  BV_TRY(writer.structure("Input", input, nullptr, true, "input"));
  BV_ASSIGN(made->types, read_contract_file(path, writer.file(path)));
  made->input = made->types.structs.at(path + ":Input").type;
  const auto open = [known = &made->aggregates](lua_State* in) {
    luaL_newmetatable(in, call_metatable);
    lua_pushlightuserdata(in, known);
    lua_pushcclosure(in, to_entity, 1);
    lua_setglobal(in, "to");
    lua_pop(in, 1);
  };
  BV_ASSIGN(made->functions, pure_functions::load(what.name, what.rules, open));
  return made;
}

}  // namespace

result<std::uint32_t> saga_version(const json::object& declaration) {
  constexpr std::int64_t version_max = 1'000'000;
  const auto* said = declaration.if_contains("version");
  if (!said) return 1;
  if (!said->is_int64() || said->get_int64() < 1 || said->get_int64() > version_max)
    return bad_declaration("version", "the version must be a positive integer");
  return static_cast<std::uint32_t>(said->get_int64());
}

result<lua_saga> make_lua_saga(const actor_definition& what, const contracts_by_name& aggregates) {
  constexpr std::size_t name_size_max = 48;
  if (what.name.empty() || what.name.size() > name_size_max ||
      what.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") != what.name.npos)
    return bad_declaration("name", "a saga name must be up to 48 lowercase letters, digits, _ and -");
  BV_TRY(only_known(what.declaration, {"version", "dormant", "deadline", "input", "starts", "replay_history", "steps"},
                    "a saga"));
  BV_ASSIGN(const auto of, parts_of(what, aggregates));
  lua_saga made;
  made.steps.name = what.name;
  BV_ASSIGN(made.steps.version, saga_version(what.declaration));
  BV_ASSIGN(made.steps.steps, steps_of(of, what.declaration.if_contains("steps")));
  BV_ASSIGN(made.steps.deadline, span_in(what.declaration, "deadline", sagas::default_deadline(made.steps.steps), ""));
  BV_ASSIGN(made.replays_history, flag_in(what.declaration, "replay_history", ""));
  BV_ASSIGN(made.steps.dormant, flag_in(what.declaration, "dormant", ""));
  made.steps.decode_input = [of](bytes_view given) -> result<sagas::saga_input> {
    if (given.starts_with(marks_fault) && schema::is_utf8(given)) return std::make_shared<const std::string>(given);
    BV_ASSIGN(const auto message, schema::to_message(*of->input, given));
    BV_ASSIGN(auto whole, schema::to_json(*of->input, message));
    return std::make_shared<const std::string>(std::move(whole));
  };
  if (!what.declaration.contains("starts")) return made;
  BV_ASSIGN(const auto starts, table_in(what.declaration, "starts", "a saga"));
  BV_ASSIGN(const auto events, followed_events(starts, aggregates, "starts"));
  for (const auto& on : events)
    made.starts.push_back({"start-" + what.name, on.of->name(), on.ordinal, false,
                           [of, on](const runtime::logged_event& event, bytes_view) { return of->start(on, event); }});
  return made;
}

}  // namespace bv::repl
