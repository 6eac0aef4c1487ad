#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "tools/server/lua/interpreter/inbox.hpp"

struct lua_State;

namespace bv::repl {

class machine;
class session_time;

/// As whom, and where, a script asks.
struct identity {
  std::string principal;
  std::string tenant;
};

struct task;

using timers = std::multimap<steady_time, std::function<void()>>;

/// Something that a script waits for.
struct awaited {
  /// Pushes what the script gets, and says how many values that is; may raise an error. Empty until it is there.
  std::function<int(lua_State*)> outcome;
  std::weak_ptr<task> sleeper;
  std::optional<timers::iterator> late;  ///< what ends the waiting
};
using shared_awaited = std::shared_ptr<awaited>;

/// Many calls under way on one Lua state. A task is a coroutine that sleeps while the
/// node works for it; whoever waits outside of all tasks, the chunk itself or a function
/// that can't sleep (a comparison within table.sort), runs the others meanwhile.
class tasks {
 public:
  /// `time`: null is the machine's.
  tasks(machine& of, identity who, session_time* time);
  ~tasks();

  /// For a C function to return: `return around.wait(in, what)`.
  int wait(lua_State* in, const shared_awaited& what);
  /// It is there: whoever waits for it goes on. Not for what an earlier chunk waited for.
  void finish(awaited& what, std::function<int(lua_State*)> outcome);
  /// Calls `what` later, unless the chunk ends before.
  void after(steady_time moment, std::function<void()> what);

  /// What the script gets if nothing is there by then.
  void at_latest(const shared_awaited& what, steady_time moment, std::function<int(lua_State*)> outcome);

  /// Runs the function at `index` in `count` tasks until all have ended. For a C function to return.
  int together(lua_State* in, int index, int count);

  /// Of the task that runs now.
  identity& who();
  [[nodiscard]] const std::shared_ptr<inbox>& mail() const { return mail_; }
  [[nodiscard]] steady_time now() const;
  /// The longest possible wait. A longer one would pass the end of the clock's range.
  [[nodiscard]] std::chrono::nanoseconds time_left() const;
  /// The moment after `span`, or the end of the clock's range if that is earlier.
  [[nodiscard]] steady_time deadline(std::chrono::nanoseconds span) const;

  /// The chunk has ended, or begins: nothing of an earlier one goes on.
  void reset();
  /// Another number after each reset().
  [[nodiscard]] std::uint64_t chunk() const { return chunk_; }

 private:
  void run_until(lua_State* in, const awaited& done);
  void resume(lua_State* in, const std::shared_ptr<task>& one);
  void run_timers();
  std::vector<inbox::message> wait_for_mail(steady_time at_most);

  machine& machine_;
  session_time* const time_;
  const identity at_first_;
  identity outside_;
  std::shared_ptr<inbox> mail_ = std::make_shared<inbox>();
  std::shared_ptr<task> running_;  ///< null: the chunk itself
  std::deque<std::shared_ptr<task>> ready_;
  std::map<lua_State*, std::shared_ptr<task>> all_;
  std::uint64_t chunk_ = 0;
  timers timers_;
};

}  // namespace bv::repl
