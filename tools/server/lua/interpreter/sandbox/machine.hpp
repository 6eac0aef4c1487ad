#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

#include "base/result.hpp"
#include "tools/server/lua/interpreter/sandbox/patterns.hpp"
#include "tools/server/lua/session.hpp"

struct lua_State;
struct lua_Debug;

namespace bv::repl {

/// A Lua state that ends what runs too long or takes too much,
/// whatever the script catches, and that can be interrupted.
///
/// Lua calls our hook every thousand instructions. What C functions do in between is charged for:
/// allocated bytes here, patterns and long tables by those who handle them. What nobody foresaw (`next` in
/// a large table that was emptied, two long texts compared) costs the time that it takes. Once a script is
/// to be stopped every further instruction of it fails, so that it gets out of any number of `pcall`s.
/// Where Lua runs code without hooks (finalizers, handlers of xpcall) prelude.lua stands in the way.
///
/// Lua's errors are C++ exceptions here (liblua5.4-c++): destructors run.
class machine {
 public:
  enum class stop : std::uint8_t { none, interrupted, steps, memory };

  /// `unsafe`: all of Lua's libraries, and no bounds.
  machine(script_bounds bounds, bool unsafe);
  ~machine();
  machine(const machine&) = delete;
  machine& operator=(const machine&) = delete;

  [[nodiscard]] lua_State* state() const { return state_; }
  [[nodiscard]] bool unsafe() const { return unsafe_; }
  [[nodiscard]] const script_bounds& bounds() const { return bounds_; }
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }
  /// Instructions since the script last waited.
  [[nodiscard]] std::uint64_t steps() const { return steps_; }
  static machine& of(lua_State* any_thread);

  /// Runs `work` so that Lua's errors end here; its stack is empty.
  /// The error is what was raised (errors.hpp), or why it was stopped.
  result<void> run(const std::function<void(lua_State*)>& work);

  /// Within run(), for a script that is given much data: multiplies both bounds until that run() ends.
  void scale_bounds(std::size_t factor);
  /// The script has waited for something: it may go on as long again.
  void rest();
  /// Raises the limit of instructions until the next rest().
  void grant(std::uint64_t steps) { granted_steps_ += steps; }
  /// The instructions until the limit.
  [[nodiscard]] std::uint64_t steps_left() const { return steps_max() - std::min(steps_max(), steps_); }
  /// Calls `work`, which the node or the simulator does on the script's thread, and does not charge for its time.
  void run_uncharged(const std::function<void()>& work);
  /// For a search in a text; what it took is then charged for.
  [[nodiscard]] search_budget budget() const;
  pattern_cache patterns;
  /// For what costs as much as so many instructions. Raises an error if that is too much.
  void charge(lua_State* in, std::uint64_t steps);
  /// For what is about to be in Lua's memory. Raises an error if the script would then have too much.
  void charge_memory(lua_State* in, std::size_t bytes);
  /// Raises an error if the script is to be stopped.
  void check(lua_State* in);
  [[nodiscard]] stop stopped() const { return stopped_; }

  /// Threads: any; may be called by a handler of signals.
  void interrupt() noexcept { interrupted_ = true; }
  [[nodiscard]] bool interrupted() const { return interrupted_; }
  /// Before another chunk.
  void forget_interrupt() { interrupted_ = false; }

 private:
  static void* allocate(void* self, void* block, std::size_t old_size, std::size_t new_size);
  static void on_count(lua_State* in, lua_Debug* what);
  bool protect(const std::function<void(lua_State*)>& work);
  void charge_for_time();
  [[nodiscard]] std::uint64_t steps_max() const { return bounds_.steps_max + granted_steps_; }
  [[nodiscard]] stop due() const;
  void* refuse(std::size_t size);
  void hurry(lua_State* thread);
  [[nodiscard]] error reason() const;

  const script_bounds usual_bounds_;
  script_bounds bounds_;
  const bool unsafe_;
  lua_State* state_ = nullptr;
  std::size_t held_bytes_ = 0;
  std::uint64_t steps_ = 0, granted_steps_ = 0;
  std::chrono::steady_clock::time_point looked_{};
  std::uint64_t worked_before_us_ = 0;  ///< the thread, when the script last waited, plus uncharged work
  stop stopped_ = stop::none;
  std::size_t refused_size_ = 0;  ///< of the last request for more memory; 0: it was granted
  bool gave_up_ = false;          ///< Lua did not repeat a refused request
  std::atomic<bool> interrupted_ = false;
};

}  // namespace bv::repl
