#pragma once

#include <map>
#include <optional>
#include <set>

#include "protocols/mqtt/domain/server/batch_writer.hpp"
#include "protocols/mqtt/domain/server/log_follower.hpp"
#include "protocols/mqtt/domain/server/queue_policy.hpp"

namespace bv::mqtt {

/// A connection, as its tenant's broker sees it.
class broker_client : public receiver {
 public:
  /// The store can be read from now on.
  virtual void on_broker_loaded() = 0;
  virtual void on_result(const ticket& waiter, const operation_result& result) = 0;
  /// Submits assignments for a persistent session, in about `size_bytes_max` at most.
  virtual void propose_deliveries(std::size_t size_bytes_max) = 0;
  /// After congested() was true.
  virtual void on_broker_room() = 0;
  /// It must leave().
  virtual void on_broker_failed(std::string_view why) = 0;
};

/// One node's part of a tenant's broker: a copy of the store, the queues, and the operations of its clients. After a
/// failure it has no clients, and is replaced. Server's thread only.
class tenant_broker final : private log_follower::listener {
 public:
  /// `env` and `counts` must outlive it. `wake` asks for a call of flush().
  tenant_broker(const server_environment& env, server_counters& counts, std::string_view tenant, std::uint64_t seed,
                std::function<void()> wake);

  void join(std::uint64_t connection, broker_client& client);
  void leave(std::uint64_t connection) { clients_.erase(connection); }

  [[nodiscard]] bool loaded() const { return loaded_; }
  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] bool idle() const { return failed_ || writer_.idle(); }
  /// These two need loaded().
  [[nodiscard]] const session_store& store() const { return *store_; }
  [[nodiscard]] router& queues() { return *queues_; }
  [[nodiscard]] std::size_t queue_bytes() const { return queue_bytes_; }

  void submit(broker::operation operation, ticket waiter = {});
  /// Whether the client should stop submitting until on_broker_room().
  bool congested(std::uint64_t connection);
  /// Asks for a call of propose_deliveries() before the next batch.
  void request_proposal(std::uint64_t connection);

  /// Larger messages go through the journal.
  static constexpr std::size_t unstored_bytes_max = std::size_t{48} << 10U;
  /// Delivers a QoS 0 message on all nodes without storing it.
  void route_now(const message_view& message, std::uint64_t sender);
  void on_forwarded(const broker::forwarded_batch& batch);

  void flush();
  void tick();

 private:
  class result_router;

  void on_state(broker::state state) override;
  void on_earlier_event(const broker::applied& event, std::uint64_t offset, std::size_t size_bytes) override;
  void on_loaded(std::uint64_t offset) override;
  void on_event(broker::applied& event, std::uint64_t offset, std::size_t size_bytes) override;
  void on_failure(const error& why) override;

  void on_result(std::size_t operation, const operation_result& result);
  void propose();
  void maintain(duration now);
  void enforce(std::vector<limit_breach> breaches);
  void serve_wills(std::uint64_t after_sequence, bool in_order);
  void send_forwarded(const std::string& node);
  [[nodiscard]] broker_client* find_client(std::uint64_t connection) const;

  struct outgoing {
    broker::forwarded_batch batch;
    std::size_t size_bytes = 0;
    std::uint64_t last_message = 0;
  };

  const server_environment& env_;
  server_counters& counts_;
  const entity_key entity_;
  const std::function<void()> wake_;
  std::optional<session_store> store_;
  std::unique_ptr<router> queues_;
  const callback_guard callbacks_;
  batch_writer writer_;
  log_follower follower_;
  std::map<std::uint64_t, broker_client*> clients_;
  std::set<std::uint64_t> proposers_, waiting_for_room_, wills_in_service_;
  std::map<std::string, outgoing> outgoing_;  ///< by node
  std::uint64_t routed_ = 0, log_bytes_ = 0, replayed_through_ = 0, lost_through_ = 0, last_proposer_ = 0;
  std::uint64_t sequence_before_operation_ = 0;
  std::size_t queue_bytes_ = 0;
  duration maintained_at_{}, renewed_at_{}, progress_at_;
  bool loaded_ = false, failed_ = false, own_event_ = false;
};

}  // namespace bv::mqtt
