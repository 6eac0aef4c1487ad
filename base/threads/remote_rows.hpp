// Synchronous code can read rows that are on other nodes (ADR 0065). On a thread that may wait, such a read waits.
// Elsewhere it fails, and the caller of that code repeats it:
//
//     run in a remote_row_scope scope → is_pending() → results->fetch() → run again with the same results
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "base/result.hpp"

namespace bv {

/// What the runs of one operation have read from other nodes. Threads: one at a time.
class remote_rows {
 public:
  virtual ~remote_rows() = default;
  /// Another run begins.
  virtual void rewind() = 0;
  /// Performs the read that the last run lacked, and calls `done` once, on any thread.
  virtual void fetch(std::function<void(result<void>)> done) = 0;
};

/// One run of a query, a decision or an event handler on the current thread. It is a scope and not a parameter so that
/// it also sees the errors that application code ignores.
class remote_row_scope {
 public:
  /// `kept` starts as null and must outlive the scope. With `consistent`, a replica responds once its rows have all
  /// events that this node knew at the first read.
  remote_row_scope(std::shared_ptr<remote_rows>& kept, bool consistent)
      : results(kept), is_consistent(consistent), outer_(std::exchange(current_, this)) {
    if (results) results->rewind();
  }
  ~remote_row_scope() { current_ = outer_; }
  remote_row_scope(const remote_row_scope&) = delete;
  remote_row_scope& operator=(const remote_row_scope&) = delete;

  /// Null outside of a scope.
  [[nodiscard]] static remote_row_scope* current() { return current_; }

  std::shared_ptr<remote_rows>& results;
  const bool is_consistent;
  /// Of the first read that failed. The outcome of the run must then be discarded.
  mutable std::optional<error> failed;
  /// That read has only to be fetched.
  [[nodiscard]] bool is_pending() const { return failed && failed->code == "rows_pending"; }

 private:
  static inline thread_local remote_row_scope* current_ = nullptr;
  remote_row_scope* const outer_;
};

/// Ends application code whose lookup cannot return an error. run_user_code() returns `why`.
struct row_read_failed : std::exception {
  explicit row_read_failed(error cause) : why(std::move(cause)) {}
  [[nodiscard]] const char* what() const noexcept override { return why.message.c_str(); }
  error why;
};

}  // namespace bv
