#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "tools/server/lua/interpreter/sandbox/machine.hpp"

namespace bv::repl {

/// The functions of one definition. Many threads call them: each takes a machine of its own from a pool. For each
/// call they are made anew, with their locals and globals, so that it does not matter which machine is taken.
class pure_functions {
 public:
  /// What a call may use up: some 50 ms.
  static constexpr script_bounds bounds{std::size_t{64} << 20, 10'000'000};
  using work = std::function<void(lua_State*)>;

  /// `open` gives each machine what these functions find besides what all do. Errors: `script_failed`, `script_limit`.
  static result<std::unique_ptr<pure_functions>> load(std::string name, rules_text rules, work open = {});

  /// Runs `what` on a machine. The error is what was raised: short, UTF-8, and with the lines of the author's file.
  result<void> run(const work& what) const;

  /// For a caller that needs the same machine several times: removes one from the pool, and runs on it.
  result<std::unique_ptr<machine>> take() const;
  result<void> run_on(machine& lua, const work& what) const;

  /// "rental.lua:17" for a line of the rules' text.
  [[nodiscard]] std::string source_at(std::size_t line) const;

  /// Within `open`: removes the remaining ways in which two calls could differ (rules.lua).
  static void make_replayable(lua_State* in);

  /// Within run(): pushes what the rules have at that place, as {"steps", 1, "undo"}; false if that is no function.
  static bool push(lua_State* in, std::initializer_list<std::variant<std::string_view, int>> path);

  /// Within run(): calls a handler like lua_call. From then on, an error is a bug of that handler
  /// (runtime::is_script_fault) and names its line, unless the script raised it to reject a request.
  static void call(lua_State* in, int arguments, int results);
  /// The same, but raises an error with the text `usage` if the handler returns more than `results` values.
  static void call(lua_State* in, int arguments, int results, std::string_view usage);

  /// Within run(), for a handler that call() does not run: an error is its bug, at this line unless it names another.
  static void blame(lua_State* in, int line);
  /// Whether the error on top of the stack comes from reject() or error{code = …}.
  static bool is_rejection(lua_State* in);

  /// Within run(): the globals of mark_file_global() read as nil, as they did when earlier versions stored events.
  static void tolerate_file_globals(lua_State* in);

  /// A hash of the text of these functions and of the locals that they use. Their position does not count.
  [[nodiscard]] std::uint64_t fingerprint(std::initializer_list<const char*> names) const;

 private:
  pure_functions(std::string name, rules_text rules, work open)
      : chunk_name_(std::move(name) + ".lua"), rules_(std::move(rules)), open_(std::move(open)) {}
  static int write_log(lua_State* in);
  result<std::unique_ptr<machine>> make_machine(script_bounds limits) const;
  [[nodiscard]] error for_the_author(error raised, std::int64_t handler_line) const;

  const std::string chunk_name_;
  const rules_text rules_;
  const work open_;
  mutable std::mutex mutex_;
  mutable std::vector<std::unique_ptr<machine>> idle_;  ///< one for each thread that called at the same time
};

/// Makes a text that a script has raised fit for journals and clients: short, and UTF-8.
void make_tellable(std::string& text);

/// Records that the definition's file assigns this global. Handlers do not see its value, so reading it is an error.
void mark_file_global(rules_text& rules, std::string_view name);

/// Lua as rules have it: without clock, chance and anything outside. `open_trusted` runs while pcall and metatables are
/// still there.
void open_pure_lua(lua_State* in, void (*open_trusted)(lua_State*) = nullptr);

}  // namespace bv::repl
