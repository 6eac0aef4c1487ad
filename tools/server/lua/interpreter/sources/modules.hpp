#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

struct lua_State;

namespace bv::repl {

/// Reads a file of Lua. A first line with `#!` becomes empty. Errors: as read_text_file().
result<std::string> read_lua_text(const std::string& path);

/// Implements `require` for one machine: "lib.prices" is the file lib/prices.lua of a directory, and runs once.
class module_loader {
 public:
  struct module_file {
    std::string name;  ///< lib/prices.lua
    std::string text;
  };

  /// An empty `directory` is the current one.
  explicit module_loader(std::string directory) : directory_(std::move(directory)) {}
  module_loader(const module_loader&) = delete;
  module_loader& operator=(const module_loader&) = delete;

  /// Adds `require` to the helpers. The loader must live as long as scripts of that machine run.
  void open(lua_State* in);
  /// Null if the machine has none.
  static const module_loader* of(lua_State* in);

  /// The module with this chunk name (lua_Debug::source), or null.
  [[nodiscard]] const module_file* find(std::string_view chunk_name) const;
  /// Whether a module has returned the table at `index`.
  [[nodiscard]] bool is_module_table(lua_State* in, int index) const;
  /// The paths of all modules that were required, including those that failed to load.
  [[nodiscard]] const std::set<std::string>& paths() const { return paths_; }

 private:
  static int require(lua_State* in);
  result<std::string> read(const std::string& name);
  void run(lua_State* in, const std::string& name);

  const std::string directory_;
  std::map<std::string, module_file, std::less<>> files_;  ///< by chunk name
  std::set<const void*> tables_;
  std::set<std::string> paths_;
  std::vector<std::string> loading_;  ///< the modules that are running, outermost first
};

}  // namespace bv::repl
