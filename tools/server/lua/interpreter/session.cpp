#include "tools/server/lua/session.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.hpp"
#include "base/schema/nearest.hpp"
#include "tools/server/lua/interpreter/event_stream.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/prelude.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/sources/modules.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

/// A chunk that is an expression has a value. What is typed `f(x)` is one, in a file it
/// is a statement: a call of which Lua forgets no line. Leaves a function or a message.
int load_chunk(lua_State* in, std::string_view chunk, std::string_view name) {
  const auto as_expression = "return " + std::string(chunk);
  const bool file = name.starts_with('@');
  if (load_text(in, file ? chunk : as_expression, name) == LUA_OK) return LUA_OK;
  if (file && load_text(in, as_expression, name) == LUA_OK) return LUA_OK;
  lua_settop(in, 0);
  return load_text(in, chunk, name);
}

void set_arguments(lua_State* in, const std::vector<std::string>& arguments) {
  lua_createtable(in, static_cast<int>(arguments.size()), 0);
  lua_Integer place = 0;
  for (const auto& one : arguments) {
    push_text(in, one);
    lua_rawseti(in, -2, ++place);
  }
  lua_setglobal(in, "arg");
}

std::set<std::string, std::less<>> global_names(lua_State* in) {
  std::set<std::string, std::less<>> names;
  lua_pushglobaltable(in);
  lua_pushnil(in);
  while (lua_next(in, -2) != 0) {
    lua_pop(in, 1);
    if (lua_type(in, -1) == LUA_TSTRING) names.emplace(text_at(in, -1));
  }
  lua_pop(in, 1);
  return names;
}

/// What Lua has, and open_sandbox() only gives to those who may do everything.
constexpr std::array<std::string_view, 8> only_unsafe{"os",    "io",     "require",  "package",
                                                      "debug", "dofile", "loadfile", "collectgarbage"};

/// "attempt to call a nil value (global 'ordr')" is mostly a slip of the finger.
void add_hint(lua_State* in, bool unsafe, std::string& message) {
  constexpr std::string_view before = "(global '";
  const auto from = message.find(before);
  if (from == message.npos || message.find("nil value") == message.npos) return;
  const auto name =
      message.substr(from + before.size(), message.find('\'', from + before.size()) - from - before.size());
  if (!unsafe && std::ranges::find(only_unsafe, name) != only_unsafe.end()) {
    message.append("; '").append(name).append("' needs --unsafe");
    if (name == "os") message.append("; use now() for the current time");
    return;
  }
  const auto all = global_names(in);
  const std::vector<std::string_view> known(all.begin(), all.end());
  if (const auto near = schema::nearest_name(name, known); !near.empty())
    message.append("; did you mean '").append(near).append("'?");
}

}  // namespace

struct session::parts : environment {
  using environment::environment;
  std::set<std::string, std::less<>> at_first;  ///< names of globals before any chunk
  std::atomic<bool> running = false;
  module_loader modules{options.module_directory.value_or("")};
};

session::session(rpc::node_client& node, session_options how) : parts_(std::make_unique<parts>(node, std::move(how))) {
  const auto opened = parts_->lua.run([this](lua_State* in) {
    open_sandbox(in, parts_->options.unsafe);
    open_values(in);
    open_helpers(in);
    if (parts_->options.module_directory) parts_->modules.open(in);
    load_without_lines(in, prelude, "=prelude");
    lua_newtable(in);
    open_basics(in);
    open_actors(in);
    open_queries(in);
    open_events(in);
    open_help(in);
    open_definitions(in);
    open_checks(in);
    lua_call(in, 1, 0);
    open_extension(in);
    set_arguments(in, parts_->options.arguments);
    parts_->at_first = global_names(in);
  });
  BV_ASSERT(opened, "prelude.lua is a part of the program");
}

session::~session() = default;

bool session::wants_more(std::string_view chunk) const {
  bool more = false;
  static_cast<void>(parts_->lua.run([&](lua_State* in) {
    if (load_chunk(in, chunk, "=input") == LUA_OK) return;
    more = text_at(in, -1).ends_with("<eof>");
  }));
  return more;
}

result<void> session::evaluate(std::string_view chunk, std::string_view name) {
  auto& with = *parts_;
  with.work.reset();
  with.chunk = chunk;
  with.running = true;
  auto outcome = with.lua.run([&](lua_State* in) {
    if (load_chunk(in, chunk, name) != LUA_OK) lua_error(in);
    lua_call(in, 0, LUA_MULTRET);
    if (lua_gettop(in) == 0) return;
    lua_getglobal(in, "print");
    lua_insert(in, 1);
    lua_call(in, lua_gettop(in) - 1, 0);
  });
  with.running = false;
  with.lua.forget_interrupt();
  with.end_chunk();
  if (!outcome && outcome.error().code == "script_failed")
    static_cast<void>(with.lua.run([&](lua_State* in) { add_hint(in, with.options.unsafe, outcome.error().message); }));
  return outcome;
}

void session::interrupt() noexcept {
  if (!parts_->running) return;
  parts_->lua.interrupt();
  parts_->work.mail()->wake();
}

std::vector<std::string> session::globals() const {
  std::vector<std::string> made;
  static_cast<void>(parts_->lua.run([&](lua_State* in) {
    for (const auto& name : global_names(in))
      if (!parts_->at_first.contains(name)) made.push_back(name);
  }));
  return made;
}

std::vector<std::string> session::ids_seen(std::string_view type) const {
  const auto found = parts_->seen.find(type);
  if (found == parts_->seen.end()) return {};
  return {found->second.begin(), found->second.end()};
}

}  // namespace bv::repl
