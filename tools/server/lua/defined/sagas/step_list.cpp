#include "tools/server/lua/defined/sagas/step_list.hpp"

#include <algorithm>
#include <utility>

#include "tools/server/lua/defined/core/declared_values.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/step_options.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

constexpr std::size_t saga_steps_max = 100;

sagas::call failing(error fault) {
  if (!is_script_bug(fault)) fault.kind = error_kind::invalid;
  if (!fault.context.empty()) fault.message += " (" + std::exchange(fault.context, {}) + ")";
  return sagas::failed_call(std::move(fault));
}

sagas::call stored_start_fault(const std::string& input) {
  const auto end = input.find('\n');
  return sagas::failed_call({error_kind::invalid, input.substr(1, end - 1), input.substr(end + 1)});
}

/// Of the value on top: a call, or nil or false for nothing.
std::optional<sagas::call> call_on_top(lua_State* in) {
  if (lua_toboolean(in, -1) == 0) return std::nullopt;
  if (!built_call_at(in, -1)) raise_misuse(in, "a step must return to(…) or http(…), a list of them, or nothing");
  return value_or_raise(in, call_at(in, lua_gettop(in)));
}

/// The functions of one step.
struct listed_step {
  std::shared_ptr<const saga_script> script;
  int position;
  std::string_view compensation_key;  ///< "compensate", or its earlier name "undo"

  result<sagas::calls> calls_of(std::string_view key, const std::string& input, const sagas::story& so_far) const {
    sagas::calls made;
    const log_scope logging(so_far.saga_id(), [&] { return key != compensation_key && !so_far.reason().empty(); });
    BV_TRY(script->functions->run([&](lua_State* in) {
      budget_for_payloads(in, input.size());
      pure_functions::push(in, {"steps", position, key});
      push_json_text(in, input, script->input);
      lua_createtable(in, 0, 2);
      push_text(in, so_far.saga_id());
      lua_setfield(in, -2, "id");
      // A step's calls are computed again when it is compensated, and must be the same then.
      key == compensation_key ? push_text(in, so_far.reason()) : lua_pushnil(in);
      lua_setfield(in, -2, "reason");
      pure_functions::call(in, 2, 1, "a step must return to(…), a list of them in braces, or nothing");
      if (!lua_istable(in, 1)) return made.push_back(call_on_top(in));
      for (lua_pushnil(in); lua_next(in, 1) != 0; lua_pop(in, 1)) {
        const auto place = lua_isinteger(in, -2) != 0 ? static_cast<std::size_t>(lua_tointeger(in, -2)) : 0;
        if (place < 1 || place > sagas::calls_per_step_max)
          raise_misuse(in,
                       "a step must return to(…), or a list of at most " + std::to_string(sagas::calls_per_step_max));
        made.resize(std::max(made.size(), place));
        made[place - 1] = call_on_top(in);
      }
    }));
    return made;
  }

  [[nodiscard]] sagas::calls forward(const std::string& input, const sagas::story& so_far) const {
    if (input.starts_with(marks_fault)) return {stored_start_fault(input)};
    auto made = calls_of("call", input, so_far);
    return made ? *std::move(made) : sagas::calls{failing(made.error())};
  }

  /// The engine compensates each call by the one at its position, and skips those that were rejected.
  [[nodiscard]] sagas::calls backward(const std::string& input, const sagas::story& so_far) const {
    if (input.starts_with(marks_fault)) return {};
    const auto done = forward(input, so_far);
    const auto places = done.size();
    if (places == 1 && done.front() && done.front()->fault) return {};  // no call was made
    auto made = calls_of(compensation_key, input, so_far);
    if (made &&
        (made->size() == places || std::ranges::none_of(*made, [](const auto& one) { return one.has_value(); })))
      return *std::move(made);
    const error mismatch{error_kind::internal, "script_failed",
                         "`" + std::string(compensation_key) +
                             "` must return one entry per call of `call`, each at the position of the one that it "
                             "compensates, or false there"};
    sagas::calls faults(places, failing(made ? mismatch : made.error()));
    return faults;
  }
};

std::string_view compensation_key_of(const json::object& step) { return step.contains("undo") ? "undo" : "compensate"; }

result<sagas::act> act_of(const listed_step& step, const json::object& declared, const std::string& where) {
  const bool compensated = declared.contains(step.compensation_key);
  if (declared.contains("undo") && declared.contains("compensate"))
    return bad_declaration(where + ".undo", "`undo` is the earlier name of `compensate`: use one of them");
  if (text_in(declared, "call") != declared_function ||
      (compensated && text_in(declared, step.compensation_key) != declared_function))
    return bad_declaration(
        where,
        "write a step as in {name = \"hold\", call = function(input) … end, compensate = function(input) … end}");
  sagas::act act;
  for (const char* key : {"ignore_rejection", "even_if"})
    if (const auto* codes = declared.if_contains(key))
      for (const auto& code : codes->is_array() ? codes->get_array() : json::array{nullptr}) {
        if (!code.is_string())
          return bad_declaration(where + "." + key, "it must be a list of codes, as in {\"seat_taken\"}");
        act.tolerated.emplace(code.get_string());
      }
  act.forward = [step](const void* input, const sagas::story& so_far, sagas::calls& made) {
    made = step.forward(*static_cast<const std::string*>(input), so_far);
  };
  if (compensated)
    act.backward = [step](const void* input, const sagas::story& so_far, sagas::calls& made) {
      made = step.backward(*static_cast<const std::string*>(input), so_far);
    };
  return act;
}

result<sagas::step> step_of(const std::shared_ptr<const saga_script>& script, int position, const json::value& value,
                            bool past_point_of_no_return) {
  const auto where = "steps[" + std::to_string(position) + "]";
  const auto* declared = value.if_object();
  sagas::step step;
  step.name = declared ? text_in(*declared, "name") : "";
  if (declared && declared->contains("signal"))
    BV_TRY(only_known(*declared, {"name", "signal", "timeout"}, "a step that waits", where));
  else if (declared)
    BV_TRY(only_known(*declared,
                      {"name", "call", "compensate", "undo", "ignore_rejection", "even_if", "timeout", "attempts",
                       "attempt_timeout", "point_of_no_return"},
                      "a step", where));
  if (step.name.empty() || !schema::is_utf8(step.name))
    return bad_declaration(where, "write a step as in {name = \"hold\", call = function(input) … end}");
  BV_ASSIGN(step.timeout, span_in(*declared, "timeout", {}, where + "."));
  if (declared->contains("signal")) {
    step.signal = text_in(*declared, "signal");
    if (!is_signal_name(step.signal)) return bad_declaration(where + ".signal", std::string(signal_name_rule));
    return step;
  }
  BV_ASSIGN(step.answer_within, span_in(*declared, "attempt_timeout", step.answer_within, where + "."));
  BV_ASSIGN(step.point_of_no_return, flag_in(*declared, "point_of_no_return", where + "."));
  const std::string key(compensation_key_of(*declared));
  BV_ASSIGN(step.acts.emplace_back(), act_of({script, position, compensation_key_of(*declared)}, *declared, where));
  if (past_point_of_no_return || step.point_of_no_return) {
    if (declared->contains(key))
      return bad_declaration(where + "." + key, "steps at or after the point of no return cannot have `" + key + "`");
    step.retry = sagas::default_undo_retry;  // giving up costs a person's time
  }
  if (const auto* attempts = declared->if_contains("attempts")) {
    if (!attempts->is_int64() || attempts->get_int64() < 1 || attempts->get_int64() > step_attempts_max)
      return bad_declaration(where + ".attempts",
                             "it must be an integer from 1 to " + std::to_string(step_attempts_max));
    step.retry.attempts_max = static_cast<std::uint32_t>(attempts->get_int64());
  }
  return step;
}

}  // namespace

result<std::vector<sagas::step>> make_step_list(const std::shared_ptr<const saga_script>& script,
                                                const json::value* declared) {
  const auto* list = declared ? declared->if_array() : nullptr;
  if (!list || list->empty() || list->size() > saga_steps_max)
    return bad_declaration(
        "steps", "a saga needs `steps`, a list of 1 to " + std::to_string(saga_steps_max) + ", or a function `run`");
  std::vector<sagas::step> steps;
  steps.reserve(list->size());
  bool past_point_of_no_return = false;
  for (const auto& value : *list) {
    BV_ASSIGN(auto step, step_of(script, static_cast<int>(steps.size()) + 1, value, past_point_of_no_return));
    past_point_of_no_return = past_point_of_no_return || step.point_of_no_return;
    steps.push_back(std::move(step));
  }
  return steps;
}

}  // namespace bv::repl
