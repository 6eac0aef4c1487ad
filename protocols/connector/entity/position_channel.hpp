// How a consumer reads and stores the positions of its partitions, which the connector's entity keeps
// (docs/adr/0041-incoming-records.md). The consumer makes requests, and the node's incoming_status carries them out.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "protocols/connector/entity/entity_link.hpp"

namespace bv::connector {

using partition_table = decltype(model::state::partitions);

/// Threads: any.
class position_channel {
 public:
  // For the consumer, which is woken when a request is complete and when the table has changed.

  /// table() is null until the entity has been read again, so that it has what other nodes have stored.
  void request_table();
  /// It follows the operator's commands, but not the positions that are stored later.
  [[nodiscard]] std::shared_ptr<const partition_table> table() const;
  /// False while the cluster has nodes that could not read stored positions. Valid once there has been a table.
  [[nodiscard]] bool can_store() const;
  /// Only if can_store() and not is_storing(). It is retried until it succeeds.
  void store(std::vector<model::partition> partitions);
  [[nodiscard]] bool is_storing() const;
  /// Logs and counts a lost position.
  void report_loss(error loss);
  /// The records that wait in this node's partitions.
  void set_lag(std::uint64_t records);

  // For the incoming_status.

  /// `wake` requests a turn of it. Null: it has ended.
  void set_wake(std::function<void()> wake);
  /// Passes on a state that the link has just read. Returns whether the consumer must be woken.
  bool publish(const model::state& state);
  /// These two start the request if it is due, in a turn of the link. `on_stored` runs in a later turn.
  void start_read(entity_link& link);
  void start_store(entity_link& link, std::function<void()> on_stored);
  void allow_storing();
  std::vector<error> take_losses();
  /// Nothing unless the consumer measures it.
  [[nodiscard]] std::optional<std::uint64_t> lag_records() const;

 private:
  void wake() const;

  mutable std::mutex mutex_;
  std::function<void()> wake_;
  std::shared_ptr<const partition_table> table_;
  std::vector<model::partition> unstored_;
  std::vector<error> losses_;  ///< at most one for each partition between two turns
  std::optional<std::uint64_t> lag_records_;
  bool is_table_used_ = false, is_read_due_ = false, can_store_ = false;
};

}  // namespace bv::connector
