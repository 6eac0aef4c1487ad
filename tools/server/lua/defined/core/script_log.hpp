// The function `log` of handlers. It writes only within a log_scope, which the callers of live handlers open and those
// of replays do not. It returns nothing and takes the same instructions either way, so no result depends on it.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "runtime/note.hpp"

struct lua_State;

namespace bv::repl {

inline constexpr int log_lines_per_second_max = 100;

/// While it exists, `log` on this thread writes lines about `entity`, which may be empty and must outlive it.
class log_scope {
 public:
  /// `is_replaying` is asked for each line. Null: never.
  explicit log_scope(std::string_view entity, std::function<bool()> is_replaying = {});
  ~log_scope();
  log_scope(const log_scope&) = delete;
  log_scope& operator=(const log_scope&) = delete;

  /// Passes a line to `log`, unless there is no scope or it is replaying.
  static void write(const runtime::note_handler& log, std::string_view line);

 private:
  static thread_local const log_scope* current_;
  const log_scope* const outer_;
  const std::string_view entity_;
  const std::function<bool()> is_replaying_;
};

/// The values on the stack, separated by spaces: tables as JSON, and the others as tostring() gives them.
std::string log_text_of_arguments(lua_State* in);

/// Passes on log_lines_per_second_max notes in a second, then one warning, and drops the rest of that second.
runtime::note_handler with_log_rate_limit(runtime::note_handler log);

/// The message and the entity, with nothing escaped.
std::string log_line(const runtime::note& note);
/// Writes that line to standard error, with control characters escaped.
void log_to_standard_error(const runtime::note& note);

}  // namespace bv::repl
