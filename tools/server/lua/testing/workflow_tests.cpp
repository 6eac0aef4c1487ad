#include <algorithm>
#include <array>
#include <stdexcept>

#include "base/schema/json/json.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/workflow/replay.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"
#include "tools/server/lua/testing/subjects.hpp"

namespace bv::repl {
namespace {

using tested_target = sagas::call::target;

/// Calls `Function` with the run whose index is the first argument. memory_workflow throws if a step does not fit.
template <int (*Function)(lua_State*, memory_workflow&)>
int with_tested_run(lua_State* in) {
  std::string problem;
  try {
    return Function(in, test_subjects::of(in).runs.at(static_cast<std::size_t>(lua_tointeger(in, 1))));
  } catch (const std::exception& thrown) {
    problem = thrown.what();
  }
  raise_test_failure(in, std::move(problem));
}

/// The newest version that starts runs.
const sagas::definition& tested_workflow(lua_State* in, std::string_view name) {
  const auto& subjects = test_subjects::of(in);
  const sagas::definition* newest = nullptr;
  for (const auto& part : subjects.domains)
    for (const auto& saga : part.definitions)
      if (saga.name == name &&
          (!newest || std::pair(!saga.dormant, saga.version) > std::pair(!newest->dormant, newest->version)))
        newest = &saga;
  const auto& known = subjects.builders.targets->sagas;
  if (!newest) raise_unknown_subject(in, "saga", name, {known.begin(), known.end()});
  return *newest;
}

/// workflow_start(name, id, input, now, owner): the index of the run.
int start_tested_run(lua_State* in) {
  auto& runs = test_subjects::of(in).runs;
  if (runs.size() == test_subjects::count_max)
    raise_test_failure(in, "a file can start at most " + std::to_string(test_subjects::count_max) + " runs");
  const auto& saga = tested_workflow(in, text_at(in, 1));
  sagas::call start{tested_target::saga, saga.name, std::string(text_at(in, 2)),
                    encode_json(in, 3, json_style::saga_input)};
  start.body_is_json = true;
  if (!lua_isnil(in, 5)) start.owner = text_at(in, 5);
  const auto now = test_time_at(in, 4);
  std::string problem;
  try {
    runs.emplace_back(saga, start, now);
    lua_pushinteger(in, static_cast<lua_Integer>(runs.size() - 1));
    return 1;
  } catch (const std::exception& thrown) {
    problem = thrown.what();
  }
  raise_test_failure(in, std::move(problem));
}

const schema::aggregate_contract& called_aggregate(lua_State* in, const sagas::call& request) {
  return *value_or_raise(in, find_contract(test_subjects::of(in).builders.targets->aggregates, request.name));
}

const schema::query_contract& called_query(lua_State* in, const sagas::call& request) {
  return test_subjects::of(in).builders.targets->queries.at(request.name)->contract();
}

/// The options of to_saga() that differ from their defaults. The signature already tells whether the parent waits.
std::string child_options_text(const sagas::call& start) {
  constexpr std::array on_failure{"", " on_failure=continue", " on_failure=escalate"};
  constexpr std::array on_parent_end{"", " on_parent_end=cancel", " on_parent_end=abandon"};
  std::string text = start.child.restarts_max > 0 ? " restarts=" + std::to_string(start.child.restarts_max) : "";
  text.append(on_failure.at(static_cast<std::size_t>(start.child.on_failure)))
      .append(on_parent_end.at(static_cast<std::size_t>(start.child.on_parent_end)));
  if (start.owner) text += " owner=" + *start.owner;
  if (start.signal) text += " signal=" + start.signal->name + " " + start.signal->payload;
  return text;
}

std::string call_body_text(lua_State* in, const sagas::call& request) {
  if (request.fault) return "(invalid: " + describe(*request.fault) + ")";
  if (request.to == tested_target::entity)
    return value_or_raise(in, schema::to_json(called_aggregate(in, request).command_root(), request.body));
  if (request.to == tested_target::query)
    return value_or_raise(in, schema::to_json(called_query(in, request).parameters(), request.body));
  if (request.to == tested_target::saga) return request.body + child_options_text(request);
  sagas::http_request http;
  if (request.to != tested_target::http || !decode(request.body, http)) return request.body;
  auto text = http.path.substr(std::min(http.path.find('?'), http.path.size()));
  for (const auto& header : http.headers)
    text.append(text.empty() ? "" : " ").append(header.name + ": " + header.value);
  return text.append(text.empty() || http.body.empty() ? "" : " ").append(http.body);
}

/// Two calls are equal if their texts are.
void push_call_text(lua_State* in, const sagas::call& request) {
  const auto body = call_body_text(in, request);
  push_text(in, sagas::signature_of({.calls = {request}}) + (body.empty() ? "" : " ") + body);
}

/// call_text(call)
int push_expected_call(lua_State* in) {
  if (!built_call_at(in, 1)) raise_test_failure(in, "expected a call, such as to(…) or http(…)");
  push_call_text(in, value_or_raise(in, call_at(in, 1)));
  return 1;
}

int push_next_call(lua_State* in, memory_workflow& run) {
  push_call_text(in, run.next_call());
  return 1;
}

/// workflow_accept(index, events…)
int accept_next_call(lua_State* in, memory_workflow& run) {
  const auto& request = run.next_call();
  const int last = lua_gettop(in);
  if (last > 1 && request.to != tested_target::entity)
    raise_test_failure(in, "the next call is not a command, so it has no events: use respond");
  if (request.to == tested_target::query) raise_test_failure(in, "the next call is a query: use respond");
  if (request.to == tested_target::http) {
    run.respond_http({.status = 200});
    return 0;
  }
  sagas::run::outcome accepted{.version = static_cast<std::uint64_t>(last - 1)};
  if (last > 1) push_text(in, request.name);
  for (int index = 2; index <= last; ++index)
    accepted.events.push_back(given_event_at(in, index, test_subjects::of(in).aggregate_at(in, last + 1)).payload);
  run.finish_call(std::move(accepted));
  return 0;
}

bv::http_response scripted_response_at(lua_State* in, int index) {
  bv::http_response response{.status = 200};
  if (!has_options(in, index, {"status", "headers", "json", "body"}, "an HTTP response")) return response;
  if (lua_getfield(in, index, "status") != LUA_TNIL) {
    const auto status = lua_tointeger(in, -1);
    if (status < 200 || status > 599) raise_test_failure(in, "`status` must be an integer from 200 to 599");
    response.status = static_cast<std::uint16_t>(status);
  }
  if (lua_getfield(in, index, "body") != LUA_TNIL) response.body = string_argument(in, -1, R"({body = "TEXT"})");
  if (lua_getfield(in, index, "json") != LUA_TNIL) response.body = encode_json(in, -1);
  if (lua_getfield(in, index, "headers") != LUA_TTABLE) return response;
  constexpr std::string_view usage = R"({headers = {location = "TEXT"}})";
  for (lua_pushnil(in); lua_next(in, -2) != 0; lua_pop(in, 1)) {
    std::string name(string_argument(in, -2, usage));
    std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    response.headers.emplace_back(std::move(name), string_argument(in, -1, usage));
  }
  return response;
}

/// workflow_respond(index, response)
int respond_to_next_call(lua_State* in, memory_workflow& run) {
  lua_settop(in, 2);
  const auto& request = run.next_call();
  if (request.to == tested_target::entity) raise_test_failure(in, "the next call is a command: use accept");
  if (request.to == tested_target::http)
    run.respond_http(scripted_response_at(in, 2));
  else if (request.to == tested_target::query)
    run.finish_call({.body = message_at(in, 2, called_query(in, request).answer(), "a response"), .version = 1});
  else if (lua_isnil(in, 2))
    run.accept();
  else if (request.to == tested_target::state)
    run.finish_call({.body = message_at(in, 2, called_aggregate(in, request).state(), "a state"), .version = 1});
  else
    run.finish_call({.body = encode_json(in, 2), .version = 1});
  return 0;
}

/// workflow_fail(index, code, message)
int fail_next_call(lua_State* in, memory_workflow& run) {
  run.fail(std::string(string_argument(in, 2, R"(fail("CODE", "MESSAGE"))")), optional_text_argument(in, 3));
  return 0;
}

/// workflow_signal(index, name, payload, delay)
int signal_tested_run(lua_State* in, memory_workflow& run) {
  lua_settop(in, 4);
  run.signal(signal_argument(in, 2), payload_argument(in, 3), lua_isnil(in, 4) ? duration{} : span_argument(in, 4));
  return 0;
}

int time_out_tested_run(lua_State*, memory_workflow& run) {
  run.time_out();
  return 0;
}

/// workflow_view(index): a table with status, now, output, published and fault.
int push_tested_run(lua_State* in, memory_workflow& run) {
  lua_newtable(in);
  push_text(in, run.status());
  lua_setfield(in, -2, "status");
  push_instant(in, run.now());
  lua_setfield(in, -2, "now");
  if (!run.output().empty() && decode_json(in, run.output().text())) lua_setfield(in, -2, "output");
  if (const auto status = run.published(); !status.empty() && decode_json(in, status.text()))
    lua_setfield(in, -2, "published");
  run.fault().code.empty() ? lua_pushnil(in) : push_error(in, run.fault());
  lua_setfield(in, -2, "fault");
  return 1;
}

/// workflow_attribute(index, name)
int push_tested_attribute(lua_State* in, memory_workflow& run) {
  push_text(in, run.attribute(text_at(in, 2)));
  return 1;
}

/// workflow_response(index): the response to the last signal, or a rejection.
int push_signal_response(lua_State* in, memory_workflow& run) {
  const auto& response = run.signal_response();
  if (!response) raise_test_failure(in, "the workflow has not responded to the last signal");
  if (!*response) return push_rejection(in, response->error());
  return !(*response)->empty() && decode_json(in, (*response)->text()) ? 1 : 0;
}

int push_tested_compensations(lua_State* in, memory_workflow& run) {
  lua_newtable(in);
  for (lua_Integer position = 0; const auto& compensation : run.compensations()) {
    push_call_text(in, compensation);
    lua_rawseti(in, -2, ++position);
  }
  return 1;
}

}  // namespace

void open_workflow_tests(lua_State* in) {
  set_functions(in, {{"call_text", push_expected_call},
                     {"workflow_start", start_tested_run},
                     {"workflow_next_call", with_tested_run<push_next_call>},
                     {"workflow_accept", with_tested_run<accept_next_call>},
                     {"workflow_respond", with_tested_run<respond_to_next_call>},
                     {"workflow_fail", with_tested_run<fail_next_call>},
                     {"workflow_signal", with_tested_run<signal_tested_run>},
                     {"workflow_time_out", with_tested_run<time_out_tested_run>},
                     {"workflow_view", with_tested_run<push_tested_run>},
                     {"workflow_attribute", with_tested_run<push_tested_attribute>},
                     {"workflow_response", with_tested_run<push_signal_response>},
                     {"workflow_compensations", with_tested_run<push_tested_compensations>}});
}

}  // namespace bv::repl
