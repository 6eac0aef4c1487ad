#pragma once

#include <map>
#include <set>

#include "protocols/mqtt/domain/broker/retained_reader.hpp"

namespace bv::mqtt {

/// A connection, as its tenant's broker sees it.
class broker_client : public receiver {
 public:
  /// The stores can be read from now on.
  virtual void on_broker_loaded() = 0;
  virtual void on_result(const ticket& waiter, const operation_result& result) = 0;
  /// After congested() was true.
  virtual void on_broker_room() = 0;
  /// Whether it has a session in the partition, or is opening one.
  [[nodiscard]] virtual bool uses(std::uint16_t partition) const = 0;
  /// It must leave().
  virtual void on_broker_failed(std::string_view why) = 0;
};

/// One node's part of a tenant's broker: a link to each partition, and the queues of all. After a failure it has no
/// clients, and is replaced. Server's thread only.
class tenant_broker final : private partition_link::owner {
 public:
  struct hooks {
    std::function<void()> wake;                    ///< asks for a call of flush()
    std::function<void(std::string_view)> follow;  ///< asks for a broker of another tenant
  };

  /// `env` and `counts` must outlive it.
  tenant_broker(const server_environment& env, server_counters& counts, std::string_view tenant, std::uint64_t seed,
                hooks host);

  /// Calls on_broker_loaded() when it has all partitions. A client may call it again.
  void join(std::uint64_t connection, broker_client& client);
  void leave(std::uint64_t connection) { clients_.erase(connection); }

  [[nodiscard]] bool loaded() const;
  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] bool idle() const;
  /// The rest needs loaded() to have been true.
  [[nodiscard]] const partition_links& links() const { return links_; }
  [[nodiscard]] const session_store& store(std::uint16_t partition) const { return links_[partition]->store(); }
  [[nodiscard]] router& queues() { return queues_; }
  [[nodiscard]] retained_reader& retained() { return retained_; }
  [[nodiscard]] std::size_t queue_bytes() const { return queue_bytes_; }

  void submit(std::uint16_t partition, broker::operation operation, ticket waiter = {});
  /// Whether the client should stop submitting until on_broker_room().
  bool congested(std::uint16_t partition, std::uint64_t connection);

  /// Larger messages go through the journal.
  static constexpr std::size_t unstored_bytes_max = std::size_t{48} << 10U;
  /// As forwarder::route().
  void route_now(const message_view& message, std::uint64_t sender, std::uint64_t after);
  [[nodiscard]] bool has_peers() const { return peers_.has_peers(); }
  /// As forwarder::confirm().
  void confirm(completion done);
  void on_forwarded(broker::forwarded_batch batch);

  void flush();
  void tick();

 private:
  void on_progress(partition_link& link) override;
  void on_result(const ticket& waiter, const operation_result& result) override;
  void on_failure(const error& why) override;
  void on_stall(std::uint16_t partition, const error& why) override;
  void on_other_tenant(std::string_view tenant) override { host_.follow(tenant); }

  void add_link();
  void on_first_load();
  void maintain();
  [[nodiscard]] broker_client* find_client(std::uint64_t connection) const;

  const server_environment& env_;
  server_counters& counts_;
  const std::string tenant_;
  const hooks host_;
  runtime::random_source random_;
  router queues_;
  partition_links links_;
  forwarder peers_;
  retained_reader retained_;
  std::unordered_map<std::uint64_t, broker_client*> clients_;
  std::set<std::uint64_t> waiting_for_load_;
  std::map<const partition_link*, std::set<std::uint64_t>> waiting_for_room_;
  std::size_t queue_bytes_ = 0;
  duration maintained_at_{};
  bool was_loaded_ = false, failed_ = false;
};

}  // namespace bv::mqtt
