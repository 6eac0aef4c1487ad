#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/run/client.hpp"
#include "sim/run/fault_driver.hpp"
#include "sim/run/feedback/run_observer.hpp"
#include "sim/run/history_feeder.hpp"
#include "sim/run/mistakes/simulated_operator.hpp"
#include "sim/run/run.hpp"
#include "sim/run/scoreboard.hpp"
#include "sim/run/workload.hpp"
#include "sim/world/world.hpp"

namespace bv::sim {

class region_pair;

/// A run in three steps, for whoever wants to have a hand in it: begin(), as much time as it takes, end(). One thread.
class runner {
 public:
  /// `what` must outlive it.
  runner(const plan& what, const run_options& options);

  /// Nodes start and props are put in place, undisturbed; then clients and faults are let loose.
  /// False if it does not get that far: violations() say why. Error: the plan is wrong.
  result<bool> begin();
  /// The moment at which a plan's chaos is over.
  [[nodiscard]] timestamp chaos_ends() const { return began_ + what_.time.warm_up + what_.time.chaos; }
  /// Lets time pass until something is so, at most until `limit`. Whether it is so.
  bool advance_until(timestamp limit, const std::function<bool()>& done);
  void advance_to(timestamp limit);
  /// Until chaos_ends(), or until the last decision of the options' client source if that is later.
  void run_chaos_phase();
  /// After begin(), runs as run() does, until `pauses` stays true or only the final checks are left.
  void advance_to_pause(std::function<bool()> pauses);
  /// One more fault, now.
  void strike(const fault& one) {
    struck_ = true;
    faults_.strike(one);
  }
  /// What went wrong is mended, all comes to rest, and is judged. Once.
  run_outcome end();
  /// The error in a fault that the policy has chosen, if any.
  [[nodiscard]] result<void> policy_status() const { return observer_ ? observer_->policy_status() : result<void>(); }

  [[nodiscard]] world& where() { return world_; }
  [[nodiscard]] const std::vector<violation>& violations() const { return outcome_.violations; }
  [[nodiscard]] const trace& what_happened() const { return outcome_.what_happened; }
  /// Hears of every committed record.
  std::function<void(const observed_record&)> on_record;

 private:
  void observe(const run_options& options);
  result<void> prepare();
  bool put_props();
  void let_loose();
  void heal();
  /// Whether everything came to rest.
  bool settle();
  void audit_timers(timestamp healthy_since);
  void audit_read_models();
  [[nodiscard]] bool depends_on_arrival(std::string_view read_model) const;
  /// Whether it declares projection::loses_dropped_events(), and the scenario's retention drops events that it follows.
  [[nodiscard]] bool loses_dropped_events(std::string_view read_model) const;
  void roll_back(std::uint16_t system, const backup_image& backup, timestamp begun);
  /// Fresh checkers see the remaining records as if nothing else had ever been committed.
  void discard_records(const std::function<bool(const observed_record&)>& lost);
  /// Notes the money that sagas may have moved with those of `records` that are lost.
  void allow_for_lost_sagas(const std::vector<observed_record>& records,
                            const std::function<bool(const observed_record&)>& lost);
  void lose_batches(storage::shard_id shard, storage::log_index from);
  void audit_true_time();
  /// Schedules the measurements of the plan's growth limit.
  void watch_growth();
  result<void> set_up_regions();
  void audit_regions();
  /// Reports a violation if the plan checks that invariant.
  void breached(std::string_view invariant, const std::string& what);
  void come_to_rest(const std::string& when);
  void read_spans();
  void restart_all();
  /// Who answers for a system: its node, or any member of the cluster.
  [[nodiscard]] sim_node& speaker_of(std::uint16_t number) {
    return what_.where.clustered() ? world_.first_that_belongs() : *world_.nodes()[number];
  }
  void look_at(std::uint16_t number, const entity_key& entity, const std::shared_ptr<bool>& seen);
  void look_at_all();
  void read_disks();
  /// Compares what nodes read of the shards that they do not hold with what a holder reads.
  void audit_remote_reads();
  void end_observations();
  void rebuild_read_models();
  void stop_all();
  void judge();
  void committed(observed_record record);
  void start_client(const client_script& script);
  void ask_client_source(duration time);
  void send_by_hand(const ask_step& step);
  void sample();
  [[nodiscard]] bool expects_running(const entity_key& saga) const;
  [[nodiscard]] bool at_rest();
  /// Why the run is not at rest; never empty. Only the first reason stands outside brackets.
  [[nodiscard]] std::string restless();
  void check_undisturbed();
  void check_expectations();
  void broken(std::string invariant, std::string what);
  void tell_violations();
  [[nodiscard]] timestamp now() { return world_.time().now(); }
  [[nodiscard]] client_environment clients_world() {
    return {what_, world_, outcome_.what_happened, contracts_, seen_.history, outcome_.violations};
  }

  const plan& what_;
  client_source* const client_source_;
  const decltype(run_options::on_judged) on_judged_;
  run_outcome outcome_;
  const std::vector<const schema::aggregate_contract*> contracts_;
  std::shared_ptr<region_pair> regions_;  ///< null without regions; outlives the nodes
  world world_;
  fault_driver faults_;
  simulated_operator operator_;
  std::unique_ptr<run_observer> observer_;  ///< null unless feedback, a policy or a trigger needs it
  history_feeder history_{what_, world_};
  std::vector<std::unique_ptr<checker>> checkers_;
  std::vector<std::unique_ptr<client>> clients_;
  std::vector<std::unique_ptr<workload>> workloads_;
  observations seen_;
  scoreboard board_;
  std::vector<observed_record> records_;  ///< in commit order, without those that a restore discarded
  std::set<std::string> handler_failures_;
  std::function<bool()> pauses_;  ///< null outside advance_to_pause()
  timestamp began_;
  std::uint64_t next_sample_ = 0;
  std::size_t told_ = 0;  ///< violations that are in the trace
  bool loose_ = false, runaway_ = false, struck_ = false;
  bool client_source_is_active_ = false;
  bool restless_ = false;  ///< it has not come to rest in time
  bool observed_ = false;  ///< what is committed from here on is judged by nobody
};

}  // namespace bv::sim
