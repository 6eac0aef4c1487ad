#include "tools/server/lua/testing/subjects.hpp"

#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/nearest.hpp"
#include "runtime/entities/upcast.hpp"
#include "tools/server/lua/defined/definitions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

const char test_subjects_key = 0;  ///< its address, in the registry

}  // namespace

test_subjects::test_subjects(const std::vector<domain>& all) : domains(all) {
  const auto targets = std::make_shared<call_targets>(definitions().contracts(all));
  for (const auto& view : built_in_views()) add_queries(*targets, view);
  for (const auto& part : all) add_targets(*targets, part);
  builders = {.targets = targets, .for_workflow = true};
}

void test_subjects::open(lua_State* in) {
  lua_pushlightuserdata(in, this);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &test_subjects_key);
  open_call_builders(in, builders);
}

test_subjects& test_subjects::of(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &test_subjects_key);
  auto* subjects = static_cast<test_subjects*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  return *subjects;
}

const runtime::aggregate_type& test_subjects::aggregate_at(lua_State* in, int index) const {
  if (lua_type(in, index) != LUA_TSTRING) raise_test_failure(in, "the first argument must be an aggregate's name");
  std::vector<std::string> known;
  for (const auto& part : domains)
    for (const auto& type : part.aggregates) {
      if (type->contract().name() == text_at(in, index)) return *type;
      known.push_back(type->contract().name());
    }
  raise_unknown_subject(in, "aggregate", text_at(in, index), known);
}

void raise_test_failure(lua_State* in, std::string message) {
  raise_invalid(in, "expectation_failed", std::move(message));
}

void raise_unknown_subject(lua_State* in, std::string_view kind, std::string_view name,
                           const std::vector<std::string>& known) {
  const auto near = schema::nearest_name(name, std::vector<std::string_view>(known.begin(), known.end()));
  raise_test_failure(in, "there is no " + std::string(kind) + " '" + std::string(name) + "'" +
                             (near.empty() ? "" : "; did you mean '" + std::string(near) + "'?"));
}

timestamp test_time_at(lua_State* in, int index) {
  const auto time = instant_at(in, index);
  if (!time) raise_test_failure(in, "`now` must be an instant, such as at \"2030-01-01T10:00:00Z\"");
  return *time;
}

runtime::encoded_event given_event_at(lua_State* in, int index, const runtime::aggregate_type& type) {
  const auto& contract = type.contract();
  if (!lua_istable(in, index) || lua_rawgeti(in, index, 1) != LUA_TSTRING)
    raise_test_failure(in, "write each event as an argument of its own, as in {\"issued\", percent = 10}");
  if (!contract.event_root().find(camel_case(text_at(in, -1)))) {
    std::vector<std::string> known;
    for (const auto& event : contract.event_root().fields()) known.push_back(schema::snake_case(event.name));
    raise_unknown_subject(in, contract.name() + " event", text_at(in, -1), known);
  }
  lua_pop(in, 1);
  auto event = event_at(in, index, contract);
  if (const auto current = runtime::upcast_event(type, event.ordinal, event.payload); !current)
    raise(in, current.error());
  return event;
}

int push_rejection(lua_State* in, const error& fault) {
  if (fault.kind == error_kind::internal || is_script_bug(fault)) raise(in, fault);
  lua_pushnil(in);
  push_error(in, fault);
  return 2;
}

}  // namespace bv::repl
