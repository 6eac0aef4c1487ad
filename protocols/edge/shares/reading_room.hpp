#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/edge/worker_pool.hpp"

namespace bv::edge {

/// Threads on which answers are read from the disk, and the places of those who wait for them. Threads: any.
class reading_room : public std::enable_shared_from_this<reading_room> {
 public:
  /// Calls its argument when the node has what is to be read.
  using preparation = std::function<void(std::function<void(result<void>)>)>;

  /// `name` is a literal: the label of its rejections. `on_exception` may be null.
  reading_room(unsigned threads, std::size_t waiting_max, const shares& each,
               std::function<void(std::string_view)> on_exception, std::string_view name = "queries")
      : on_exception_(std::move(on_exception)),
        places_({name, "too_many_queries", "waiting queries", 1000, true}, waiting_max, each),
        readers_(threads, waiting_max) {}

  /// Answers with what `make` gives on one of the threads. Errors also: `too_many_queries`.
  template <class T>
  void read(const caller& who, const preparation& first, std::function<result<T>()> make,
            std::function<void(result<T>)> answer) {
    const auto taken = places_.take(who);
    if (!taken) return answer(failure(taken.error()));
    const auto done = [self = shared_from_this(), place = *taken, answer = std::move(answer)](result<T> outcome) {
      self->places_.give_back(place);
      answer(std::move(outcome));
    };
    first([this, done, make = std::move(make)](const result<void>& ready) {
      if (!ready) return done(failure(ready.error()));
      if (!readers_.run([this, done, make] { done(caught(make)); })) done(failure(too_many_queries()));
    });
  }

  /// Answers what waits, and ends the threads. Idempotent; not from a handler.
  void stop() { readers_.stop(); }

 private:
  static error too_many_queries() {
    return {error_kind::overloaded, "too_many_queries", "too many queries are queued; retry shortly", {}, 1000};
  }

  template <class T>
  result<T> caught(const std::function<result<T>()>& make) const {
    try {
      return make();
    } catch (const std::exception& thrown) {
      if (on_exception_) on_exception_(thrown.what());
      return failure(error_kind::internal, "internal", "the query failed with an internal error");
    }
  }

  const std::function<void(std::string_view)> on_exception_;
  bulkhead places_;
  worker_pool readers_;
};

}  // namespace bv::edge
