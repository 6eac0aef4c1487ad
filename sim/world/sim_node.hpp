#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/probes/probe.hpp"
#include "runtime/node/node.hpp"
#include "runtime/time/clock_supervisor.hpp"
#include "runtime/time/supervised_clock.hpp"
#include "sagas/engine/application.hpp"
#include "sim/observe/observation.hpp"
#include "sim/world/actor_turns.hpp"
#include "sim/world/history/recorded_inputs.hpp"
#include "sim/world/newcomer.hpp"
#include "sim/world/node_disk.hpp"
#include "sim/world/processor_endpoint.hpp"
#include "sim/world/replica_book.hpp"
#include "sim/world/sim_links.hpp"
#include "sim/world/virtual_time.hpp"

namespace bv::sim {

class node_region;

/// A node of production on virtual time: its disk and its clock stay, its process comes and goes. One thread.
class sim_node {
 public:
  struct environment {
    const plan& what;
    event_heap& time;
    trace& log;
    processor_endpoint& processor;
    scripted_services& services;
    std::function<void(observed_record)> committed;  ///< each record once, in the order of its shard's log
    std::function<void(std::uint16_t node, std::uint64_t number)> write_begun;
    replica_book::complaint violated;  ///< the node has logged a violation; may be empty
    std::string folder;                ///< tier rocks
    network* net = nullptr;            ///< these three only in a cluster
    switchboard* board = nullptr;
    replica_book* replicas = nullptr;
    const std::vector<std::unique_ptr<sim_node>>* nodes = nullptr;  ///< all of the world, for the parts of a backup
    std::string suffix = {};                                        ///< of the name and address of a second copy
  };
  sim_node(std::uint16_t number, environment around);
  ~sim_node();

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::uint16_t number() const { return number_; }
  [[nodiscard]] runtime::node_id id() const { return seat_id_.value_or(id_of(number_)); }
  /// Null without regions.
  [[nodiscard]] node_region* region() const { return region_; }
  /// In a cluster: whether it takes itself for the shard's leader.
  [[nodiscard]] bool leads(storage::shard_id shard) const;
  /// Starts a process on what the disk holds. Error: the store does not open.
  result<void> start();
  /// The process dies this moment; `what` becomes of the write that is under way.
  void crash(unsynced what);
  /// The process ends as it does in production at SIGTERM. Calls `stopped` when it has, unless it crashes first.
  void stop(std::function<void()> stopped);
  /// Between stop() and close().
  [[nodiscard]] bool stopping() const { return stopping_; }
  /// Requests of before stop() that it has read, and nobody has answered.
  [[nodiscard]] std::vector<std::string> left_unanswered() const;
  /// After stop(): closes the store.
  result<void> close();

  /// Takes a backup of the running node. `done` is called between turns, and never if the process ends first.
  void back_up(std::function<void(result<backup_image>)> done);
  /// Replaces the disk of a node that is down. Node number `seed` gets the backup; the other nodes of its cluster get
  /// empty disks, and together they create a new cluster.
  result<void> restore(const backup_image& backup, std::uint16_t seed);

  // Operators' mistakes and their remedies (mistakes/sim_node_mistakes.cpp).

  struct directory_copy {
    disk_image disk;
    std::map<std::uint16_t, storage::log_index> committed;  ///< by shard
  };
  /// What the running process reports about itself.
  struct alarms {
    bool quarantined = false, disputed = false;
    bool needs_restart = false;  ///< it is quarantined only because of its feeds
    bool clock_skewed = false;
    bool expelled = false;  ///< as the second process of a member
  };
  [[nodiscard]] alarms raised_alarms() const;
  /// Restarts the monotonic clock of a node that is down.
  void reboot() { booted_at_ = around_.time.now(); }
  /// While it is blocked, start() does nothing.
  void block_starts(bool blocked) { is_blocked_ = blocked; }
  [[nodiscard]] storage::directory_facts directory_facts() const;
  [[nodiscard]] result<directory_copy> copy_directory() const;
  /// Gives a member that is down an earlier copy of its directory.
  result<void> roll_back(const directory_copy& copy);
  /// Gives a member that is down an empty directory, and so a new ID.
  result<void> empty_directory();
  /// The same member at another address, on a copy of its directory. It is not started.
  [[nodiscard]] result<std::unique_ptr<sim_node>> duplicate(const std::string& suffix) const;
  /// Whether this is a duplicate, and a member has linked with it.
  [[nodiscard]] bool is_admitted_duplicate() const { return is_admitted_duplicate_; }
  /// Up to where the retention of the running process has dropped records of the type.
  [[nodiscard]] storage::log_index dropped_through(std::string_view type, storage::shard_id shard) const;
  /// The size of each key space of the running process's store, by name.
  [[nodiscard]] result<std::map<std::string, std::uint64_t>> key_space_sizes() const;
  /// That of its latest process. Null unless the plan supervises clocks.
  [[nodiscard]] runtime::clock_supervisor* supervisor() const { return supervisor_.get(); }
  /// The time that its latest process uses. clock() is the machine's.
  [[nodiscard]] const runtime::clock& node_time() const;

  [[nodiscard]] bool up() const { return process_ != nullptr; }
  /// In a cluster: it knows that it is one of its nodes, or was. Else it waits to be let in: it is not up, and asks.
  [[nodiscard]] bool seated() const { return seat_.has_value(); }
  /// In a cluster: who belongs to it, as the process that runs now knows; null if none does.
  [[nodiscard]] runtime::membership::view_ptr members() const;
  /// Whether it answers: up, recovered, its journal sound.
  [[nodiscard]] bool serving() const;
  /// Its actors get no turns until then.
  void pause_until(timestamp until);
  [[nodiscard]] bool paused() const { return paused_until_ > around_.time.now(); }
  /// How much of the shard's log it has known to be committed.
  [[nodiscard]] storage::log_index known_committed(storage::shard_id shard) const;

  /// Counts its processes.
  [[nodiscard]] std::uint64_t life() const { return starts_; }
  /// As the gateway's, of the process that runs now. If it dies nobody is answered.
  void ask(runtime::command_request request, runtime::receipt_handler answer);
  void view(runtime::view_request request, runtime::view_handler answer);
  /// What its read models can be asked; the contracts live as long as the program.
  [[nodiscard]] std::vector<const schema::query_contract*> queries() const;
  /// At once. Error `unknown_query`, and those of the query.
  [[nodiscard]] result<bytes> answer(std::string_view query, bytes_view parameters, const runtime::caller& from,
                                     std::string_view tenant) const;
  /// Requests that the running process has not answered for so long.
  [[nodiscard]] std::vector<std::string> unanswered_for(duration at_least) const;

  // Turns, for the world.
  [[nodiscard]] bool idle() const;
  std::optional<std::uint64_t> run_one() { return turns_->run_one(); }
  [[nodiscard]] std::optional<timestamp> next_due() const;
  void pass_to(timestamp now);
  /// Grows with each start, crash, stop, request and change of the clock.
  [[nodiscard]] std::uint64_t activity() const { return starts_ + requests_ + clock_.times_set(); }
  /// By the world's time: the first timer of an entity or saga after `after`, or `limit` if that is earlier.
  [[nodiscard]] timestamp next_timer(timestamp after, timestamp limit) const;

  [[nodiscard]] node_load load() const;
  /// To the other nodes, by all its processes so far.
  [[nodiscard]] sent_frames sent() const { return sent_; }
  /// Nothing is under way: no request, no write, every follower has seen the whole log.
  [[nodiscard]] bool at_rest() const;
  /// Begins to compute every read model anew.
  void rebuild_read_models();
  /// Whether one is being computed anew.
  [[nodiscard]] bool rebuilding() const;
  /// Rows of its read models, by their names.
  [[nodiscard]] result<std::map<std::string, read_model_rows>> read_models() const;
  /// By shard: whether read_models() has its rows. Empty unless the read model's table is tagged.
  [[nodiscard]] std::vector<bool> shards_of(std::string_view read_model) const;
  [[nodiscard]] runtime::node& actors();
  [[nodiscard]] node_disk& disk() { return disk_; }
  [[nodiscard]] node_clock& clock() { return clock_; }
  /// In a cluster: how far each shard's log has taken effect here, if it is all that is committed.
  [[nodiscard]] std::optional<std::vector<storage::log_index>> level() const;
  /// Whether its running process has the shard's log, and does not follow a feed.
  [[nodiscard]] bool holds(storage::shard_id shard) const;
  /// A shard that it should hold and does not, or whose log it should have removed.
  [[nodiscard]] std::optional<storage::shard_id> misplaced_shard() const;
  /// Every committed record of the shards that it holds, in the order of each shard's log.
  result<std::vector<observed_record>> read_disk();
  /// The spans of all its processes so far.
  const observed_traces& traces();
  /// The tracer of its latest process. Null unless the plan traces.
  [[nodiscard]] std::shared_ptr<runtime::tracer> process_tracer() const { return tracer_; }

 private:
  friend class region_host;
  struct process;
  [[nodiscard]] runtime::gateway& entities();
  void supervise_clock();
  /// Tells the replica book what the disk of a starting member holds, if the plan can roll a member back.
  result<void> see_remembered();
  void see_duplicate_admitted();
  /// The node that supplies each shard of a backup: this one, or the holder that has committed most.
  [[nodiscard]] result<backup_image::sources> backup_sources();
  result<void> wait_to_be_let_in();
  [[nodiscard]] runtime::node_id id_of(std::uint16_t number) const;
  /// `history`: the node that has a restored log, if any.
  void take_founding_seat(runtime::node_id history);
  /// Null unless the plan traces.
  [[nodiscard]] std::shared_ptr<runtime::tracer> make_tracer(std::uint64_t seed) const;
  void trace_request(runtime::command_request& request, runtime::receipt_handler& answer);
  void collect_spans(bool process_ends);
  void note(const runtime::note& said);
  void probe(std::string_view name, storage::shard_id shard = {}) const { reach_probe(name, {shard.value, number_}); }
  /// Reports the probe that sending this message stands for, if any.
  void probe_message(storage::shard_id shard, const replication::body& message) const;
  /// For the process that is being started: once it is dead it says nothing.
  runtime::note_handler notes_of_process();
  void see_batch(storage::shard_id shard, storage::log_index index, bytes_view data);
  /// On a single node: checks that no batch has become readable before one that was written earlier.
  void check_publication_order();
  /// In a cluster: this node sends that.
  void see_frame(runtime::node_id to, bytes_view data);
  void see_said(runtime::node_id to, storage::shard_id shard, const replication::body& what);
  /// In a cluster: this node knows that the shard is committed so far.
  void see_committed(storage::shard_id shard, storage::log_index through);
  /// In a cluster: whether the process leads already, and may.
  void see_whether_it_leads();
  void when_read(std::uint64_t number, std::function<void()> request);
  void read_after_pause(std::uint64_t number);
  [[nodiscard]] std::optional<runtime::cluster_options> place_in_cluster() const;
  result<void> see_unseen();
  /// The batch as it was when it was committed. Error `log_changed`: what is there now says something else.
  result<bytes> before_retention(storage::shard_id shard, storage::log_index index, bytes_view now) const;
  result<std::vector<observed_record>> decode(storage::shard_id shard, storage::log_index index, bytes_view data) const;

  const std::uint16_t number_;
  const std::string name_;
  environment around_;
  scripted_queries query_results_{around_.what};
  node_clock clock_;
  std::unique_ptr<runtime::supervised_clock> supervised_time_;
  std::unique_ptr<runtime::clock_supervisor> supervisor_;
  std::optional<runtime::clock_sample> stored_jump_;  ///< kept beside the disk
  timestamp booted_at_ = around_.time.now();
  node_disk disk_;
  std::uint64_t starts_ = 0, requests_ = 0, restores_ = 0;
  bool stopping_ = false;
  bool is_blocked_ = false, is_rolled_back_ = false, is_expelled_ = false, is_admitted_duplicate_ = false;
  timestamp paused_until_, stop_began_;
  std::map<std::uint16_t, storage::log_index> seen_;  ///< by shard: records up to there were handed on
  /// Batches before retention, if there is no replica_book.
  std::map<std::pair<storage::shard_id, storage::log_index>, bytes> whole_;
  std::unique_ptr<actor_turns> turns_;
  timestamp turns_since_;
  std::unique_ptr<process> process_;
  std::unique_ptr<newcomer> newcomer_;
  std::optional<runtime::found_cluster> seat_;  ///< kept beside the disk
  std::optional<runtime::node_id> seat_id_;     ///< after a role change of its region, or a replacement
  node_region* region_ = nullptr;
  std::vector<std::shared_ptr<void>> region_copies_;  ///< here, because they must end before the world's network
  std::shared_ptr<runtime::tracer> tracer_;
  observed_traces traced_;
  sent_frames sent_;
  std::int64_t live_max_ = 0, in_flight_max_ = 0;
};

}  // namespace bv::sim
