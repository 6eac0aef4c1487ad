#include "tools/server/lua/defined/core/pure_functions.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <utility>

#include "base/hash.hpp"
#include "base/probes/probe.hpp"
#include "base/schema/valid_text.hpp"
#include "base/schema/validation.hpp"
#include "base/text/utf8.hpp"
#include "runtime/handler_fault.hpp"
#include "tools/server/lua/defined/core/rules_prelude.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/interpreter/captured.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/sources/variables.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

const char chunk_key = 0;       ///< its address, in the registry: the chunk that makes the functions
const char globals_key = 0;     ///< likewise: the metatable of a call's own globals
const char handler_key = 0;     ///< likewise: the first line of the handler that an error is blamed on; 0: none
const char tolerant_key = 0;    ///< likewise: whether tolerate_file_globals() was called
const char replayable_key = 0;  ///< likewise: the function that rules.lua returns

/// A comment, so that it is stored with the rules.
std::string file_global_mark(std::string_view name) { return "\n-- global of the file: " + std::string(name) + "\n"; }

void set_tolerant(lua_State* in, bool tolerant) {
  lua_pushboolean(in, tolerant);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &tolerant_key);
}

/// __index of the globals. The upvalue is the text of the rules.
int read_missing_global(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &tolerant_key);
  if (lua_toboolean(in, -1) != 0 || lua_type(in, 2) != LUA_TSTRING) return 0;
  const std::string name(text_at(in, 2));
  if (text_at(in, lua_upvalueindex(1)).find(file_global_mark(name)) == std::string_view::npos) return 0;
  raise_invalid(in, "script_failed", "attempt to read a nil value (global '" + name + "')");
}

/// A helper whose name the file uses for a global of its own stays undefined.
void make_helpers_global(lua_State* in, std::string_view rules) {
  push_helpers(in);
  for (lua_pushnil(in); lua_next(in, -2) != 0; lua_pop(in, 1)) {
    if (rules.find(file_global_mark(text_at(in, -2))) != std::string_view::npos) continue;
    lua_pushvalue(in, -1);
    lua_setglobal(in, lua_tostring(in, -3));
  }
  lua_pop(in, 1);
}

void guard_globals(lua_State* in, std::string_view rules) {
  make_helpers_global(in, rules);
  set_tolerant(in, false);
  lua_pushglobaltable(in);
  lua_newtable(in);
  push_text(in, rules);
  lua_pushcclosure(in, read_missing_global, 1);
  lua_setfield(in, -2, "__index");
  lua_setmetatable(in, -2);
  lua_pop(in, 1);
}

void blame_line(lua_State* in, int line) {
  lua_pushinteger(in, line);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &handler_key);
}

/// Whether the error on top comes from error{code = …}. The platform's own errors have a metatable.
bool is_deliberate(lua_State* in) {
  const int top = lua_gettop(in);
  const bool plain =
      lua_istable(in, top) && lua_getmetatable(in, top) == 0 && lua_getfield(in, top, "code") == LUA_TSTRING;
  lua_settop(in, top);
  return plain;
}

/// The kind that the options of reject() ask for, as in {status = 403}.
error_kind rejection_kind(lua_State* in, int options) {
  if (!lua_istable(in, options) || lua_getfield(in, options, "status") == LUA_TNIL) return error_kind::conflict;
  switch (lua_tointeger(in, -1)) {
    case 400: return error_kind::invalid;
    case 403: return error_kind::forbidden;
    case 404: return error_kind::not_found;
    case 409: return error_kind::conflict;
    default: raise_invalid(in, "script_failed", "the status of `reject` must be 400, 403, 404 or 409");
  }
}

/// reject("coupon_used_up", "it was used as often as it may be"). Clients read it, so it tells no line.
int reject(lua_State* in) {
  const error why{rejection_kind(in, 3), text_argument(in, 1), optional_text_argument(in, 2), {}};
  if (why.code.empty()) raise_invalid(in, "script_failed", "`reject` needs a code, such as \"sold_out\"");
  push_error(in, why);
  lua_pushnil(in);
  lua_setfield(in, -2, "position");
  if (why.kind != error_kind::conflict) {  // without the metatable, it is_deliberate()
    lua_pushnil(in);
    lua_setmetatable(in, -2);
  }
  return lua_error(in);
}

/// Declares the name in each `sometimes("name"`, so that a probe is known even if its line never runs.
void declare_probes_in(std::string_view text) {
  constexpr std::string_view function = "sometimes";
  constexpr auto none = std::string_view::npos;
  for (auto call = text.find(function); call != none; call = text.find(function, call + 1)) {
    auto before = text.substr(0, call);
    before.remove_prefix(before.rfind('\n') + 1);
    const bool ends_longer_name =
        !before.empty() && (std::isalnum(static_cast<unsigned char>(before.back())) != 0 || before.back() == '_');
    if (ends_longer_name || before.find("--") != none) continue;
    const auto open = text.find_first_not_of("( \t\r\n", call + function.size());
    if (open == none || (text[open] != '"' && text[open] != '\'')) continue;
    const auto close = text.find(text[open], open + 1);
    if (close == none) continue;
    const auto name = text.substr(open + 1, close - open - 1);
    const auto next = text.find_first_not_of(" \t\r\n", close + 1);
    const bool is_concatenated = next != none && text[next] == '.';
    if (!is_concatenated && name.find_first_of("\\\n") == none) declare_probe(schema::valid_text(name));
  }
}

}  // namespace

void make_tellable(std::string& text) {
  constexpr std::size_t told_bytes_max = 2000;
  if (!schema::is_utf8(text)) text = schema::valid_text(text);
  text.resize(utf8_prefix(text, told_bytes_max).size());
}

void mark_file_global(rules_text& rules, std::string_view name) {
  if (name.find_first_of("\r\n") == name.npos && rules.text.find(name) != std::string::npos)
    rules.text += file_global_mark(name);
}

void pure_functions::tolerate_file_globals(lua_State* in) { set_tolerant(in, true); }

void open_pure_lua(lua_State* in, void (*open_trusted)(lua_State*)) {
  open_sandbox(in, false);
  open_values(in);
  open_helpers(in);
  if (open_trusted) open_trusted(in);
  load_without_lines(in, rules_prelude, "=rules");
  lua_call(in, 0, 1);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &replayable_key);
}

void pure_functions::make_replayable(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &replayable_key);
  push_helpers(in);
  lua_call(in, 1, 0);
}

void pure_functions::blame(lua_State* in, int line) { blame_line(in, std::max(line, 1)); }

bool pure_functions::is_rejection(lua_State* in) {
  return is_deliberate(in) || (lua_istable(in, -1) && error_at(in, -1).kind == error_kind::conflict);
}

result<std::unique_ptr<pure_functions>> pure_functions::load(std::string name, rules_text rules, work open) {
  std::unique_ptr<pure_functions> made(new pure_functions(std::move(name), std::move(rules), std::move(open)));
  BV_TRY(made->run([](lua_State* in) { push(in, {}); }));
  declare_probes_in(made->rules_.text);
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
  return make_machine(bounds);
}

result<std::unique_ptr<machine>> pure_functions::make_machine(script_bounds limits) const {
  auto made = std::make_unique<machine>(limits, false);
  BV_TRY(made->run([this](lua_State* in) {
    open_pure_lua(in);
    lua_register(in, "reject", reject);
    push_helpers(in);
    lua_pushlightuserdata(in, const_cast<pure_functions*>(this));
    lua_pushcclosure(in, write_log, 1);
    lua_setfield(in, -2, "log");
    lua_pop(in, 1);
    blame_line(in, 0);  // creates the slot, so that setting it never allocates
    if (open_) open_(in);
    guard_globals(in, rules_.text);
    // As a local, each instance of the functions has its own globals, also while that of a workflow is suspended.
    if (load_text(in, "local _ENV = ... " + rules_.text, "@" + chunk_name_) != LUA_OK) lua_error(in);
    lua_rawsetp(in, LUA_REGISTRYINDEX, &chunk_key);
    lua_newtable(in);
    lua_pushglobaltable(in);
    lua_setfield(in, -2, "__index");
    lua_rawsetp(in, LUA_REGISTRYINDEX, &globals_key);
  }));
  return made;
}

/// log(…). The upvalue is the pure_functions.
int pure_functions::write_log(lua_State* in) {
  const auto& functions = *static_cast<const pure_functions*>(lua_touserdata(in, lua_upvalueindex(1)));
  lua_Debug caller{};
  for (int level = 1; caller.currentline <= 0 && lua_getstack(in, level, &caller) != 0; ++level)
    lua_getinfo(in, "l", &caller);
  auto line =
      functions.source_at(static_cast<std::size_t>(std::max(caller.currentline, 0))) + ": " + log_text_of_arguments(in);
  make_tellable(line);
  log_scope::write(functions.rules_.log, line);
  return 0;
}

result<void> pure_functions::run(const work& what) const {
  BV_ASSIGN(auto taken, take());
  auto outcome = run_on(*taken, what);
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(taken));
  return outcome;
}

result<void> pure_functions::run_on(machine& lua, const work& what) const {
  auto outcome = lua.run(what);
  lua_rawgetp(lua.state(), LUA_REGISTRYINDEX, &handler_key);
  const auto handler_line = lua_tointeger(lua.state(), -1);
  lua_pop(lua.state(), 1);
  blame_line(lua.state(), 0);
  set_tolerant(lua.state(), false);
  if (!outcome) return failure(for_the_author(std::move(outcome).error(), handler_line));
  return {};
}

std::string pure_functions::source_at(std::size_t line) const {
  const bool from_file = line > 0 && line <= rules_.lines.size() && rules_.lines[line - 1] > 0;
  if (!from_file) return chunk_name_ + ":" + std::to_string(line);
  const auto module = rules_.modules.find(line - 1);
  return (module == rules_.modules.end() ? rules_.file : module->second) + ":" + std::to_string(rules_.lines[line - 1]);
}

bool pure_functions::push(lua_State* in, std::initializer_list<std::variant<std::string_view, int>> path) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &chunk_key);
  lua_createtable(in, 0, 1);
  lua_pushvalue(in, -1);
  lua_setfield(in, -2, LUA_GNAME);
  lua_rawgetp(in, LUA_REGISTRYINDEX, &globals_key);
  lua_setmetatable(in, -2);
  lua_call(in, 1, 1);
  for (const auto& part : path) {
    if (!lua_istable(in, -1)) return false;
    part.index() == 0 ? push_text(in, std::get<0>(part)) : lua_pushinteger(in, std::get<1>(part));
    lua_rawget(in, -2);
    lua_remove(in, -2);
  }
  return lua_isfunction(in, -1);
}

void pure_functions::call(lua_State* in, int arguments, int results) {
  lua_Debug handler{};
  if (lua_isfunction(in, -arguments - 1)) {
    lua_pushvalue(in, -arguments - 1);
    lua_getinfo(in, ">S", &handler);
  }
  blame_line(in, std::max(handler.linedefined, 1));
  if (lua_pcall(in, arguments, results, 0) == LUA_OK) return;
  if (is_deliberate(in)) blame_line(in, 0);
  lua_error(in);
}

void pure_functions::call(lua_State* in, int arguments, int results, std::string_view usage) {
  const int last = lua_gettop(in) - arguments - 1 + results;
  call(in, arguments, LUA_MULTRET);
  for (int extra = last + 1; extra <= lua_gettop(in); ++extra)
    if (!lua_isnil(in, extra)) raise_invalid(in, "script_failed", "too many results: " + std::string(usage));
  lua_settop(in, last);
}

std::uint64_t pure_functions::fingerprint(std::initializer_list<const char*> names) const {
  auto text = rules_.text;  // stands for the functions if they cannot be isolated
  if (const auto lua = make_machine({}))
    static_cast<void>((*lua)->run([&](lua_State* in) {
      push(in, {});
      lua_newtable(in);
      for (const char* name : names) {
        lua_getfield(in, 1, name);
        lua_setfield(in, 2, name);
      }
      text = capture_functions(in, 2, rules_.text).text;
    }));
  return hash64(text);
}

error pure_functions::for_the_author(error raised, std::int64_t handler_line) const {
  auto& message = raised.message;
  // A client's bad cursor or time zone is only noticed within the query's handler.
  if (handler_line > 0 && raised.code != "cursor_invalid" && raised.code != "time_zone_unknown" &&
      (raised.kind == error_kind::invalid || raised.kind == error_kind::too_large)) {
    raised.kind = error_kind::internal;
    raised.context = std::string(runtime::script_fault_context) + (raised.context.empty() ? "" : ": " + raised.context);
    if (!message.starts_with(chunk_name_ + ":"))
      message.insert(0, chunk_name_ + ":" + std::to_string(handler_line) + ": ");
  }
  if (const auto begins = chunk_name_ + ":"; message.starts_with(begins)) {
    std::size_t line = 0;
    const auto* const end = std::from_chars(message.data() + begins.size(), message.data() + message.size(), line).ptr;
    if (line > 0) message.replace(0, static_cast<std::size_t>(end - message.data()), source_at(line));
  }
  if (raised.code == "script_failed") message = without_name_suffixes(std::move(message));
  if (raised.code == "script_failed" && message.ends_with("a nil value (global 'require')"))
    message += "; call require outside handlers, and keep its result in a local";
  else if (raised.code == "script_failed" && message.find("a nil value (global '") != message.npos)
    message += "; handlers can use only locals declared before them, and no clock, randomness or actors";
  for (auto* text : {&raised.code, &message, &raised.context}) make_tellable(*text);
  return raised;
}

}  // namespace bv::repl
