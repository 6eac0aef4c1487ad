// aggregate(): functions of a script as text, so that a node can run them on other threads and after a restart.
#include <lua.hpp>

#include "tools/repl/lua/convert.hpp"
#include "tools/repl/lua/library.hpp"
#include "tools/repl/lua/sandbox/errors.hpp"
#include "tools/repl/lua/sandbox/functions.hpp"
#include "tools/repl/lua/sandbox/sandbox.hpp"

namespace bv::repl {
namespace {

int append_piece(lua_State*, const void* piece, std::size_t size, void* to) {
  static_cast<std::string*>(to)->append(static_cast<const char*>(piece), size);
  return 0;
}

/// What the function at the top of the stack is compiled to.
std::string compiled(lua_State* in) {
  std::string code;
  lua_dump(in, append_piece, &code, 1);
  return code;
}

/// Where each line of the text begins.
std::size_t line_at(std::string_view text, int line) {
  std::size_t at = 0;
  while (--line > 0 && at != text.npos) at = text.find('\n', at) == text.npos ? text.npos : text.find('\n', at) + 1;
  return at;
}

/// Whether the text, put where it stood, is compiled to the same.
bool is_source(lua_State* in, std::string_view text, int line, const std::string& code) {
  const auto chunk = std::string(static_cast<std::size_t>(line - 1), '\n') + "return " + std::string(text);
  const int top = lua_gettop(in);
  bool same = false;
  if (load_text(in, chunk, "=source") == LUA_OK) {
    lua_call(in, 0, 1);
    same = lua_isfunction(in, -1) && compiled(in) == code;
  }
  lua_settop(in, top);
  return same;
}

/// The text of the function at the top of the stack. Lua knows only its
/// lines: of what stands there, the part that is compiled to the same is it.
std::string source_of(lua_State* in, std::string_view chunk, const std::string& name) {
  for (int i = 1; const char* outside = lua_getupvalue(in, -1, i); ++i) {
    lua_pop(in, 1);
    if (std::string_view(outside) != "_ENV")
      raise_invalid(in, "bad_declaration",
                    name + " uses '" + outside + "', which is outside of it: it may use its arguments and what Lua has",
                    name);
  }
  const auto code = compiled(in);
  lua_Debug at;
  lua_pushvalue(in, -1);
  lua_getinfo(in, ">S", &at);
  // What was loaded from a text has that for its name.
  const std::string_view text = at.source[0] == '=' || at.source[0] == '@' ? chunk : at.source;
  constexpr std::string_view begins = "function", ends = "end";
  const auto first = line_at(text, at.linedefined), after_first = std::min(text.find('\n', first), text.size());
  const auto last = line_at(text, at.lastlinedefined), after_last = std::min(text.find('\n', last), text.size());
  if (at.linedefined > 0 && first != text.npos && last != text.npos)
    for (auto from = text.find(begins, first); from < after_first; from = text.find(begins, from + 1))
      for (auto to = text.find(ends, std::max(from, last)); to < after_last; to = text.find(ends, to + 1))
        if (const auto found = text.substr(from, to + ends.size() - from); is_source(in, found, at.linedefined, code))
          return std::string(found);
  raise_invalid(in, "bad_declaration", "write " + name + " = function(…) … end within aggregate{…}", name);
}

/// define(name, definition)
int define(lua_State* in) {
  auto& around = environment::of(in);
  if (!around.options.define)
    raise(in,
          {error_kind::unavailable, "not_allowed", "this node takes no aggregates written in Lua: use --embedded", {}});
  if (lua_type(in, 1) != LUA_TSTRING || !lua_istable(in, 2))
    raise_invalid(in, "bad_declaration", "write aggregate(\"coupon\", {state = …, …})");
  lua_settop(in, 2);
  actor_definition made{std::string(text_at(in, 1)), {}, "return {\n"};
  lua_newtable(in);  // all but the functions
  lua_pushnil(in);
  while (lua_next(in, 2) != 0) {
    lua_pushvalue(in, -2);
    lua_insert(in, -2);
    lua_settable(in, 3);
  }
  for (const char* const name : {"decide", "evolve"}) {
    if (lua_getfield(in, 2, name) != LUA_TFUNCTION)
      raise_invalid(in, "bad_declaration", std::string("an aggregate needs `") + name + "`, a function", name);
    made.rules.append("  ").append(name).append(" = ").append(source_of(in, around.chunk, name)).append(",\n");
    lua_pop(in, 1);
    lua_pushnil(in);
    lua_setfield(in, 3, name);
  }
  made.rules += "}\n";
  const auto declared = json_at(in, 3);
  made.declaration = declared.as_object();
  if (const auto done = around.options.define(made); !done) raise(in, done.error());
  return 0;
}

}  // namespace

void open_definitions(lua_State* in) { set_functions(in, {{"define", define}}); }

}  // namespace bv::repl
