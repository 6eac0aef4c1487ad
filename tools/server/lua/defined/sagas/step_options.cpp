#include "tools/server/lua/defined/sagas/step_options.hpp"

#include <algorithm>

#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/calls.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr int step_options_index = 3;

/// 0 if the option is absent.
duration duration_option(lua_State* in, const char* name) {
  constexpr std::chrono::years span_max{10};
  const bool present = lua_getfield(in, step_options_index, name) != LUA_TNIL;
  const auto span = present ? span_argument(in, -1) : duration{};
  if (present && (span < std::chrono::milliseconds{1} || span > span_max))
    raise_misuse(in, "`" + std::string(name) + "` must be a duration from a millisecond to ten years");
  lua_pop(in, 1);
  return span;
}

/// Of the value on top: a call, or nil or false for none.
std::optional<sagas::call> compensation_on_top(lua_State* in) {
  if (lua_toboolean(in, -1) == 0) return std::nullopt;
  if (!built_call_at(in, -1))
    raise_misuse(in,
                 std::string("a compensation must be a call such as to(…), or a function that returns one, not a ") +
                     luaL_typename(in, -1));
  auto call = call_at(in, lua_gettop(in));
  if (!call) raise_misuse(in, "the compensation is invalid: " + describe(call.error()));
  return *std::move(call);
}

/// For the function on top, which builds the compensation of that call from its result.
std::optional<sagas::call> compensation_from_function(lua_State* in, const step_usage& usage, std::size_t index) {
  if (!usage.compensated || index >= usage.compensated->size()) return sagas::compensation_from_result();
  const auto& outcome = (*usage.compensated)[index];
  if (outcome.fault) return std::nullopt;
  usage.takes_list ? void(lua_rawgeti(in, 2, static_cast<lua_Integer>(index) + 1)) : lua_pushvalue(in, 2);
  const auto call = *built_call_at(in, -1);
  lua_pop(in, 1);
  lua_pushvalue(in, -1);
  push_call_result(in, call, outcome);
  lua_pushinteger(in, static_cast<lua_Integer>(index) + 1);
  lua_call(in, 2, 1);
  auto compensation = compensation_on_top(in);
  lua_pop(in, 1);
  return compensation;
}

void read_compensations(lua_State* in, const step_usage& usage, sagas::step_request& request) {
  lua_getfield(in, step_options_index, "compensate");
  if (lua_toboolean(in, -1) == 0) return lua_pop(in, 1);
  if (usage.past_point_of_no_return) raise_misuse(in, "a step after the point of no return cannot have `compensate`");
  const bool is_list = usage.takes_list && !lua_isfunction(in, -1);
  if (is_list && list_argument(in, -1, "`compensate`, with false for no compensation,") != request.calls.size())
    raise_misuse(in, "`compensate` must have one entry for each call, with false for a call that needs none");
  for (std::size_t index = 0; index < request.calls.size(); ++index) {
    is_list ? void(lua_rawgeti(in, -1, static_cast<lua_Integer>(index) + 1)) : lua_pushvalue(in, -1);
    auto& compensation = request.compensations.emplace_back();
    // A call that is never sent needs no compensation, which often has the same invalid ID.
    if (!request.calls[index].fault)
      compensation = lua_isfunction(in, -1) ? compensation_from_function(in, usage, index) : compensation_on_top(in);
    lua_pop(in, 1);
  }
  lua_pop(in, 1);
}

void read_accepted_codes(lua_State* in, sagas::step_request& request) {
  constexpr std::string_view usage = R"({compensation_accepts = {"http_404"}})";
  const int type = lua_getfield(in, step_options_index, "compensation_accepts");
  if (type != LUA_TNIL && type != LUA_TTABLE) request.accepted_codes.emplace_back(string_argument(in, -1, usage));
  const auto count = type == LUA_TTABLE ? list_argument(in, -1, "`compensation_accepts`") : 0;
  for (std::size_t position = 1; position <= count; ++position) {
    lua_rawgeti(in, -1, static_cast<lua_Integer>(position));
    request.accepted_codes.emplace_back(string_argument(in, -1, usage));
    lua_pop(in, 1);
  }
  lua_pop(in, 1);
}

void read_retry_policy(lua_State* in, const step_usage& usage, sagas::step_request& request) {
  const auto attempts = count_option(in, step_options_index, "attempts", 1, step_attempts_max);
  const auto first = duration_option(in, "retry_delay"), longest = duration_option(in, "retry_delay_max");
  if (attempts == 0 && first == duration{} && longest == duration{}) return;
  auto& retry = request.retry.emplace(usage.past_point_of_no_return ? sagas::default_undo_retry : sagas::default_retry);
  if (attempts != 0) retry.attempts_max = static_cast<std::uint32_t>(attempts);
  request.retry_sets_only_delays = attempts == 0;
  if (first != duration{}) retry.first = first;
  if (longest != duration{} && longest < first) raise_misuse(in, "`retry_delay_max` must not be below `retry_delay`");
  retry.longest = longest != duration{} ? longest : std::max(retry.longest, retry.first);
}

}  // namespace

void read_step_options(lua_State* in, const step_usage& usage, sagas::step_request& request) {
  constexpr std::size_t name_size_bytes_max = 200;
  if (!has_options(in, step_options_index,
                   {"compensate", "compensation_accepts", "name", "attempts", "retry_delay", "retry_delay_max",
                    "timeout", "attempt_timeout", "max_concurrency", request.race ? "signals" : "name"},
                   usage.method))
    return;
  read_accepted_codes(in, request);
  read_compensations(in, usage, request);
  if (lua_getfield(in, step_options_index, "name") != LUA_TNIL)
    request.name = string_argument(in, -1, R"({name = "unlock"})");
  lua_pop(in, 1);
  if (request.name.size() > name_size_bytes_max || !schema::is_utf8(request.name))
    raise_misuse(in, "a step's name must be UTF-8 of at most " + std::to_string(name_size_bytes_max) + " bytes");
  read_retry_policy(in, usage, request);
  if (!request.race) request.timeout = duration_option(in, "timeout");
  request.attempt_timeout = duration_option(in, "attempt_timeout");
  if (const auto calls_max = count_option(in, step_options_index, "max_concurrency", 1, sagas::calls_per_step_max))
    request.max_concurrency = static_cast<std::uint16_t>(calls_max);
}

}  // namespace bv::repl
