#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "runtime/user_code.hpp"
#include "tools/server/lua/defined/definitions.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/testing/subjects.hpp"

namespace bv::repl {
namespace {

test_subjects::read_model& tested_read_model(lua_State* in) {
  return test_subjects::of(in).read_models.at(static_cast<std::size_t>(lua_tointeger(in, 1)));
}

/// read_model_open(name): its index.
int open_read_model(lua_State* in) {
  auto& subjects = test_subjects::of(in);
  if (subjects.read_models.size() == test_subjects::count_max)
    raise_test_failure(in, "a file can create at most " + std::to_string(test_subjects::count_max) + " read models");
  std::vector<std::string> known;
  for (const auto& part : subjects.domains)
    for (const auto& view : part.views) {
      if (known.emplace_back(view.rules->name()) != text_at(in, 1)) continue;
      lua_pushinteger(in, static_cast<lua_Integer>(subjects.read_models.size()));
      subjects.read_models.push_back({memory_view(view)});
      add_queries(subjects.read_models.back().own, view);
      return 1;
    }
  raise_unknown_subject(in, "read model", text_at(in, 1), known);
}

/// read_model_apply(index, type, id, event, now, principal)
int apply_to_read_model(lua_State* in) {
  auto& rows = tested_read_model(in).rows;
  const auto& type = test_subjects::of(in).aggregate_at(in, 2);
  const auto id = text_at(in, 3);
  const auto event = given_event_at(in, 4, type);
  const happened<bytes> fact{id, rows.next_version(type.contract(), id), test_time_at(in, 5), event.payload,
                             lua_isnil(in, 6) ? default_test_principal : text_at(in, 6)};
  const auto place = [] { return std::string("an event handler"); };
  if (const auto done =
          runtime::run_user_code(place, [&] { return rows.apply_encoded(type.contract(), event.ordinal, fact); });
      !done)
    raise(in, done.error());
  return 0;
}

/// read_model_query(index, name, parameters, now, principal, roles): the response, or a rejection.
int query_read_model(lua_State* in) {
  const auto& model = tested_read_model(in);
  const auto found = model.own.queries.find(type_name(text_at(in, 2)));
  if (found == model.own.queries.end()) {
    std::vector<std::string> known;
    known.reserve(model.own.queries.size());
    for (const auto& query : model.own.queries) known.push_back(schema::snake_case(query.first));
    raise_unknown_subject(in, "query", text_at(in, 2), known);
  }
  const auto& contract = found->second->contract();
  std::string fields;
  append_object(fields, in, 3, contract.parameters());
  const auto parameters = schema::to_message(contract.parameters(), fields);
  if (!parameters) return push_rejection(in, parameters.error());
  const query_caller caller{.principal = std::string(lua_isnil(in, 5) ? default_test_principal : text_at(in, 5)),
                            .now = test_time_at(in, 4),
                            .roles = std::string(text_at(in, 6))};
  const auto place = [] { return std::string("a query"); };
  const auto response =
      runtime::run_user_code(place, [&] { return model.rows.ask_encoded(contract, *parameters, caller); });
  if (!response) return push_rejection(in, response.error());
  push_message(in, contract.answer(), *response);
  return 1;
}

}  // namespace

void open_read_model_tests(lua_State* in) {
  set_functions(in, {{"read_model_open", open_read_model},
                     {"read_model_apply", apply_to_read_model},
                     {"read_model_query", query_read_model}});
}

}  // namespace bv::repl
