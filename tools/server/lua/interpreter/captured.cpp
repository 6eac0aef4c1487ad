// Functions of a script as text, so that a node can run them on other threads and after a restart.
#include "tools/server/lua/interpreter/captured.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/sources/function_source.hpp"
#include "tools/server/lua/interpreter/sources/modules.hpp"
#include "tools/server/lua/interpreter/sources/variables.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr int captured_depth_max = 16;
constexpr std::size_t captured_locals_max = 150;  // a function of Lua has 200
constexpr std::size_t captured_bytes_max = std::size_t{4} << 20;

std::string text_literal(std::string_view text) {
  std::string made = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= ' ' && c != '"' && c != '\\')
      made += c;
    else
      made += "\\" + std::to_string(1000 + byte).substr(1);
  }
  return made + "\"";
}

std::string real_literal(double number) {
  if (std::isnan(number)) return "(0/0)";
  if (std::isinf(number)) return number > 0 ? "(1/0)" : "(-1/0)";
  std::array<char, 32> digits{};
  std::string text(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
  return text.find_first_of(".e") == text.npos ? text + ".0" : text;
}

/// Where a line was written. The module is empty for the main file, and the line is 0 for generated text.
struct line_origin {
  int line = 0;
  std::string_view module = {};
};

/// Lines of a chunk, each with its origin.
struct captured_piece {
  std::string text;
  std::vector<line_origin> lines{line_origin{}};

  void add(std::string_view more, line_origin origin = {}) {
    if (origin.line > 0) lines.back() = origin;
    text += more;
    for (const char c : more)
      if (c == '\n') lines.push_back({origin.line > 0 ? ++origin.line : 0, origin.module});
  }
  /// At the beginning of a line.
  void add(const captured_piece& more) {
    text += more.text;
    lines.pop_back();
    lines.insert(lines.end(), more.lines.begin(), more.lines.end());
  }
};

using name_set = std::set<std::string, std::less<>>;

class capture {
 public:
  /// No local gets one of the `reserved` names.
  capture(lua_State* in, std::string_view chunk, name_set reserved)
      : in_(in), chunk_(chunk), modules_(module_loader::of(in)), reserved_(std::move(reserved)) {}

  rules_text of(int index) {
    captured_piece returned, all;
    returned.add("return ");
    table(returned, index, "", 0, true);
    returned.add("\n");
    std::string names;
    for (const auto& [name, one] : locals_) names += (names.empty() ? "local " : ", ") + name;
    if (!names.empty()) all.add(names + "\n");
    for (const auto& [name, one] : locals_) all.add(one.given);
    all.add(aliases_);
    all.add(returned);
    rules_text rules{std::move(all.text), std::move(file_)};
    rules.lines.reserve(all.lines.size());
    for (const auto& [line, module] : all.lines) {
      if (!module.empty()) rules.modules.emplace(rules.lines.size(), module);
      rules.lines.push_back(line);
    }
    return rules;
  }

  /// After of(): the locals that may hide a global from the functions of another file.
  [[nodiscard]] name_set hiding_locals() const {
    name_set names;
    for (const auto& [name, module] : other_variables_)
      if (const auto found = locals_.find(name); found != locals_.end() && found->second.module != module)
        names.insert(name);
    return names;
  }

 private:
  struct local {
    std::string_view module;
    captured_piece given;
  };

  [[noreturn]] void refuse(const std::string& where, const std::string& why) const {
    raise_invalid(in_, "bad_declaration", why, where);
  }

  void spend(std::size_t bytes, const std::string& where) {
    machine::of(in_).charge(in_, 10);
    if ((size_bytes_ += bytes + 1) > captured_bytes_max)
      refuse(where, "handlers and the values they capture must not exceed " + std::to_string(captured_bytes_max >> 20) +
                        " MiB");
  }

  void value(captured_piece& to, int index, const std::string& where, int depth) {
    luaL_checkstack(in_, 12, nullptr);
    index = lua_absindex(in_, index);
    if (lua_istable(in_, index)) return table(to, index, where, depth, false);
    if (lua_isfunction(in_, index)) return function(to, index, where);
    const auto text = literal(index, where);
    spend(text.size(), where);
    to.add(text);
  }

  std::string literal(int index, const std::string& where) const {
    if (lua_type(in_, index) == LUA_TSTRING) return text_literal(text_at(in_, index));
    if (lua_type(in_, index) == LUA_TNUMBER && lua_isinteger(in_, index) == 0)
      return real_literal(lua_tonumber(in_, index));
    if (lua_isinteger(in_, index) != 0 && lua_tointeger(in_, index) == LUA_MININTEGER) return "(1 << 63)";
    if (const auto span = duration_at(in_, index))
      return "_ENV.seconds(" + real_literal(std::chrono::duration<double>(*span).count()) + ")";
    if (is_json_null(in_, index)) return "_ENV.json.null";
    const auto* amount = money_at(in_, index);
    const bool moment = instant_at(in_, index).has_value();
    if (!amount && !moment && lua_type(in_, index) != LUA_TNUMBER && !lua_isboolean(in_, index) &&
        !lua_isnil(in_, index))
      refuse(where, "handlers can't use '" + where +
                        "': only functions, plain tables, strings, numbers, money and times are supported");
    std::string text = luaL_tolstring(in_, index, nullptr);
    lua_pop(in_, 1);
    if (amount) return "_ENV.money(\"" + text.substr(0, text.find(' ')) + "\", \"" + amount->currency + "\")";
    return moment ? "_ENV.at(\"" + text + "\")" : text;
  }

  /// `functions_only`: of a definition, whose other parts are its declaration.
  void table(captured_piece& to, int index, const std::string& where, int depth, bool functions_only) {
    if (depth > captured_depth_max) refuse(where, "its tables are nested too deeply, or one contains itself");
    if (!functions_only && lua_getmetatable(in_, index) != 0)
      refuse(where, "handlers can't use '" + where + "': it is not a plain table");
    luaL_checkstack(in_, 12, nullptr);
    // Lua's own order differs from run to run, and the names of locals depend on the order.
    std::map<std::string, lua_Integer> members;
    lua_newtable(in_);
    const int values = lua_gettop(in_);
    lua_Integer count = 0;
    for (lua_pushnil(in_); lua_next(in_, index) != 0; lua_rawseti(in_, values, ++count))
      if (!functions_only || lua_isfunction(in_, -1) || lua_istable(in_, -1))
        spend(members.emplace(key_of(values + 1, where), count + 1).first->first.size(), where);
    to.add("{\n");
    for (const auto& [key, position] : members) {
      lua_rawgeti(in_, values, position);
      const int at = lua_gettop(in_);
      const auto place = where + (where.empty() || key.starts_with('[') ? "" : ".") + key;
      captured_piece made;
      made.add(std::string(2 * static_cast<std::size_t>(depth + 1), ' ') + key + " = ");
      const auto before = functions_;
      functions_only&& lua_istable(in_, at) ? table(made, at, place, depth + 1, true)
                                            : value(made, at, place, depth + 1);
      made.add(",\n");
      if (!functions_only || functions_ > before) to.add(made);
      lua_pop(in_, 1);
    }
    lua_pop(in_, 1);
    to.add(std::string(2 * static_cast<std::size_t>(depth), ' ') + "}");
  }

  std::string key_of(int index, const std::string& where) const {
    if (lua_type(in_, index) == LUA_TSTRING) {
      const std::string name(text_at(in_, index));
      // Lua knows which words are its own.
      const bool word = !name.empty() && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == name.npos;
      const bool plain = word && load_text(in_, "local " + name, "=key") == LUA_OK;
      if (word) lua_pop(in_, 1);
      if (plain) return name;
    }
    return "[" + literal(index, where) + "]";
  }

  void function(captured_piece& to, int index, const std::string& where) {
    ++functions_;
    lua_Debug at;
    lua_pushvalue(in_, index);
    lua_getinfo(in_, ">S", &at);
    if (const std::string_view from = at.source; from == "=[C]" || from == "=?")
      return to.add(name_in_library(index, where));
    const auto* const module_file = modules_ ? modules_->find(at.source) : nullptr;
    const auto module = module_file ? std::string_view(module_file->name) : "";
    new_names renamed;
    name_set upvalues;
    for (int i = 1; const char* const name = lua_getupvalue(in_, index, i); ++i) {
      if (std::string_view(name) != "_ENV") {
        const auto& kept = *upvalues.insert(keep_local(name, lua_upvalueid(in_, index, i), module)).first;
        if (kept != name) renamed.emplace(name, kept);
      }
      lua_pop(in_, 1);
    }
    lua_pushvalue(in_, index);
    const auto text = function_source(in_, module_file ? module_file->text : chunk_, renamed);
    lua_pop(in_, 1);
    if (text.empty())
      refuse(where, std::string(at.short_src) + ":" + std::to_string(at.linedefined) + ": write " + where +
                        " = function(…) … end in the definition's file or chunk, or in a module; it must not come "
                        "from elsewhere or use a <const> local");
    spend(text.size(), where);
    for (const auto variable : variables_in(text))
      if (!upvalues.contains(variable)) other_variables_.emplace(variable, module);
    if (at.source[0] == '@' && !module_file) file_ = std::filesystem::path(at.source + 1).filename().string();
    to.add(text, {at.source[0] == '@' ? at.linedefined : 0, module});
  }

  /// Its value is at the top of the stack. Returns its name in the chunk.
  std::string keep_local(const std::string& written, const void* variable, std::string_view module) {
    if (const auto known = names_.find(variable); known != names_.end()) return known->second;
    const auto original = without_name_suffixes(written);
    auto name = original;
    for (int number = 2; locals_.contains(name) || reserved_.contains(name); ++number)
      name = with_name_suffix(original, number);
    names_.emplace(variable, name);
    auto& given = locals_.try_emplace(name, local{module, {}}).first->second.given;
    if (locals_.size() > captured_locals_max)
      refuse(original, "its functions use more than " + std::to_string(captured_locals_max) + " locals");
    // All files that require a module share one copy of its table.
    if (modules_ && modules_->is_module_table(in_, -1))
      if (const auto [holder, is_first] = module_holders_.try_emplace(lua_topointer(in_, -1), name); !is_first) {
        aliases_ += name + " = " + holder->second + "\n";
        return name;
      }
    given.add(name + " = ");
    value(given, -1, original, 0);
    given.add("\n");
    return name;
  }

  /// local insert = table.insert
  std::string name_in_library(int index, const std::string& where) const {
    std::string found;
    for (const std::string library : {LUA_GNAME, LUA_STRLIBNAME, LUA_TABLIBNAME, LUA_MATHLIBNAME, LUA_UTF8LIBNAME}) {
      if (lua_getglobal(in_, library.c_str()) == LUA_TTABLE)
        for (lua_pushnil(in_); lua_next(in_, -2) != 0; lua_pop(in_, 1))
          if (lua_rawequal(in_, -1, index) != 0 && lua_type(in_, -2) == LUA_TSTRING)
            found = std::max(found, "_ENV." + library + "[" + text_literal(text_at(in_, -2)) + "]");
      lua_pop(in_, 1);
    }
    if (found.empty()) found = name_of_helper(index);
    if (found.empty()) refuse(where, "handlers can't use '" + where + "': this function is not available to them");
    return found;
  }

  /// local encode = json.encode
  std::string name_of_helper(int index) const {
    std::string found;
    const auto search = [&](const std::string& prefix) {
      for (lua_pushnil(in_); lua_next(in_, -2) != 0; lua_pop(in_, 1))
        if (lua_rawequal(in_, -1, index) != 0 && lua_type(in_, -2) == LUA_TSTRING)
          found = prefix + "[" + text_literal(text_at(in_, -2)) + "]";
    };
    push_helpers(in_);
    search("_ENV");
    if (lua_getfield(in_, -1, "json") == LUA_TTABLE) search("_ENV.json");
    lua_pop(in_, 2);
    return found;
  }

  lua_State* const in_;
  const std::string_view chunk_;
  const module_loader* const modules_;
  const name_set reserved_;
  std::map<std::string, local> locals_;
  std::map<const void*, std::string> names_;           ///< of the locals, by the identity of their variable
  std::map<const void*, std::string> module_holders_;  ///< the first local that has each module's table
  /// Variables that functions use besides their upvalues, each with the function's module.
  std::set<std::pair<std::string, std::string_view>> other_variables_;
  std::string file_, aliases_;
  std::size_t functions_ = 0, size_bytes_ = 0;
};

}  // namespace

rules_text capture_functions(lua_State* in, int index, std::string_view chunk) {
  index = lua_absindex(in, index);
  capture first(in, chunk, {});
  auto rules = first.of(index);
  auto hiding = first.hiding_locals();
  if (hiding.empty()) return rules;
  return capture(in, chunk, std::move(hiding)).of(index);
}

}  // namespace bv::repl
