#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/world/network.hpp"
#include "sim/world/outage/idle_skipper.hpp"
#include "sim/world/processor_endpoint.hpp"
#include "sim/world/replica_book.hpp"
#include "sim/world/sim_links.hpp"
#include "sim/world/sim_node.hpp"

namespace bv::sim {

/// Delivers callbacks as a webhook sender does: it retries until a node accepts or rejects one. One thread.
class callback_sender {
 public:
  /// All arguments must outlive it.
  callback_sender(const plan& what, event_heap& time, trace& log, network& net,
                  const std::vector<std::unique_ptr<sim_node>>& nodes)
      : what_(what), time_(time), log_(log), net_(net), nodes_(nodes) {}

  /// Starts at the node with that name. In a cluster, each retry goes to the next node.
  void send(const std::string& service, const std::string& node, const sagas::callback_target& target,
            std::string payload);

 private:
  struct delivery;
  void attempt(const std::shared_ptr<delivery>& callback);

  const plan& what_;
  event_heap& time_;
  trace& log_;
  network& net_;
  const std::vector<std::unique_ptr<sim_node>>& nodes_;
};

/// Nodes, network, processor and time, and who comes next. Everything that happens goes through step(). One thread.
class world {
 public:
  struct hooks {
    std::function<void(observed_record)> committed;
    std::function<void(std::uint16_t node, std::uint64_t number)> write_begun;
    replica_book::complaint disagreed;  ///< a node violates an invariant (sim/observe/breach.hpp)
  };
  /// `what` and `log` must outlive it.
  world(const plan& what, trace& log, const std::string& folder, hooks with);
  ~world();

  [[nodiscard]] event_heap& time() { return time_; }
  [[nodiscard]] network& net() { return net_; }
  [[nodiscard]] processor_endpoint& processor() { return processor_; }
  [[nodiscard]] std::vector<std::unique_ptr<sim_node>>& nodes() { return nodes_; }
  /// Starts sim_node::duplicate(). It takes turns and lives as long as the world, but is not one of nodes().
  result<sim_node*> start_duplicate(const sim_node& original);
  /// "processor", an HTTP service of the plan, or a service of a hosted domain.
  [[nodiscard]] service_endpoint& service(const std::string& name);
  [[nodiscard]] replica_book& replicas() { return replicas_; }
  /// Suspends the nodes whenever they are idle in that period (idle_skipper.hpp).
  void skip_idle_time(timestamp from, timestamp until) { skipper_.allow(from, until); }
  /// The same from now on, until the next call.
  void skip_idle_phase(timestamp until) { skipper_.begin_phase(time_.now(), until); }
  [[nodiscard]] bool has_skipped() const { return has_skipped_; }
  [[nodiscard]] const scripted_services& scripted() const { return services_; }

  /// `hook` is called in step() when nothing is left to happen before `until`. It may schedule earlier events.
  void before_time_passes(std::function<void(timestamp until)> hook) { before_time_passes_ = std::move(hook); }
  /// The number of the node whose actor is taking its turn.
  [[nodiscard]] std::optional<std::uint16_t> running_node() const { return running_node_; }

  /// One turn of an actor, or one event, or time passes to the next: but not beyond
  /// `limit`. False if nothing is left to happen until then; it is then `limit`.
  bool step(timestamp limit);
  /// Until `limit`.
  void run_until(timestamp limit);
  /// Until `done` or `limit`; asks after each step. Whether it is done.
  bool run_until(timestamp limit, const std::function<bool()>& done);

  /// Who belongs to the cluster, as the node knows that knows most; null if none runs, or there is no cluster.
  [[nodiscard]] runtime::membership::view_ptr newest_members() const;
  /// Whether the node is part of what the world is about: of a
  /// cluster, whether it is a member, as far as any node knows.
  [[nodiscard]] bool belongs(const sim_node& one) const;
  /// The first node that belongs; there is one.
  [[nodiscard]] sim_node& first_that_belongs() const;
  /// All nodes that belong have come to rest; those of a cluster have committed, and know to be committed, the same.
  [[nodiscard]] bool at_rest() const;

  [[nodiscard]] std::uint64_t turns() const { return turns_; }
  [[nodiscard]] std::uint64_t steps() const { return turns_ + time_.done(); }

 private:
  sim_node* next_to_move();
  /// Calls the hook. Returns whether that has scheduled an event before `until`.
  bool is_interrupted_before(timestamp until);
  /// Suspends or resumes the nodes. Returns when the suspension ends, if there is one.
  std::optional<timestamp> update_suspension();

  trace& log_;
  runtime::random_source lots_;
  event_heap time_;
  network net_;
  processor_endpoint processor_;
  scripted_services services_;
  idle_skipper skipper_;
  bool suspended_ = false, has_skipped_ = false;
  std::uint64_t records_ = 0;
  switchboard board_;
  replica_book replicas_;
  std::vector<std::unique_ptr<sim_node>> nodes_;
  std::vector<std::unique_ptr<sim_node>> duplicates_;
  std::vector<sim_node*> scheduled_;  ///< the nodes, then the duplicates
  callback_sender callbacks_;
  std::uint64_t turns_ = 0;
  std::function<void(timestamp)> before_time_passes_;
  std::optional<std::uint16_t> running_node_;
};

}  // namespace bv::sim
