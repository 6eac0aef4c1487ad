// Turns one command into events. It applies the operations to the store one by one, and keeps the rows in step. What an
// operation needs from the rows is put into the event, so that copies of the store never read them.
#pragma once

#include "protocols/mqtt/domain/rules/stored_queues.hpp"
#include "protocols/mqtt/domain/rules/transition.hpp"
#include "runtime/entities/aggregate.hpp"

namespace bv::mqtt {

/// A partition in the memory of its shard.
struct partition_state final : runtime::entity_state {
  explicit partition_state(broker::state stored) : store(std::move(stored)) { forget_rows(); }
  /// The store has changed without a decision.
  void forget_rows();

  session_store store;
  recent_rows recent;
  std::optional<filter_shapes> shapes;  ///< once they were read
};

/// The read model, if a decision can use it now. Null if the partition has written no row yet. Error: `overloaded`.
result<const runtime::projection_view*> rows_for_decision(partition_state& partition, const runtime::context& ctx);

/// When the timer has to continue a sweep or a migration, or to look at a due row; 0 for never.
timestamp next_upkeep(const session_store& store);
/// Whether a sweep is worth its cost now.
bool should_sweep(const broker::row_state& rows, timestamp now);

class decision final : private store_observer {
 public:
  /// `stored` is from rows_for_decision(). `limits` is a batch without operations. The arguments must outlive it.
  decision(partition_state& partition, const runtime::projection_view* stored, broker::batch limits,
           const runtime::context& ctx);

  /// Whether the event is so large that further operations must wait for the next.
  [[nodiscard]] bool is_full() const;
  /// An operation of a node's batch, or a broadcast.
  void perform(broker::operation operation);
  void relay(broker::sequenced message);
  void repartition(std::uint16_t count) { add({.action = broker::repartition{count}}); }
  void remove_session(std::string_view client_id);
  void start_sweep();
  /// Does a part of what next_upkeep() stands for.
  void keep_up();

  /// The first event is Applied or TimerFired, or Published if other partitions may need its messages.
  std::vector<broker::event> finish(bool is_timer) &&;

 private:
  operation_result apply(broker::operation operation);
  operation_result add(broker::operation operation);
  /// Null if the operation is from an earlier connection.
  [[nodiscard]] const broker::session* session_of(const broker::operation& operation) const;
  /// The key of the stored queue that an operation is about; empty unless its owner is diverted.
  [[nodiscard]] bytes queue_of(const broker::operation& operation, std::string_view group) const;
  [[nodiscard]] bool is_indexed(const broker::session& session) const;

  // Each returns why the operation is rejected instead, if it is.
  std::optional<reason> prepare(const broker::operation& operation, const broker::open& action);
  std::optional<reason> prepare(const broker::operation& operation, broker::send& action);
  std::optional<reason> prepare(const broker::operation& operation, const broker::add_subscription& action);
  std::optional<reason> prepare(const broker::operation& operation, const broker::assign& action);
  std::optional<reason> prepare(const broker::operation& operation, const broker::divert& action);
  std::optional<reason> prepare(const broker::operation& operation, broker::spill& action);
  std::optional<reason> prepare(const broker::operation& operation, broker::fetch& action);

  // decision_rows.cpp
  std::optional<broker::session> find_parked(std::string_view client_id);
  void restore(broker::session parked);
  std::optional<broker::sequenced> find_retained(const bytes& key);
  [[nodiscard]] bool fits_quota(const broker::sequenced& message, const std::optional<broker::sequenced>& before);
  void set_retained(const bytes& key, const std::optional<broker::sequenced>& before, const broker::sequenced* message);
  void handle_due_rows();
  void migrate();
  void continue_sweep(std::vector<broker::route>& routes);

  void on_message(const broker::message& message, const message_origin& origin) override;
  void on_route_changed(const broker::session& session, std::string_view filter, bool added) override;
  void on_session_ending(const broker::session& session) override;
  void on_parked(const broker::session& session) override;

  const session_store& store_;
  const runtime::context& ctx_;
  broker::applied event_;
  broker::row_state totals_;
  row_map rows_;
  row_cache<usage_row> usage_;
  filter_shapes& shapes_;
  stored_queues queues_;
  session_store::transition change_;
  bool has_originals_ = false, sweeps_ = false;
};

}  // namespace bv::mqtt
