#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <unordered_map>

#include "protocols/edge/rights/caller.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::runtime {
class shard_calls;
}

namespace bv::access {

/// How what was looked up once can be believed until it changes: whoever looks at a person, a grant, a key or a client
/// first takes a flag, which is set by the next event that takes something from it. At the node that is asked that is
/// before the command is answered; at the others when the event reaches their log. While the events of a
/// shard on other nodes do not arrive, the flags of all its entities are set. Threads: any.
class revocations {
 public:
  /// Both must outlive it. `replicas` is null if the node is alone.
  explicit revocations(runtime::event_log& log, const runtime::shard_calls* replicas = nullptr);

  /// Adds events that revoke. Only before the node serves.
  void add_interests(const std::vector<runtime::event_interest>& events);

  /// Before the look.
  edge::revocation watch(const entity_key& entity);

  [[nodiscard]] const std::vector<runtime::event_interest>& interests() const { return interests_; }
  /// Reads a part of what is new in the log; true if there is more. One thread at a time.
  bool read_on(std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now());
  /// `behind`, and what its commands revoke is revoked here before their answers leave. Both must outlive its answers.
  std::shared_ptr<runtime::gateway> in_front_of(runtime::gateway& behind);

 private:
  class watched_gateway;
  void revoke(const entity_key& entity);

  std::set<storage::shard_id> stalled_shards(const std::vector<storage::shard_id>& deferred,
                                             std::chrono::steady_clock::time_point now);

  runtime::event_log& log_;
  const runtime::shard_calls* const replicas_;
  std::map<storage::shard_id, std::chrono::steady_clock::time_point> silent_since_;  ///< of read_on()'s thread
  std::vector<runtime::event_interest> interests_;
  std::mutex guard_;
  std::unordered_map<entity_key, std::weak_ptr<std::atomic<bool>>> flags_;
  std::size_t sweep_at_ = 0;
  std::optional<runtime::log_cursor> read_until_;  ///< from the first watch() on
};

}  // namespace bv::access
