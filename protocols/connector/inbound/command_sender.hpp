// Sends the commands of records: in order for each entity, and concurrently for different entities.
//
// An entity's commands are sent as a chain (runtime::command_link), without waiting for responses. Responses are
// processed in the order of sending. At the first one that is not final, the rest of the chain is awaited, and all of
// it is queued again. The next chain has one command, and its length doubles with every round trip that succeeds.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/inbound/record_command.hpp"
#include "protocols/edge/door/guard.hpp"

namespace bv::connector::inbound {

/// A record with its final outcome.
struct settled_record {
  record original;
  std::optional<error> rejection;
  bool is_duplicate = false;
};

/// Threads: one at a time.
class command_sender {
 public:
  /// All references must outlive it.
  command_sender(const edge::guard& entities, edge::caller principal, const consumer_options& options,
                 runtime::random_source& random);
  command_sender(const command_sender&) = delete;
  command_sender& operator=(const command_sender&) = delete;
  ~command_sender();

  void add(record original, record_command command);
  /// Drops the partition's records. Returns those that it held.
  std::vector<record> revoke(partition_id partition);
  /// Processes responses, and sends what may be sent.
  std::vector<settled_record> turn(timestamp now);

  /// The time of the next retry.
  [[nodiscard]] std::optional<timestamp> due() const;
  [[nodiscard]] std::uint64_t retries() const { return retries_; }
  /// See consumer::problem().
  [[nodiscard]] std::optional<error> problem() const;

 private:
  struct queued_command {
    record original;
    record_command command;
    std::optional<result<runtime::receipt>> response = {};
    std::uint32_t handler_faults = 0;
    bool revoked = false;
  };

  struct entity_queue {
    entity_key entity;
    std::deque<queued_command> waiting, sent;
    std::uint32_t unanswered = 0;
    std::uint32_t chain_length_max = 0;
    std::uint32_t failed_attempts = 0;  ///< since a record was last settled
    bool scheduled = false;             ///< it is in `ready_` or `retry_timers_`
  };

  /// An entity's queue and its `sent` commands stay in place until all of them have been answered.
  struct arrived_response {
    entity_queue* queue;
    queued_command* command;
    result<runtime::receipt> outcome;
  };

  /// Shared with the response handlers, which can outlive the sender.
  struct response_buffer {
    std::mutex mutex;
    std::vector<arrived_response> responses;
    std::function<void()> wake;
  };

  void settle(entity_queue& queue, timestamp now, std::vector<settled_record>& settled);
  void requeue(entity_queue& queue, timestamp now);
  void schedule(entity_queue& queue);
  [[nodiscard]] static bool is_final(const queued_command& answered);
  [[nodiscard]] static bool can_send(const entity_queue& queue);
  void send_next(entity_queue& queue);

  const edge::guard& entities_;
  const edge::caller principal_;
  const consumer_options& options_;
  runtime::random_source& random_;
  const std::shared_ptr<response_buffer> buffer_ = std::make_shared<response_buffer>();
  std::map<entity_key, entity_queue> queues_;
  std::deque<entity_queue*> ready_;
  std::multimap<timestamp, entity_queue*> retry_timers_;
  std::map<entity_key, error> blocked_;  ///< the latest error of each entity that has failed repeatedly
  std::uint32_t in_flight_ = 0;
  std::uint64_t retries_ = 0;
};

}  // namespace bv::connector::inbound
