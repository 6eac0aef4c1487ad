// Calls into application code (rules, read models, reactions, saga steps), which may throw or never return.
//
// Each thread publishes the call that it is in. A hang_detector on another thread samples these, so a call reads no
// clock, sets no timer and builds no string.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace bv::runtime {

/// Marks the current thread as running application code until it is destroyed. Scopes may nest; the outermost counts.
class user_code_scope {
 public:
  /// `name()` returns a text such as "command addItem of default/cart/ada". Another thread may call it while the scope
  /// exists, so it may only read what the application code does not change. It must outlive the scope.
  template <class Name>
  explicit user_code_scope(const Name& name) : name_(std::cref(name)) {
    enter();
  }
  template <class Name>
  explicit user_code_scope(const Name&&) = delete;
  user_code_scope(const user_code_scope&) = delete;
  user_code_scope& operator=(const user_code_scope&) = delete;
  ~user_code_scope();

  [[nodiscard]] std::string name() const { return name_(); }
  /// The error for the exception that is being handled. Call it only in a catch block.
  [[nodiscard]] error exception_error() const;

 private:
  void enter();

  const std::function<std::string()> name_;
};

/// Runs `code`, which returns a result, in a user_code_scope. An exception becomes the internal error `handler_failed`.
/// Its message names the call; its context is the exception's text, which belongs in the log and not in a response.
template <class Name, class Code>
auto run_user_code(const Name& name, const Code& code) -> decltype(code()) {
  const user_code_scope scope(name);
  try {
    return code();
  } catch (...) {
    return failure(scope.exception_error());
  }
}

/// Finds the calls in this process that do not return. Threads: one at a time.
class hang_detector {
 public:
  // tidy-allow: clock: only the type; the caller reads the clock
  using instant = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds threshold{5};
  /// A longer gap between two samples counts as this much: the whole process may have been suspended.
  static constexpr std::chrono::seconds sample_gap_max{2};

  /// The names of the calls that the samples have seen running for `threshold` or longer.
  std::vector<std::string> sample(instant now);

 private:
  using call_id = std::pair<std::uint64_t, std::uint64_t>;  ///< number of the thread, and of the call in it

  instant sampled_at_;
  std::map<call_id, instant::duration> running_for_;
};

}  // namespace bv::runtime
