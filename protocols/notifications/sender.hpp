#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/worker_pool.hpp"
#include "protocols/notifications/courier.hpp"
#include "runtime/log/log_thread.hpp"

namespace bv::notifications {

/// Sends the letters that are due in the shards which this node leads. All that it knows is in the log: it looks into the
/// outbox when a letter has come due or it has begun to lead a shard, and sleeps otherwise.
class sender {
 public:
  /// All must outlive it.
  sender(runtime::gateway& entities, runtime::event_log& log, const courier& by, const edge::environment& around);
  ~sender() { stop(); }

  void measure(edge::metrics& page) const;
  /// Waits for the attempts that have begun, while the node still answers. Idempotent.
  void stop();

 private:
  std::optional<duration> turn();
  bool has_news();
  result<void> look_into_outbox();
  bool take(const entity_key& which);
  void send(const entity_key& which);
  void record(const entity_key& which, const letter::record_attempt& made);
  void record_the_rest();
  void release(const entity_key& which);
  void rest();

  runtime::gateway& entities_;
  runtime::event_log& log_;
  const courier& courier_;
  const edge::environment& around_;
  const std::vector<runtime::event_interest> wanted_;
  std::vector<std::optional<storage::event_offset>> read_until_;  ///< of the shards led here; the turns' own
  std::atomic<bool> must_look_{false}, stopping_{false};

  mutable std::mutex guard_;
  std::set<entity_key> taken_;  ///< from the look into the outbox until the attempt is recorded
  std::map<entity_key, letter::record_attempt> unrecorded_;
  std::chrono::steady_clock::time_point resting_until_;  ///< after the node has not answered
  std::uint64_t attempts_ = 0, setbacks_ = 0;

  edge::worker_pool couriers_;
  runtime::log_thread turns_;
};

}  // namespace bv::notifications
