#include "base/schema/tombstone.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "tools/server/lua/defined/sagas/calls.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"

namespace bv::repl {
namespace {

void set_text_field(lua_State* in, const char* name, std::string_view text) {
  push_text(in, text);
  lua_setfield(in, -2, name);
}

int raise_events_unavailable(lua_State* in) {
  raise_invalid(in, "script_failed",
                "the command succeeded, but its events are too large to return or were stored by an older node; use "
                "state_of instead");
}

void push_command_result(lua_State* in, const schema::aggregate_contract& aggregate,
                         const sagas::run::outcome& outcome) {
  lua_createtable(in, 0, 2);
  lua_pushinteger(in, static_cast<lua_Integer>(outcome.version));
  lua_setfield(in, -2, "version");
  if (outcome.events_unavailable) {
    lua_newtable(in);
    set_functions(in, {{"__index", raise_events_unavailable}});
    lua_setmetatable(in, -2);
    return;
  }
  lua_createtable(in, static_cast<int>(outcome.events.size()), 0);
  lua_Integer position = 0;
  for (const auto& event : outcome.events) {
    push_member(in, aggregate.event_root(), event);
    lua_rawseti(in, -2, ++position);
  }
  lua_setfield(in, -2, "events");
}

/// Adds `status`, `headers`, `body` and, if the body is JSON, `json` to the table on top.
void set_response_fields(lua_State* in, bytes_view encoded) {
  sagas::http_response response;
  if (encoded.empty() || !decode(encoded, response)) return;
  lua_pushinteger(in, response.status);
  lua_setfield(in, -2, "status");
  lua_createtable(in, 0, static_cast<int>(response.headers.size()));
  for (const auto& header : response.headers) set_text_field(in, header.name.c_str(), header.value);
  lua_setfield(in, -2, "headers");
  set_text_field(in, "body", response.body);
  if (!response.body.empty() && decode_json(in, response.body)) lua_setfield(in, -2, "json");
}

}  // namespace

void push_call_result(lua_State* in, const built_call& call, const sagas::run::outcome& outcome) {
  using target = sagas::call::target;
  if (!call.has_result) return lua_pushboolean(in, 1);
  switch (call.target) {
    case target::entity: return push_command_result(in, *call.aggregate, outcome);
    case target::query: return push_message(in, call.query->answer(), outcome.body);
    case target::state:
      if (outcome.version == 0 || schema::is_gone(*call.aggregate, outcome.body)) return lua_pushnil(in);
      return push_message(in, call.aggregate->state(), outcome.body);
    case target::http: lua_createtable(in, 0, 4); return set_response_fields(in, outcome.body);
    default:
      if (outcome.body.empty() || !decode_json(in, outcome.body)) lua_pushnil(in);
  }
}

void push_call_fault(lua_State* in, const built_call& call, const sagas::run::outcome& outcome) {
  lua_createtable(in, 0, 3);
  set_text_field(in, "code", outcome.fault->code);
  set_text_field(in, "message", outcome.fault->message);
  set_text_field(in, "kind", outcome.fault->kind);
  if (call.target == sagas::call::target::http) set_response_fields(in, outcome.body);
}

void push_payload(lua_State* in, const bytes& payload) {
  const auto first = payload.find_first_not_of(" \t\r\n");
  const bool is_table = first != bytes::npos && (payload[first] == '{' || payload[first] == '[');
  if (!is_table || !decode_json(in, payload)) push_text(in, payload);
}

void push_race_result(lua_State* in, const built_call& call, const std::vector<sagas::run::outcome>& outcomes) {
  const auto& end = outcomes.back();
  lua_createtable(in, 0, 3);
  if (const auto winner = static_cast<lua_Integer>(end.version); winner > 0) {
    lua_pushinteger(in, winner);
    lua_setfield(in, -2, "call");
    push_call_result(in, call, outcomes.at(end.version - 1));
    lua_setfield(in, -2, "result");
  } else if (end.fault) {
    push_call_fault(in, call, outcomes.front().fault ? outcomes.front() : end);
    lua_setfield(in, -2, "fault");
  } else if (end.name.empty()) {
    lua_pushboolean(in, 1);
    lua_setfield(in, -2, "timed_out");
  } else {
    set_text_field(in, "signal", end.name);
    push_payload(in, end.body);
    lua_setfield(in, -2, "payload");
    if (end.request) set_text_field(in, "request", *end.request);
  }
}

}  // namespace bv::repl
