#include "tools/server/lua/defined/sagas/lua_saga.hpp"

#include <boost/json/value.hpp>
#include <utility>

#include "base/schema/json/json.hpp"
#include "tools/server/lua/defined/core/declared_values.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/lua_workflow.hpp"
#include "tools/server/lua/defined/sagas/start_options.hpp"
#include "tools/server/lua/defined/sagas/step_list.hpp"
#include "tools/server/lua/defined/sagas/workflow_run.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

result<std::vector<sagas::call>> start_calls(const saga_script& script, const followed_event& trigger,
                                             const runtime::logged_event& event) {
  std::vector<sagas::call> calls;
  const log_scope logging(event.entity.text());
  BV_TRY(script.functions->run([&](lua_State* in) {
    pure_functions::push(in, {"starts", trigger.key});
    push_member(in, trigger.of->event_root(), event.payload);
    push_envelope(in, event);
    pure_functions::call(in, 2, 3, "a function in `starts` must return nothing, or an id, the input and options");
    if (lua_isnil(in, 1) && lua_isnil(in, 2) && lua_isnil(in, 3)) return;
    if (lua_type(in, 1) != LUA_TSTRING || text_at(in, 1).empty())
      raise_misuse(in, "a saga's trigger must return nothing, or an id and the input");
    calls.push_back(
        {sagas::call::target::saga, script.name, std::string(text_at(in, 1)), saga_input_at(in, 2, script)});
    read_start_options(in, 3, calls.back());
  }));
  return calls;
}

result<std::shared_ptr<const saga_script>> load_saga_script(const actor_definition& what,
                                                            std::shared_ptr<const call_targets> targets) {
  const auto script = std::make_shared<saga_script>();
  script->name = what.name;
  const bool is_workflow = what.declaration.contains("run");
  script->builders = {std::move(targets), is_workflow,
                      is_workflow ? find_discarded_calls(what.rules.text) : discarded_calls()};
  json::object input;
  if (!is_workflow || what.declaration.contains("input")) {
    BV_ASSIGN(input, table_in(what.declaration, "input", "a saga"));
  }
  const auto path = "protocols/schema/dev/sagas/" + what.name + ".capnp";
  contract_writer writer;
  BV_TRY(writer.structure("Input", input, nullptr, true, "input"));
  BV_ASSIGN(script->types, read_contract_file(path, writer.file(path)));
  script->input = script->types.structs.at(path + ":Input").type;
  const auto open = [builders = &script->builders](lua_State* in) {
    open_call_builders(in, *builders);
    if (!builders->for_workflow) return;
    open_workflow_run(in);
    pure_functions::make_replayable(in);
  };
  BV_ASSIGN(script->functions, pure_functions::load(what.name, what.rules, open));
  return script;
}

result<std::vector<std::string>> owner_signals_in(const json::object& declaration) {
  std::vector<std::string> names;
  const auto* declared = declaration.if_contains("owner_signals");
  if (!declared || *declared == json::object()) return names;
  if (!declared->is_array()) return bad_declaration("owner_signals", "it must be a list, as in {\"returned\"}");
  names.reserve(declared->get_array().size());
  for (const auto& name : declared->get_array()) {
    if (!name.is_string() || !is_signal_name(name.get_string()))
      return bad_declaration("owner_signals", std::string(signal_name_rule));
    names.emplace_back(name.get_string());
  }
  return names;
}

void set_input_conversions(sagas::definition& saga, const std::shared_ptr<const saga_script>& script) {
  const auto normalize = [script](std::string_view input) -> result<std::string> {
    BV_ASSIGN(const auto message, schema::to_stored_message(*script->input, input));
    return schema::to_json(*script->input, message);
  };
  saga.input_type = [script]() -> const schema::struct_type& { return *script->input; };
  saga.input_from_json = normalize;
  saga.input_to_json = normalize;
  saga.decode_input = [normalize, is_list = !saga.function](bytes_view input) -> result<sagas::saga_input> {
    if (is_list && input.starts_with(marks_fault) && schema::is_utf8(input))
      return std::make_shared<const std::string>(input);
    BV_ASSIGN(auto whole, normalize(input));
    return std::make_shared<const std::string>(std::move(whole));
  };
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

result<lua_saga> make_lua_saga(const actor_definition& what, const std::shared_ptr<const call_targets>& targets) {
  constexpr std::size_t name_size_max = 48;
  const auto& declared = what.declaration;
  if (what.name.empty() || what.name.size() > name_size_max ||
      what.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") != what.name.npos)
    return bad_declaration("name", "a saga name must be up to 48 lowercase letters, digits, _ and -");
  BV_TRY(only_known(declared,
                    {"version", "dormant", "deadline", "input", "starts", "replay_history", "owner_signals",
                     "owner_can_read", "users_can_start", "repeatable", "run", "steps"},
                    "a saga"));
  const bool is_workflow = declared.contains("run");
  if (is_workflow && declared.contains("steps")) return bad_declaration("run", "a saga has either `run` or `steps`");
  if (is_workflow && text_in(declared, "run") != declared_function)
    return bad_declaration("run", "write run = function(run, input) … end");
  BV_ASSIGN(const auto script, load_saga_script(what, targets));
  lua_saga made;
  auto& saga = made.steps;
  saga.name = what.name;
  BV_ASSIGN(saga.version, saga_version(declared));
  if (is_workflow) {
    saga.function = make_lua_workflow(script);
  } else {
    BV_ASSIGN(saga.steps, make_step_list(script, declared.if_contains("steps")));
  }
  BV_ASSIGN(saga.deadline,
            span_in(declared, "deadline", is_workflow ? duration() : sagas::default_deadline(saga.steps), ""));
  BV_ASSIGN(made.replays_history, flag_in(declared, "replay_history", ""));
  BV_ASSIGN(saga.dormant, flag_in(declared, "dormant", ""));
  BV_ASSIGN(saga.owner_signals, owner_signals_in(declared));
  BV_ASSIGN(saga.owner_can_read, flag_in(declared, "owner_can_read", ""));
  BV_ASSIGN(saga.users_can_start, flag_in(declared, "users_can_start", ""));
  BV_ASSIGN(saga.repeatable, flag_in(declared, "repeatable", ""));
  if (saga.repeatable && !is_workflow) return bad_declaration("repeatable", "only a saga with `run` can be repeatable");
  set_input_conversions(saga, script);
  if (!declared.contains("starts")) return made;
  BV_ASSIGN(const auto starts, table_in(declared, "starts", "a saga"));
  BV_ASSIGN(const auto triggers, followed_events(starts, targets->aggregates, "starts"));
  for (const auto& trigger : triggers)
    made.starts.push_back({"start-" + what.name, trigger.of->name(), trigger.ordinal, false,
                           [script, trigger](const runtime::logged_event& event, bytes_view) {
                             return start_calls(*script, trigger, event);
                           }});
  return made;
}

}  // namespace bv::repl
