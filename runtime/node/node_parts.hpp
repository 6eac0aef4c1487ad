#pragma once

#include <atomic>
#include <caf/actor.hpp>
#include <caf/exit_reason.hpp>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/inspection/inspector.hpp"
#include "runtime/log/subscription_runner.hpp"
#include "runtime/mirror/log_mirror.hpp"
#include "runtime/mirror/node_source.hpp"
#include "runtime/node/cluster_sight.hpp"
#include "runtime/node/committed_log.hpp"
#include "runtime/node/node.hpp"
#include "runtime/node/router.hpp"
#include "runtime/partial/call_exchange.hpp"
#include "runtime/partial/feed_source.hpp"
#include "runtime/read_models/control.hpp"
#include "runtime/read_models/served_facts.hpp"
#include "runtime/replicas/durable_mailer.hpp"
#include "runtime/replicas/shard_actor.hpp"
#include "runtime/stored_data/upcasting_log.hpp"
#include "runtime/tracing/tracer.hpp"
#include "storage/cursors/history_thinner.hpp"

namespace bv::runtime {

/// What the files of `node` share: the actors that it consists of, and what they work on.
struct node::parts {
  parts(caf::actor_system& actors, storage::store& disk, const clock& now, node_options chosen);

  caf::actor_system& system;
  storage::store& store;
  const clock& time;
  const node_options options;
  const aggregate_types types;
  const std::shared_ptr<flight_recorder> flight;
  const std::shared_ptr<tracer> tracing;
  log_integrity integrity{*store.log, options.shards};
  batch_fetcher fetcher{options.seed};
  router ways;
  committed_log log;
  storage::cursor_writer cursors{*store.log, [this] { return std::max(log.stamps().clock().latest(), time.now()); }};
  storage::history_thinner thinner{*store.log, options.retention.way_back};
  served_facts known{options.settings};
  upcasting_log upcast_log{log, options.aggregates};  ///< what read models and subscriptions read
  const read_model_control read_models{ways, [this] { return known.statuses(); }};
  caf::actor closer;
  inspector inside{{store, log, types, known, time, options.bounds}};
  durable_mailer mailer;
  ephemeral_channel ephemeral{options.cluster ? options.cluster->net : nullptr};
  node_source source{*store.log, log, log, log.stamps(), std::bind_front(&parts::close_cut, this)};
  std::optional<log_mirror> mirrored;
  caf::actor mirror_worker;
  // These are there in a cluster.
  std::optional<membership> who;
  std::optional<shard_links> links;
  std::unique_ptr<call_exchange> calls;
  std::optional<feed_source> feeds;
  std::vector<caf::actor> feed_workers;
  result<void> feeds_discarded;  ///< start() reports its error
  transfer_permits permits;
  caf::actor heartbeats;
  caf::actor rounds, facts_watcher;
  cluster_sight::standings standings;
  std::optional<cluster_sight> sight;
  std::vector<std::unique_ptr<shard_metrics>> measured;
  std::vector<std::unique_ptr<subscription_metrics>> subscriptions;
  std::vector<caf::actor> recoverers;
  std::vector<caf::actor> followers;
  std::map<std::string, caf::actor, std::less<>> projection_runners;
  std::atomic<bool> ready{false};
  std::atomic<bool> knows_facts{false};     ///< what decisions look up was level once
  std::function<void()> serve_alone;        ///< called once that is so, if the node is alone
  std::function<void()> on_clock_set_back;  ///< of the startup task; used on the actor `rounds`
  std::atomic<bool> stopping{false};
  std::mutex beginning_or_end;  ///< of the followers: a node may be stopped while it starts
  std::atomic<bool> stopped{false};

  [[nodiscard]] bool starts_passive() const { return options.passive || options.mirror != nullptr; }
  /// As log_source::close_cut().
  void close_cut(bool with_cursors, std::function<void(result<mirror_cut>)> done);
  /// The subscription cursors of all shards, each from a replica. Calls `done` on any thread.
  void read_cursors(std::function<void(result<std::vector<storage::stored_cursor>>)> done);
  void spawn_mirror();
  result<void> discard_lost_feeds();
  void connect_feeds();
  void spawn_shards();
  void start_shards(std::function<void(result<void>)> started);
  void spawn_facts_rounds();
  void spawn_time_closer();
  /// Only in a cluster: see background_interval_for().
  [[nodiscard]] duration background_interval() const;
  void watch_integrity();
  void scrub_later(const caf::actor& worker, storage::shard_id shard);
  void report_damage(storage::shard_id shard, storage::log_index index);
  void supervise_clock();
  void tick_supervisor();
  /// Runs the startup task on the actor `rounds`. In a cluster, it first waits until the read models are current.
  void run_startup_task(std::function<void()> attempted, bool current);
  /// As the node's.
  void level(duration at_most, std::function<void(result<void>)> done);
  /// As level(), with one request to each other node. For one caller at a time: read_barrier::begin().
  void pass_read_barrier(duration at_most, std::function<void(result<void>)> done);
  /// `thinned_at`: the time by which the last complete pass has judged the entries.
  void thin_history_later(const caf::actor& worker, duration delay, timestamp thinned_at);
  [[nodiscard]] shard_actor::environment environment_of(storage::shard_id shard);
  [[nodiscard]] result<void> health() const;
  /// None if the node is alone.
  [[nodiscard]] cursor_teller cursor_teller_of();
  [[nodiscard]] deployments deployments_of();
  /// Error `node_stopping`.
  result<void> spawn_followers();
  [[nodiscard]] std::vector<caf::actor> all_followers() const;
  /// No follower begins from now on. False if that was so.
  bool begin_end();
  [[nodiscard]] std::vector<caf::actor> hosts() const;
  /// Gives what ends one actor; when all have, `ended` is called.
  std::function<void(const caf::actor&)> end_actors_with(caf::exit_reason why, std::function<void()> ended);
};

}  // namespace bv::runtime
