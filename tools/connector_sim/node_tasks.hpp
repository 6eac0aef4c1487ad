#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "protocols/connector/entity/connector_task.hpp"
#include "protocols/edge/door/guard.hpp"
#include "sim/run/workload.hpp"

namespace bv::connector_sim {

/// Runs the connector tasks of one process of a simulated node on virtual time, in the place of their threads. They get
/// no more turns once that process has crashed or begun to stop.
class node_tasks {
 public:
  using task_maker =
      std::function<std::unique_ptr<connector::connector_task>(std::uint64_t seed, std::function<void()> wake)>;

  /// The node must be up.
  node_tasks(const sim::workload_environment& env, sim::sim_node& node);
  node_tasks(const node_tasks&) = delete;
  node_tasks& operator=(const node_tasks&) = delete;

  [[nodiscard]] bool running() const { return node_.up() && node_.life() == life_ && !node_.stopping(); }
  [[nodiscard]] const connector::connector_host& host() const { return host_; }
  [[nodiscard]] const edge::guard& entities() const { return guard_; }

  void add(const task_maker& make);

 private:
  struct slot {
    std::unique_ptr<connector::connector_task> task;
    std::optional<runtime::event_kinds> sent_kinds;
    std::optional<timestamp> next_turn;  ///< by the world's clock
  };

  void schedule(slot& entry, duration delay);
  void take_turn(slot& entry);
  void on_growth(const runtime::event_kinds& grown);

  sim::event_heap& time_;
  sim::sim_node& node_;
  const std::uint64_t life_;
  runtime::random_source random_;
  const edge::contract_book contracts_;
  /// Shared, because the tasks are destroyed after their process and end their spans then. May be null.
  const std::shared_ptr<runtime::tracer> tracer_;
  const connector::connector_host host_;
  const edge::guard guard_;
  std::deque<slot> slots_;
  const std::shared_ptr<void> following_;
  /// Last, so that it expires before the tasks are destroyed.
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::connector_sim
