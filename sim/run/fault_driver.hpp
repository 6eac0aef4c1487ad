#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/observe/observation.hpp"
#include "sim/plan/plan.hpp"
#include "sim/plan/probes.hpp"
#include "sim/world/world.hpp"

namespace bv::sim {

/// Lets the plan's faults strike, and mends what they did. Nothing strikes from inside a node's turn. One thread.
class fault_driver {
 public:
  struct environment {
    const plan& what;
    world& in;
    trace& log;
    const std::vector<const schema::aggregate_contract*>& contracts;
    std::function<void(const ask_step&)> send;  ///< an operator's command
    std::function<void(const std::string& node, const error&)> start_failed;
    std::function<void(const std::string& node, const std::string& request)> unanswered;  ///< by a node that stops
    /// A system was reset to a backup that was begun at that time. Its nodes are still down.
    std::function<void(std::uint16_t system, const backup_image&, timestamp begun)> restored = {};
    std::function<void(std::string why)> restore_failed = {};
    std::function<void(const fault_action&, sim_node&)> make_mistake = {};
  };
  explicit fault_driver(environment around) : around_(std::move(around)), matched_(around_.what.faults.size(), 0) {}

  /// From now on: what is timed counts from here.
  void arm();
  /// Chaos is over: nothing strikes any more, links, disks, clocks and
  /// the processor are as they should be, and whoever is down comes back.
  void heal();

  /// When the last outage that has begun is over.
  [[nodiscard]] timestamp outages_end() const { return outages_end_; }
  /// Whether a backup or a restore has begun and is not complete. Healing cancels neither.
  [[nodiscard]] bool busy() const;

  void on_record(const observed_record& record);
  void on_write(std::uint16_t node, std::uint64_t number);
  void on_probe(const probe_hit& hit);
  /// Schedules a fault as if it were the plan's last. Its trigger is a future time, or the hit just given to on_probe().
  /// At most fault_policy::faults_max times.
  void add(const fault& chosen, const probe_hit& hit);

  /// Now. A role refers to `shard`, or to the node with the number `reporter`.
  void strike(const fault& one, storage::shard_id shard = {}, std::uint16_t reporter = 0);
  /// Starts a node that is down, unless an outage keeps it down.
  void start(sim_node& one);

 private:
  /// Null: nobody takes itself for it.
  [[nodiscard]] sim_node* leader_of(storage::shard_id shard);
  /// The node with that number or role; null if no node has the role.
  [[nodiscard]] sim_node* node_of(std::uint16_t target, storage::shard_id shard, std::uint16_t reporter);
  /// What an end of a link stands for now; empty: nothing.
  [[nodiscard]] std::vector<std::string> ends_of(const std::string& end, const std::string& other,
                                                 storage::shard_id shard, std::uint16_t reporter);
  /// Empty unless `name` is that of a region.
  [[nodiscard]] std::vector<sim_node*> nodes_of_region(std::string_view name) const;
  void strike_links(const link_fault& how, storage::shard_id shard, std::uint16_t reporter);
  void strike_after(const probe_hit& hit, const fault& triggered);
  void begin(const crash_fault& how, sim_node& at);
  void begin(const stop_fault& how, sim_node& at);
  void begin(const pause_fault& how, sim_node& at);
  void begin(const disk_full_fault& how, sim_node& at);
  void begin(const disk_error_fault& how, sim_node& at);
  void begin(const slow_disk_fault& how, sim_node& at);
  void begin(const bit_rot_fault& how, sim_node& at);
  void begin(const clock_fault& how, sim_node& at);
  void begin(const link_fault& how, sim_node& at);
  void begin(const processor_fault& how, sim_node& at);
  void begin(const command_fault& how, sim_node& at);
  void begin(const backup_fault& backup, sim_node& node);
  void begin(const restore_fault& restore, sim_node& node);
  void begin(const outage_fault& outage, sim_node& node);
  void begin(const region_fault& command, sim_node& node);
  void begin(const operator_mistake auto& mistake, sim_node& node) { around_.make_mistake(mistake, node); }
  void attempt_backup(sim_node& node);
  /// Crashes the node. No other fault restarts it during `down`.
  void keep_down(sim_node& node, duration down);
  void restart(sim_node& one);
  void restart_after(duration down, sim_node& one);
  void later(duration after, std::function<void()> action);
  void tell(std::string where, std::string what);
  /// Tells that it begins, and that it is over once it is mended: after this time, or when all is healed.
  void begin_lasting(std::string where, std::string what, duration lasts, std::function<void()> mend);
  void tell_over(const std::pair<std::string, std::string>& place_and_what);
  [[nodiscard]] bool matches(const trigger::event_match& wanted, const observed_record& record) const;

  const environment around_;
  std::vector<std::pair<std::string, std::string>> lasting_;  ///< where, and what
  std::vector<std::uint32_t> matched_;                        ///< by fault: events that its trigger has matched so far
  std::vector<std::uint64_t> writes_before_;                  ///< by node: journal writes before the beginning
  bool armed_ = false;
  timestamp armed_at_;
  std::uint64_t next_reserved_ = 0;  ///< the place in the event heap's order for the next fault of add()

  struct backup_state {
    std::optional<backup_image> latest;
    timestamp begun;  ///< of the attempt that produced `latest`
    bool running = false;
    std::uint64_t attempt = 0;
    std::function<void()> waiting_restore;
  };
  std::map<std::uint16_t, backup_state> backups_;  ///< by system
  std::map<std::uint16_t, timestamp> down_until_;  ///< by node
  timestamp outages_end_;
};

}  // namespace bv::sim
