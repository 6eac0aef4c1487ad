#pragma once

#include <atomic>

#include "runtime/mailed_actor.hpp"

namespace bv::runtime {

/// An actor some of whose messages are long work. CAF lets an actor keep its thread for hundreds of messages, those that
/// it sends itself too: a few who read a long log page by page would hold all threads, and the shards would stand still.
class yielding_actor : public mailed_actor {
 public:
  using mailed_actor::mailed_actor;

  resume_result resume(caf::execution_unit* on, std::size_t messages_max) override {
    for (;;) {
      // After any other outcome the actor may be another thread's, or gone.
      if (const auto outcome = mailed_actor::resume(on, 1); outcome != resume_later) return outcome;
      if (gives_way_.exchange(false, std::memory_order_relaxed) || --messages_max == 0) return resume_later;
    }
  }

 protected:
  /// After this message all actors that wait have their turn first.
  void give_way() { gives_way_.store(true, std::memory_order_relaxed); }

 private:
  std::atomic<bool> gives_way_{false};
};

}  // namespace bv::runtime
