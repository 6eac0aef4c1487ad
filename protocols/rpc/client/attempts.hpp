#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <stop_token>
#include <utility>

#include "base/backoff.hpp"
#include "base/result.hpp"
#include "runtime/refusal.hpp"

namespace bv::rpc {

/// One call that is made again while no answer comes or the node says "not now". Threads: the caller's, which waits.
class attempts {
 public:
  /// No attempt begins later than `retry_for` from now.
  explicit attempts(std::chrono::milliseconds retry_for, std::stop_token stop = {})
      : retry_for_(retry_for), stop_(std::move(stop)) {}

  /// `ask` is given a handler, which it must call once, on any thread. Errors: that of the last attempt, `stopped`.
  template <class T, class Ask>
  result<T> run(Ask ask) {
    for (auto delay = delays.first; !stop_.stop_requested(); delay = delays.next(delay)) {
      const auto told = std::make_shared<slot<T>>();
      ask([told](result<T> got) {
        const std::lock_guard lock(told->guard);
        told->answer = std::move(got);
        told->changed.notify_one();
      });
      std::unique_lock lock(told->guard);
      if (!told->changed.wait(lock, stop_, [&] { return told->answer.has_value(); })) {
        unsure_ = true;
        break;
      }
      if (*told->answer) return *std::move(told->answer);
      const auto pause = pause_after(told->answer->error(), delay);
      if (!pause) return *std::move(told->answer);
      told->changed.wait_for(lock, stop_, *pause, [] { return false; });
    }
    return failure(unsure_ ? error_kind::timeout : error_kind::unavailable, "stopped", "cancelled by the caller");
  }

  /// After a failure: whether an attempt may have acted all the same.
  [[nodiscard]] bool unsure() const { return unsure_; }

 private:
  using milliseconds = std::chrono::milliseconds;
  static constexpr backoff delays{milliseconds{50}, milliseconds{2'000}};

  template <class T>
  struct slot {
    std::mutex guard;
    std::condition_variable_any changed;
    std::optional<result<T>> answer;
  };

  /// Nothing if there is to be no further attempt.
  std::optional<milliseconds> pause_after(const error& why, duration delay) {
    using enum error_kind;
    if (why.kind == timeout || why.kind == internal) unsure_ = true;
    if (runtime::is_refusal(why.kind)) {
      // Had an earlier attempt acted, this one would be answered as accepted, if it got as far as the entity.
      if (why.kind != unauthenticated && why.kind != forbidden && !runtime::passes(why)) unsure_ = false;
      return std::nullopt;
    }
    const auto pause = milliseconds(std::max(why.retry_after_ms, 0)) +
                       std::chrono::ceil<milliseconds>(jittered(delay, std::random_device()()));
    const auto passed = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - began_);
    return why.kind == internal || passed + pause > retry_for_ ? std::nullopt : std::optional(pause);
  }

  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  const milliseconds retry_for_;
  const std::stop_token stop_;
  bool unsure_ = false;
};

}  // namespace bv::rpc
