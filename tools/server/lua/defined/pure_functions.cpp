#include "tools/server/lua/defined/pure_functions.hpp"

#include <algorithm>
#include <charconv>
#include <lua.hpp>
#include <utility>

#include "protocols/schema/validation.hpp"
#include "tools/server/lua/defined/rules_prelude.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/values.hpp"

namespace bv::repl {
namespace {

const char chunk_key = 0;    ///< its address, in the registry: the chunk that makes the functions
const char globals_key = 0;  ///< likewise: the metatable of a call's own globals

/// reject("coupon_used_up", "it was used as often as it may be"). Clients read it, so it tells no line.
int reject(lua_State* in) {
  const error why{error_kind::conflict, luaL_checkstring(in, 1), luaL_optstring(in, 2, ""), {}};
  push_error(in, why);
  lua_pushnil(in);
  lua_setfield(in, -2, "position");
  return lua_error(in);
}

/// What a script raises goes into journals and onto wires.
void make_tellable(std::string& text) {
  constexpr std::size_t told_bytes_max = 2000;
  if (!schema::is_utf8(text))
    std::ranges::replace_if(
        text, [](char c) { return (c & 0x80) != 0; }, '?');
  auto size = std::min(text.size(), told_bytes_max);
  while (size < text.size() && (text[size] & 0xc0) == 0x80) --size;
  text.resize(size);
}

}  // namespace

void open_pure_lua(lua_State* in) {
  open_sandbox(in, false);
  open_values(in);
  load_without_lines(in, rules_prelude, "=rules");
  lua_call(in, 0, 0);
}

result<std::unique_ptr<pure_functions>> pure_functions::load(std::string name, rules_text rules, work open) {
  std::unique_ptr<pure_functions> made(new pure_functions(std::move(name), std::move(rules), std::move(open)));
  BV_TRY(made->run([](lua_State* in) { push(in, {}); }));
  return made;
}

result<std::unique_ptr<machine>> pure_functions::take() const {
  {
    const std::lock_guard lock(mutex_);
    if (!idle_.empty()) {
      auto taken = std::move(idle_.back());
      idle_.pop_back();
      return taken;
    }
  }
  auto made = std::make_unique<machine>(bounds, false);
  BV_TRY(made->run([this](lua_State* in) {
    open_pure_lua(in);
    lua_register(in, "reject", reject);
    if (open_) open_(in);
    if (load_text(in, rules_.text, "@" + chunk_name_) != LUA_OK) lua_error(in);
    lua_rawsetp(in, LUA_REGISTRYINDEX, &chunk_key);
    lua_newtable(in);
    lua_pushglobaltable(in);
    lua_setfield(in, -2, "__index");
    lua_rawsetp(in, LUA_REGISTRYINDEX, &globals_key);
  }));
  return made;
}

result<void> pure_functions::run(const work& what) const {
  BV_ASSIGN(auto taken, take());
  auto outcome = taken->run(what);
  {
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(taken));
  }
  if (!outcome) return failure(for_the_author(std::move(outcome).error()));
  return {};
}

bool pure_functions::push(lua_State* in, std::initializer_list<std::variant<std::string_view, int>> path) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &chunk_key);
  lua_createtable(in, 0, 1);
  lua_pushvalue(in, -1);
  lua_setfield(in, -2, LUA_GNAME);
  lua_rawgetp(in, LUA_REGISTRYINDEX, &globals_key);
  lua_setmetatable(in, -2);
  lua_setupvalue(in, -2, 1);
  lua_call(in, 0, 1);
  for (const auto& part : path) {
    if (!lua_istable(in, -1)) return false;
    part.index() == 0 ? push_text(in, std::get<0>(part)) : lua_pushinteger(in, std::get<1>(part));
    lua_rawget(in, -2);
    lua_remove(in, -2);
  }
  return lua_isfunction(in, -1);
}

error pure_functions::for_the_author(error raised) const {
  auto& message = raised.message;
  if (const auto begins = chunk_name_ + ":"; message.starts_with(begins)) {
    std::size_t line = 0;
    const auto* const end = std::from_chars(message.data() + begins.size(), message.data() + message.size(), line).ptr;
    if (line > 0 && line <= rules_.lines.size() && rules_.lines[line - 1] > 0)
      message = rules_.file + ":" + std::to_string(rules_.lines[line - 1]) + end;
  }
  if (raised.code == "script_failed" && message.find("a nil value (global '") != message.npos)
    message += "; rules see what is `local` before them, and no clock, chance or actor";
  for (auto* text : {&raised.code, &message, &raised.context}) make_tellable(*text);
  return raised;
}

}  // namespace bv::repl
