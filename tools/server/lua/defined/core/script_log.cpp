#include "tools/server/lua/defined/core/script_log.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cstdio>
#include <memory>
#include <mutex>
#include <utility>

#include "base/config/texts.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"

namespace bv::repl {
namespace {

/// Counts the lines of the current second.
class log_line_counter {
 public:
  /// Counts one more, up to a little more than the limit.
  int add() {
    const auto now = std::chrono::steady_clock::now();  // tidy-allow: clock: decides only which lines are dropped
    const std::lock_guard lock(mutex_);
    if (now >= second_ends_) {
      second_ends_ = now + std::chrono::seconds{1};
      count_ = 0;
    }
    return count_ = std::min(count_ + 1, log_lines_per_second_max + 2);
  }

 private:
  std::mutex mutex_;
  std::chrono::steady_clock::time_point second_ends_;
  int count_ = 0;
};

}  // namespace

thread_local const log_scope* log_scope::current_ = nullptr;

log_scope::log_scope(std::string_view entity, std::function<bool()> is_replaying)
    : outer_(std::exchange(current_, this)), entity_(entity), is_replaying_(std::move(is_replaying)) {}

log_scope::~log_scope() { current_ = outer_; }

void log_scope::write(const runtime::note_handler& log, std::string_view line) {
  if (!log || !current_ || (current_->is_replaying_ && current_->is_replaying_())) return;
  log({.message = line, .entity = current_->entity_});
}

std::string log_text_of_arguments(lua_State* in) {
  std::string text;
  for (int index = 1; index <= lua_gettop(in); ++index) {
    const auto part = lua_istable(in, index) ? boost::json::serialize(json_at(in, index)) : printed_text(in, index);
    machine::of(in).charge(in, part.size());
    text.append(index > 1 ? " " : "").append(part);
  }
  return text;
}

runtime::note_handler with_log_rate_limit(runtime::note_handler log) {
  if (!log) return log;
  return [log = std::move(log), lines = std::make_shared<log_line_counter>()](const runtime::note& note) {
    const int count = lines->add();
    if (count <= log_lines_per_second_max) log(note);
    if (count != log_lines_per_second_max + 1) return;
    const auto warning = "Lua handlers have logged " + std::to_string(log_lines_per_second_max) +
                         " lines in one second; their other lines of this second are dropped";
    log({.level = runtime::note_level::warning, .message = warning});
  };
}

std::string log_line(const runtime::note& note) {
  return std::string(note.message) + (note.entity.empty() ? "" : " entity=") + std::string(note.entity);
}

void log_to_standard_error(const runtime::note& note) {
  std::fprintf(stderr, "%s\n", config::printable(log_line(note)).c_str());
}

}  // namespace bv::repl
