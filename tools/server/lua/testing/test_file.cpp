#include "tools/server/lua/testing/test_file.hpp"

#include <utility>

#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/sources/modules.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"
#include "tools/server/lua/testing/subjects.hpp"

namespace bv::repl {
namespace {

const char declared_tests_key = 0;  ///< its address, in the registry: the list that testing.lua returns

/// print(…). The upvalue is the test_file_options.
int print_in_test(lua_State* in) {
  auto line = log_text_of_arguments(in);
  make_tellable(line);
  static_cast<const test_file_options*>(lua_touserdata(in, lua_upvalueindex(1)))->print(std::move(line));
  return 0;
}

/// position(): the file and line of the script.
int push_test_position(lua_State* in) {
  push_error(in, {});
  lua_getfield(in, -1, "position");
  return 1;
}

int push_camel_case(lua_State* in) {
  push_text(in, camel_case(text_argument(in, 1)));
  return 1;
}

void open_testing_library(lua_State* in) {
  open_checks(in);
  load_without_lines(in, testing_library, "=testing");
  lua_newtable(in);
  set_functions(in, {{"position", push_test_position}, {"camel_case", push_camel_case}});
  open_entity_tests(in);
  open_read_model_tests(in);
  open_workflow_tests(in);
  lua_call(in, 1, 1);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &declared_tests_key);
}

/// Pushes a field of the test at `position`, from 1.
void push_test_field(lua_State* in, lua_Integer position, const char* field) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &declared_tests_key);
  lua_rawgeti(in, -1, position);
  lua_getfield(in, -1, field);
}

}  // namespace

result<void> run_test_file(const std::string& path, const std::vector<domain>& domains,
                           const test_file_options& options) {
  BV_ASSIGN(const auto text, read_lua_text(path));
  test_subjects subjects(domains);
  module_loader modules(options.module_directory);
  machine lua({}, false);
  std::vector<std::pair<std::string, std::string>> tests;  // names and positions
  BV_TRY(lua.run([&](lua_State* in) {
    open_pure_lua(in, open_testing_library);
    subjects.open(in);
    modules.open(in);
    for (const char* name : {"print", "log"}) {
      lua_pushlightuserdata(in, const_cast<test_file_options*>(&options));
      lua_pushcclosure(in, print_in_test, 1);
      lua_setglobal(in, name);
    }
    if (load_text(in, text, "@" + path) != LUA_OK) lua_error(in);
    lua_call(in, 0, 0);
    lua_rawgetp(in, LUA_REGISTRYINDEX, &declared_tests_key);
    tests.resize(lua_rawlen(in, -1));
    for (lua_Integer position = 0; auto& test : tests) {
      push_test_field(in, ++position, "name");
      test.first = text_at(in, -1);
      push_test_field(in, position, "position");
      test.second = text_at(in, -1);
      lua_settop(in, 0);
    }
  }));
  for (lua_Integer position = 0; const auto& [name, place] : tests) {
    ++position;
    if (name.find(options.filter) == std::string::npos) continue;
    auto outcome = lua.run([&](lua_State* in) {
      push_test_field(in, position, "run");
      lua_call(in, 0, 0);
    });
    if (lua.stopped() != machine::stop::none) outcome.error().message.insert(0, place + ": ");
    options.finished({name, outcome ? std::nullopt : std::optional(outcome.error())});
  }
  return {};
}

}  // namespace bv::repl
