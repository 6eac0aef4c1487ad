#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/cluster/bootstrap.hpp"
#include "runtime/cluster/cluster_status.hpp"
#include "runtime/cluster/gossip.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/cluster/membership.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/flight_recorder.hpp"
#include "runtime/gateway.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/log/log_cut.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/log/retention.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/node/node_metrics.hpp"
#include "runtime/note.hpp"
#include "runtime/replication/options.hpp"
#include "runtime/settings.hpp"
#include "runtime/startup_task.hpp"
#include "storage/store.hpp"

namespace caf {
class actor_system;
class actor_system_config;
}  // namespace caf

namespace bv::runtime {

class clock_supervisor;
class durable_cell;
class ephemeral_channel;
class inspector;
class log_integrity;
class log_source;
class mirror;
class pending_events;
class read_model_control;
class shard_calls;
class tracer;
struct log_check_options;
struct log_check_report;

/// CAF's scheduler as production runs it. The simulator brings an actor_system of its own instead.
class scheduler {
 public:
  /// `threads` 0: one for each core, two at least. `configure` may load modules, such as the middleman.
  explicit scheduler(std::size_t threads, const std::function<void(caf::actor_system_config&)>& configure = {});
  ~scheduler();
  caf::actor_system& system();

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

/// Whether the calling thread belongs to a scheduler, and so must not wait for an actor.
bool is_scheduler_thread();

/// A node's place in a cluster.
struct cluster_options {
  node_hello self;
  interconnect* net = nullptr;         ///< not started; must outlive the node
  std::vector<std::string> addresses;  ///< of the others, until the log says who they are; its own may be among them
  charter founded;                     ///< how the cluster began
  std::vector<founder> members;        ///< if this node was let in later: who told it so
  duration lost_after = std::chrono::minutes{5};  ///< silent nodes are replaced if there are others; 0: never
  replication::group_options group;
  /// Whether the node is ready, as others are told who ask how it stands. Called on any thread once the node
  /// has started; must not block.
  std::function<result<void>()> readiness = [] { return result<void>{}; };
  /// The others have proven that this node must not go on: it is to be stopped, and its folder not to be started again.
  /// Called once, on some thread; must not block. Errors: `data_folder_copied`, `name_changed`.
  std::function<void(const error&)> on_expelled = [](const error&) {};
  /// Answers a survey that has a `facts_request`. Called on any thread; must not block. May be empty.
  std::function<std::string(std::uint64_t facts_request)> facts = {};
  /// Whether a thread that runs no actors may wait for another node. The simulator has no such thread.
  bool may_wait_for_peers = false;
  /// If this node records the founding, each shard is kept on its voters only.
  bool founds_partial = false;
};

struct node_options {
  std::uint16_t shards = 16;
  std::uint64_t seed = 0;  ///< of everything that draws lots
  limits bounds;
  std::vector<std::shared_ptr<const aggregate_type>> aggregates;
  std::vector<std::shared_ptr<const projection>> projections;
  std::vector<std::shared_ptr<event_handler>> handlers;
  note_handler notes;
  runtime::settings settings;   ///< what rules find under `settings_name`
  retention_options retention;  ///< the rules were checked
  /// Nothing: the node is alone. Its store then catches up when it is opened, else not.
  std::optional<cluster_options> cluster;
  /// For who has more to tell it, as of the store. Null: the node makes its own.
  std::shared_ptr<flight_recorder> flight = {};
  startup_task startup = {};  ///< may be empty
  /// Null: the node makes one that records nothing.
  std::shared_ptr<tracer> tracing = {};
  /// If set, the node starts as after node::fence() with this error, and runs no subscriptions and no startup task.
  std::optional<error> passive = {};
  /// If set, the node is a mirror (mirror/mirror.hpp) that keeps its cut in this cell. It is passive, by default with
  /// `region_read_only`, and all its views are stale. It needs no `cluster`, a store that did not catch up, and
  /// prepare_as_mirror(). Retention still waits for the cursors of `handlers`.
  durable_cell* mirror = nullptr;
  /// In a follower region: the events that the primary does not have yet. Null otherwise.
  std::shared_ptr<pending_events> pending = {};
  /// Can reject a command or a view by the entity's type, before it is routed. May be empty. Threads: any.
  std::function<result<void>(std::string_view type)> check_type = {};
  /// A later start may have other handlers, so the events of event_handler::optional_types() must wait for it.
  bool handlers_can_change = false;
  /// Without a cluster: how often the scrub reads a part of each shard. 0: never. Replicas use their group's options.
  duration scrub_interval = {};
  /// Of the node's clock, and must outlive the node. Null: the clock is trusted.
  clock_supervisor* supervisor = nullptr;
  bool sagas_share_batches = true;  ///< false: a saga treats its own shard like any other (ADR 0070)
};

/// The runtime of one node over a store: its shards, followers of the log, and the way to them. Everything that is
/// passed in must outlive it. Threads: any.
class node {
 public:
  node(caf::actor_system& system, storage::store& store, const clock& time, node_options options);
  /// Stops first, if stop() was not called.
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  /// Brings read models level, recovers what was running (wake-ups, sagas) and calls
  /// `ready` with the outcome when all shards serve; not if it is stopped before.
  void start(std::function<void(result<void>)> ready);
  /// Whether all shards serve: from then on until stop(), or until the journal
  /// refuses a write. In a cluster a shard serves if this node knows who leads it.
  [[nodiscard]] bool ready() const;
  /// For whoever sends requests: nothing, or the one reason not to send them here. Elections that go on are none:
  /// requests wait for their end. All are of kind `unavailable`: `stopping`; `not_a_member`: the cluster has removed
  /// this node, for ever; what the disk refused a write with, as `disk_full`; `no_majority`; `no_leader`; `recovering`;
  /// `region_catching_up`: a mirror has no complete cut yet; `clock_skewed`.
  [[nodiscard]] result<void> health() const;

  /// While it is quarantined, health() and all requests fail with `replica_diverged`, and so may start().
  [[nodiscard]] const log_integrity& integrity() const;
  /// Runs check_replicas() on this node's log and those of all members. Blocks. Not for the simulator.
  result<log_check_report> check_log(const std::string& own_name, const log_check_options& options);

  gateway& entities();
  event_log& events();
  /// The settings and the read models, as decisions see them.
  [[nodiscard]] const facts& known() const;
  flight_recorder& flight();
  tracer& tracing();
  [[nodiscard]] const inspector& inside() const;
  /// Null if there is no projection of that name.
  std::shared_ptr<const projection_view> projection_of(std::string_view name) const;
  /// False if there is no projection of that name.
  bool rebuild(std::string_view projection);
  /// Has the read models write the rows that they have computed so far. Calls `done` on any thread, unless the node stops.
  void flush_read_models(std::function<void(result<void>)> done);
  [[nodiscard]] const read_model_control& read_models() const;
  [[nodiscard]] node_metrics metrics() const;
  /// The events decided on this node since its start, for each "AGGREGATE.EVENT" that it hosts.
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> event_counts() const;
  /// Nothing in it if the node is alone.
  [[nodiscard]] cluster_status cluster() const;
  /// The name of the node that leads the entity's shard, as far as this one knows. Empty if the node is alone.
  [[nodiscard]] std::string leader_of(const entity_key& entity) const;
  /// The same, after all nodes that are reached were asked how they stand: each shard as its leader sees it.
  /// Blocks, `at_most` so long if one of them does not answer. Not for the simulator.
  [[nodiscard]] cluster_status survey(duration at_most, std::uint64_t facts_request = 0) const;
  /// Null if the node is alone.
  [[nodiscard]] const membership* members() const;
  /// Likewise.
  gossip* others();
  /// Likewise.
  shard_calls* calls();
  /// Also works if the node is alone.
  ephemeral_channel& ephemeral();

  /// Calls `done`, on some thread, once this node has everything that was committed anywhere
  /// in the cluster when this was called; at once if it is alone. Errors: `not_level`
  /// (unavailable) if it has not in `at_most`, as without a majority; `stopping`.
  void level(duration at_most, std::function<void(result<void>)> done);
  /// Calls `done`, on some thread, with a cut that this node has committed and that contains everything acknowledged
  /// before the call. Errors: those of level(), and `no_leader`.
  void close_time(std::function<void(result<log_cut>)> done, duration timeout = std::chrono::seconds{10});
  /// The latest cut that this node knows without asking others. Reads the journal. If a shard is not held, it may
  /// not be causal: see log_source::closed_cut().
  [[nodiscard]] log_cut closed_cut() const;

  /// Rejects all commands from now on with `why`, which must be of kind `unavailable`. Timers, sagas and subscriptions
  /// stop, and no shard counts as led here. Commands that were decided still commit, and reads and Raft continue.
  /// Only the first call has an effect.
  void fence(const error& why);
  /// Null unless node_options::mirror is set.
  mirror* mirrored();
  /// The committed batches, for a remote reader.
  log_source& source();

  /// Refuses new requests, answers all that were accepted, and calls `stopped` on some thread once nothing of the node
  /// runs any more. Nothing may be asked of the node afterwards.
  void stop(std::function<void()> stopped);
  /// The process dies: nobody is answered and nothing is finished. Calls `gone` once nothing of the node is there any
  /// more; the store must take nothing from then on. A stop() that is under way ends with it, and may stay without its
  /// call. For the simulator.
  void abandon(std::function<void()> gone);
  /// As stop(), and waits. Not for the simulator.
  void stop_and_wait();

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::runtime
