#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "base/time.hpp"

namespace caf {
class resumable;
}

namespace bv::runtime {

enum class job_class : std::uint8_t {
  foreground,    ///< the turn of a shard, or of any actor that is not named below
  awaited_seal,  ///< seals a batch whose append a saga waits for
  seal,          ///< seals any other batch
  background,    ///< the turn of a read model
};

/// The jobs that wait for an executor. A job lets those of earlier classes pass, but only for the delay of its own
/// class, so none starves. Jobs of one class keep their order. Not thread-safe.
class run_queue {
 public:
  struct entry {
    caf::resumable* job = nullptr;
    job_class kind = job_class::foreground;
    duration due{};  ///< when it ceases to let others pass
  };

  static duration delay_of(job_class kind);

  /// `now`: of a monotonic clock.
  void push(caf::resumable* job, job_class kind, duration now);
  /// With `expects_commands`, a seal is not returned before it is due.
  std::optional<entry> pop(duration now, bool expects_commands);
  [[nodiscard]] std::size_t size(job_class kind) const { return queues_.at(static_cast<std::size_t>(kind)).size(); }
  [[nodiscard]] bool empty() const;

 private:
  std::array<std::deque<entry>, 4> queues_;
};

}  // namespace bv::runtime
