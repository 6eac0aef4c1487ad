#pragma once

#include <optional>
#include <set>

#include "protocols/mqtt/domain/broker/batch_writer.hpp"
#include "protocols/mqtt/domain/broker/log_follower.hpp"
#include "protocols/mqtt/domain/broker/queue_policy.hpp"

namespace bv::mqtt {

/// One node's part of a partition: a copy of its store, and the operations of its clients. Server's thread only.
class partition_link final : private log_follower::listener, private store_observer {
 public:
  /// The tenant's broker.
  class owner {
   public:
    virtual ~owner() = default;
    /// The link has been loaded, or has applied an event.
    virtual void on_progress(partition_link& link) = 0;
    virtual void on_result(const ticket& waiter, const operation_result& result) = 0;
    /// The link does nothing more.
    virtual void on_failure(const error& why) = 0;
    /// The link cannot write now, and keeps trying.
    virtual void on_stall(std::uint16_t partition, const error& why) = 0;
    virtual void on_other_tenant(std::string_view tenant) = 0;
  };
  /// All must outlive the link.
  struct surroundings {
    const server_environment& env;
    server_counters& counts;
    router& queues;
    owner& broker;
  };

  /// `is_added`: the tenant has got this partition while the node had clients.
  partition_link(surroundings around, std::string_view tenant, std::uint16_t partition, std::uint64_t seed,
                 bool is_added);

  [[nodiscard]] bool loaded() const { return loaded_; }
  [[nodiscard]] bool stalled() const { return stalled_; }
  [[nodiscard]] bool idle() const { return stalled_ || writer_.idle(); }
  [[nodiscard]] bool in_flight() const { return writer_.in_flight(); }
  /// Whether clients should stop submitting.
  [[nodiscard]] bool congested() const;
  /// Needs loaded().
  [[nodiscard]] const session_store& store() const { return *store_; }
  [[nodiscard]] log_follower& follower() { return follower_; }

  void submit(broker::operation operation, ticket waiter = {});
  /// Submits the remedies, unless earlier ones are pending.
  void enforce(std::vector<limit_breach> breaches);
  [[nodiscard]] bool has_pending_remedies() const { return writer_.has_pending_remedies(); }

  void flush();
  void tick();
  /// Renews the lease with the oldest message that this node needs, and passes wills to their services.
  void maintain(const broker::checkpoint& checkpoint);

 private:
  void on_state(broker::state state) override;
  void on_earlier_event(const broker::applied& event, std::uint64_t offset, std::size_t size_bytes) override;
  void on_loaded(std::uint64_t offset) override;
  void on_event(broker::applied& event, std::uint64_t offset, std::size_t size_bytes) override;
  void on_other_tenant(std::string_view tenant) override { around_.broker.on_other_tenant(tenant); }
  void on_failure(const error& why) override { around_.broker.on_failure(why); }
  void on_result(std::size_t operation, const operation_result& result) override;

  [[nodiscard]] partition_queues& queues() { return around_.queues.partition(partition_); }
  void move_to(std::uint64_t offset, std::size_t size_bytes, timestamp at);
  void report(const broker::notice& notice);
  void serve_wills(std::uint64_t after_sequence, bool in_order);

  const surroundings around_;
  const std::uint16_t partition_;
  const entity_key entity_;
  const bool is_added_;
  std::optional<session_store> store_;
  const callback_guard callbacks_;
  batch_writer writer_;
  log_follower follower_;
  std::set<std::uint64_t> wills_in_service_;
  std::uint64_t log_bytes_ = 0, replayed_through_ = 0, lost_through_ = 0, sequence_before_operation_ = 0;
  std::size_t results_ = 0;  ///< of the event that is being applied
  duration renewed_at_, progress_at_;
  bool loaded_ = false, stalled_ = false, has_submitted_ = false;
};

}  // namespace bv::mqtt
