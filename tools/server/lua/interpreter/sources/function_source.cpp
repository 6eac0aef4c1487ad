// Lua knows only the first and the last line of a function. Its text is the part of those lines that compiles to the
// same code.
#include "tools/server/lua/interpreter/sources/function_source.hpp"

#include <algorithm>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"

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

/// The same of the function that a chunk returns; empty if it is none.
std::string compiled(lua_State* in, const std::string& chunk) {
  const int top = lua_gettop(in);
  std::string code;
  if (load_text(in, chunk, "=source") == LUA_OK && lua_pcall(in, 0, 1, 0) == LUA_OK && lua_isfunction(in, -1))
    code = compiled(in);
  lua_settop(in, top);
  return code;
}

/// Where each line of the text begins.
std::size_t line_at(std::string_view text, int line) {
  std::size_t at = 0;
  while (--line > 0 && at != text.npos) at = text.find('\n', at) == text.npos ? text.npos : text.find('\n', at) + 1;
  return at;
}

/// Whether the text, put where it stood and with the same locals around it, is compiled to the same. Three bytes for
/// each local say where it lay; they are told by the one in their middle, which moves when the locals do.
bool is_source(lua_State* in, const std::string& text, int line, const std::string& locals, const std::string& code) {
  const auto rest = std::string(static_cast<std::size_t>(line - 1), '\n') + " return " + text;
  auto here = compiled(in, "local _ENV" + locals + rest);
  if (here.size() != code.size()) return false;
  const auto moved = compiled(in, "local _BEFORE, _ENV" + locals + rest);
  if (moved.size() != code.size()) return false;
  for (std::size_t i = 1; i + 1 < code.size(); ++i)
    if (here[i] != moved[i]) {
      here.replace(i - 1, 3, code, i - 1, 3);
      ++i;
    }
  return here == code;
}

/// The upvalues of the function on top of the stack, each after a comma.
std::string upvalue_list(lua_State* in, const new_names& names) {
  std::string list;
  for (int i = 1; const char* const name = lua_getupvalue(in, -1, i); ++i) {
    lua_pop(in, 1);
    const auto renamed = names.find(name);
    if (std::string_view(name) != "_ENV") list.append(", ").append(renamed == names.end() ? name : renamed->second);
  }
  return list;
}

}  // namespace

std::string function_source(lua_State* in, std::string_view chunk, const new_names& names) {
  lua_Debug at{};
  lua_pushvalue(in, -1);
  lua_getinfo(in, ">Su", &at);
  const auto code = compiled(in), locals = upvalue_list(in, names);
  // What was loaded from a text has that for its name.
  const std::string_view text = at.source[0] == '=' || at.source[0] == '@' ? chunk : at.source;
  constexpr std::string_view begins = "function", ends = "end";
  const auto first = line_at(text, at.linedefined), after_first = std::min(text.find('\n', first), text.size());
  const auto last = line_at(text, at.lastlinedefined), after_last = std::min(text.find('\n', last), text.size());
  if (at.linedefined <= 0 || first == text.npos || last == text.npos) return {};
  for (auto from = text.find(begins, first); from < after_first; from = text.find(begins, from + 1)) {
    const auto open = text.find('(', from);
    const bool is_method = text.substr(from, open - from).find(':') != text.npos;
    for (auto to = text.find(ends, std::max(open, last)); to < after_last; to = text.find(ends, to + 1)) {
      machine::of(in).check(in);
      auto found = std::string(begins).append(text.substr(open, to + ends.size() - open));
      if (is_method) found.insert(begins.size() + 1, at.nparams > 1 || at.isvararg != 0 ? "self, " : "self");
      if (!names.empty()) found = with_new_names(found, names);
      if (is_source(in, found, at.linedefined, locals, code)) return found;
    }
  }
  return {};
}

}  // namespace bv::repl
