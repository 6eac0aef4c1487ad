// What the nodes of a tenant's broker tell each other without the log: QoS 0 messages, and whether they know of a
// subscription yet. Any of it may be lost, so each wait has a limit.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "protocols/mqtt/domain/broker/partition_link.hpp"

namespace bv::mqtt {

using partition_links = std::vector<std::unique_ptr<partition_link>>;

/// Server's thread only.
class forwarder {
 public:
  /// All must outlive it.
  forwarder(const server_environment& env, std::string tenant, router& queues, const partition_links& links)
      : env_(env), tenant_(std::move(tenant)), queues_(queues), links_(links) {}

  /// Delivers a QoS 0 message on all nodes, after the stored message `after` of its sender's partition. Returns whether
  /// flush() has work.
  bool route(const message_view& message, std::uint64_t sender, std::uint64_t after);
  /// Whether another node may have clients.
  [[nodiscard]] bool has_peers() const { return !peers().empty(); }
  /// Calls `done` once the other nodes have applied the events that this one has.
  void confirm(completion done) { unasked_.push_back(std::move(done)); }

  void receive(broker::forwarded_batch batch);
  /// Continues what waited for an event or has waited too long.
  void advance();
  void flush();

 private:
  struct outgoing {
    broker::forwarded_batch batch;
    std::size_t size_bytes = 0;
    std::uint64_t last_message = 0;
  };
  struct question {
    std::set<std::string> awaited;
    std::vector<completion> waiters;
    duration until;
  };
  template <class Value>
  using waiting = std::deque<std::pair<duration, Value>>;

  [[nodiscard]] std::set<std::string> peers() const;
  [[nodiscard]] bool has_applied(std::uint64_t sequence) const;
  [[nodiscard]] bool has_versions(const std::vector<std::uint64_t>& versions) const;
  void deliver(const broker::forwarded& message);
  void send(const std::string& node, broker::forwarded_batch& batch) const;

  const server_environment& env_;
  const std::string tenant_;
  router& queues_;
  const partition_links& links_;
  std::map<std::string, outgoing> outgoing_;  ///< by node
  std::uint64_t routed_ = 0, last_question_ = 0;
  std::map<std::uint16_t, waiting<broker::forwarded>> early_;  ///< by their publishers' partition
  std::size_t early_bytes_ = 0;
  waiting<broker::forwarded_batch> unanswered_;
  std::vector<completion> unasked_;
  std::map<std::uint64_t, question> questions_;
  std::set<std::string> silent_;  ///< nodes that are not waited for until they respond again
};

}  // namespace bv::mqtt
