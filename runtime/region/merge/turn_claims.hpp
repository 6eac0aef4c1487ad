#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string_view>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "runtime/clock.hpp"
#include "runtime/region/merge/executor.hpp"

namespace bv::runtime {
class ephemeral_channel;
}

namespace bv::runtime::region {

/// The local cluster's leader would win every race for a busy entity. A command that has lost one therefore claims the
/// next turn, and other nodes hold back their commands with later deadlines. A lost message affects only fairness.
/// Threads: the executor's.
class turn_claims {
 public:
  static constexpr duration claim_lifetime = std::chrono::milliseconds{200};

  turn_claims(ephemeral_channel& channel, const clock& time, const merge_executor& executor);

  /// A command is identified by its entity and its deadline.
  void claim(const entity_key& entity, timestamp deadline) { publish('+', entity, deadline); }
  void release(const entity_key& entity, timestamp deadline) { publish('-', entity, deadline); }
  [[nodiscard]] bool must_wait(const entity_key& entity, timestamp deadline) const;

 private:
  void publish(char change, const entity_key& entity, timestamp deadline);
  void receive(std::string_view message);

  ephemeral_channel& channel_;
  const clock& time_;
  std::map<std::pair<std::string, timestamp>, timestamp> expiries_;  ///< by entity and deadline
  std::shared_ptr<const void> subscription_;
};

}  // namespace bv::runtime::region
