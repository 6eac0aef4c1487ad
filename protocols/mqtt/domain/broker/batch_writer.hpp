#pragma once

#include <deque>
#include <vector>

#include "protocols/mqtt/domain/broker/callback_guard.hpp"
#include "protocols/mqtt/domain/broker/environment.hpp"
#include "runtime/random.hpp"

namespace bv::mqtt {

/// Who waits for the result of an operation.
struct ticket {
  std::uint64_t connection = 0;  ///< 0: nobody
  std::uint64_t response = 0;
  std::uint32_t slot = 0;
};

std::size_t size_bytes(const broker::operation& operation);

/// Writes a node's operations for one partition in order, exactly once. One batch is in flight, and is repeated until it
/// appears in the log; meanwhile the next one collects. Server's thread only.
class batch_writer {
 public:
  /// Only a single operation can make a batch larger.
  static constexpr std::size_t batch_bytes_max = (std::size_t{1} << 20U) - 1024;

  /// `env` must outlive it.
  batch_writer(const server_environment& env, entity_key entity, std::uint64_t seed);

  void submit(broker::operation operation, ticket waiter = {});
  /// Sends the next batch, if none is in flight and operations are waiting.
  void flush();
  /// Repeats a batch that has failed.
  void tick();

  [[nodiscard]] bool is_in_flight(const broker::batch& batch) const {
    return batch.lease == lease_ && batch.number == committed_ + 1;
  }
  [[nodiscard]] ticket ticket_of(std::size_t operation) const { return pending_[operation].waiter; }
  /// The batch in flight is in the log, with so many of its first operations. The others are sent again.
  void on_committed(std::size_t applied);
  /// The log says that the lease has ended. The batch in flight was not applied, and is sent under a new lease.
  void on_lease_ended();

  [[nodiscard]] std::uint64_t lease() const { return lease_; }
  [[nodiscard]] bool has_lease() const { return committed_ > 0; }
  [[nodiscard]] bool in_flight() const { return !command_.empty(); }
  /// Since the batch in flight was first sent.
  [[nodiscard]] duration waited() const { return in_flight() ? env_.uptime() - sent_at_ : duration{}; }
  [[nodiscard]] bool idle() const { return pending_.empty() && !in_flight(); }
  [[nodiscard]] std::size_t pending_bytes() const { return pending_bytes_; }
  [[nodiscard]] bool has_pending_group_operations() const { return group_operations_ > 0; }
  /// Operations that end a session or trim a group.
  [[nodiscard]] bool has_pending_remedies() const { return remedies_ > 0; }
  /// Why the last attempt failed; empty if it did not.
  [[nodiscard]] const std::string& last_error() const { return last_error_; }

 private:
  struct entry {
    broker::operation operation;
    ticket waiter;
    std::size_t size_bytes;
  };

  void send();
  void count(const broker::action& action, std::ptrdiff_t change);

  const server_environment& env_;
  const entity_key entity_;
  const callback_guard callbacks_;
  runtime::random_source random_;
  std::uint64_t lease_, committed_ = 0, attempt_ = 0;
  std::deque<entry> pending_;  ///< the first `sealed_` are in flight
  std::size_t sealed_ = 0, pending_bytes_ = 0;
  std::ptrdiff_t group_operations_ = 0, remedies_ = 0;
  bytes command_;
  duration sent_at_{};
  std::string last_error_;
  bool must_repeat_ = false;
};

}  // namespace bv::mqtt
