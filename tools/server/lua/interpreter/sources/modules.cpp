#include "tools/server/lua/interpreter/sources/modules.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/text/text_file.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t lua_file_bytes_max = std::size_t{4} << 20;
constexpr std::size_t modules_max = 256, module_depth_max = 32, modules_bytes_max = std::size_t{16} << 20;

const char module_loader_key = 0;  ///< its address, in the registry

tl::unexpected<error> module_error(std::string code, std::string message) {
  return failure(error_kind::invalid, std::move(code), std::move(message));
}

}  // namespace

result<std::string> read_lua_text(const std::string& path) {
  BV_ASSIGN(auto text, read_text_file(path, lua_file_bytes_max));
  if (text.starts_with("#!")) text.erase(0, text.find('\n'));
  return text;
}

void module_loader::open(lua_State* in) {
  lua_pushlightuserdata(in, this);
  lua_rawsetp(in, LUA_REGISTRYINDEX, &module_loader_key);
  push_helpers(in);
  lua_pushlightuserdata(in, this);
  lua_newtable(in);
  lua_pushcclosure(in, require, 2);
  lua_setfield(in, -2, "require");
  lua_pop(in, 1);
}

const module_loader* module_loader::of(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &module_loader_key);
  const auto* loader = static_cast<const module_loader*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  return loader;
}

const module_loader::module_file* module_loader::find(std::string_view chunk_name) const {
  const auto found = files_.find(chunk_name);
  return found == files_.end() ? nullptr : &found->second;
}

bool module_loader::is_module_table(lua_State* in, int index) const {
  return lua_istable(in, index) && tables_.contains(lua_topointer(in, index));
}

/// require(name). The upvalues are the loader and the values of the modules by name.
int module_loader::require(lua_State* in) {
  static const re2::RE2 valid_name(R"([\w-]+(\.[\w-]+)*)");
  const std::string name(lua_type(in, 1) == LUA_TSTRING ? text_at(in, 1) : "");
  if (!re2::RE2::FullMatch(name, valid_name))
    raise_invalid(in, "module_name_invalid",
                  "write require(\"lib.prices\") for the file lib/prices.lua: a module's name consists of letters, "
                  "digits, _ and -, with dots between directories");
  const int values = lua_upvalueindex(2);
  if (lua_getfield(in, values, name.c_str()) != LUA_TNIL) return 1;
  static_cast<module_loader*>(lua_touserdata(in, lua_upvalueindex(1)))->run(in, name);
  lua_pushvalue(in, -1);
  lua_setfield(in, values, name.c_str());
  return 1;
}

/// Returns the chunk name, under which `files_` has the text.
result<std::string> module_loader::read(const std::string& name) {
  namespace fs = std::filesystem;
  auto relative = name;
  std::ranges::replace(relative, '.', '/');
  relative += ".lua";
  const auto path = (fs::path(directory_) / relative).string();
  if (paths_.size() == modules_max && !paths_.contains(path))
    return module_error("module_limit", "a file can use at most " + std::to_string(modules_max) + " modules");
  paths_.insert(path);
  std::error_code problem;
  const auto target = fs::canonical(path, problem);
  if (problem || !fs::is_regular_file(target, problem))
    return module_error("module_not_found", "the module '" + name + "' needs the file " + path +
                                                (name.ends_with(".lua") ? "; write the name without .lua" : ""));
  const auto below_root = target.lexically_relative(fs::canonical(directory_.empty() ? "." : directory_, problem));
  if (below_root.empty() || *below_root.begin() == "..")
    return module_error("module_outside", path + " is a link that leaves the main file's directory: copy the file");
  BV_ASSIGN(auto text, read_lua_text(target.string()));
  auto size_bytes = text.size();
  for (const auto& file : files_) size_bytes += file.second.text.size();
  if (size_bytes > modules_bytes_max)
    return module_error("module_limit",
                        "the modules of a file must not exceed " + std::to_string(modules_bytes_max >> 20) + " MiB");
  return files_.insert_or_assign("@" + path, module_file{std::move(relative), std::move(text)}).first->first;
}

/// Pushes what the module returns, or true if that is nothing.
void module_loader::run(lua_State* in, const std::string& name) {
  if (auto first = std::ranges::find(loading_, name); first != loading_.end()) {
    std::string cycle;
    for (; first != loading_.end(); ++first) cycle.append(*first).append(" -> ");
    raise_invalid(in, "module_cycle",
                  "modules require each other (" + cycle + name + "): move what they share into another module");
  }
  if (loading_.size() == module_depth_max)
    raise_invalid(in, "module_limit", "modules can be nested at most " + std::to_string(module_depth_max) + " deep");
  const auto chunk_name = read(name);
  if (!chunk_name) raise(in, chunk_name.error());
  if (load_text(in, files_.at(*chunk_name).text, *chunk_name) != LUA_OK) lua_error(in);
  loading_.push_back(name);
  const int status = lua_pcall(in, 0, 1, 0);
  loading_.pop_back();
  if (status != LUA_OK) lua_error(in);
  if (lua_isnil(in, -1)) lua_pushboolean(in, 1);
  if (lua_istable(in, -1)) tables_.insert(lua_topointer(in, -1));
}

}  // namespace bv::repl
