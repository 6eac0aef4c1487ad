// Which actors a node consists of, and what each is given.
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <utility>

#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "runtime/cluster/placement.hpp"
#include "runtime/log/gathering.hpp"
#include "runtime/node/facts_rounds.hpp"
#include "runtime/node/membership_keeper.hpp"
#include "runtime/node/node_parts.hpp"
#include "runtime/node/retention_runner.hpp"
#include "runtime/node/time_closer.hpp"
#include "runtime/order/background_interval.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/progress/dormant_cursors.hpp"
#include "runtime/random.hpp"
#include "runtime/read_models/members_projection.hpp"
#include "runtime/read_models/projection_runner.hpp"
#include "runtime/read_models/retractions_projection.hpp"
#include "runtime/replicas/cursor_announcer.hpp"
#include "runtime/replicas/facts_watch.hpp"
#include "runtime/replication/log_start.hpp"
#include "runtime/stored_data/allow_compaction.hpp"
#include "runtime/time/clock_supervisor.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {
namespace {

/// Actors that read entities back from the disk: enough to keep a disk busy while a core computes.
constexpr std::size_t recoverer_count = 4;

constexpr duration first_thinning_delay = std::chrono::minutes{1};

/// Between two passes over the cursor history.
duration thinning_rest(const retention_options& retention) {
  return std::clamp<duration>(retention.way_back / 2, std::chrono::seconds{1}, std::chrono::minutes{10});
}

/// Learners would copy a restored log before the membership says that they need not, and may have no room for it.
bool begins_without_learners(const cluster_options& cluster) {
  return cluster.founds_partial && cluster.founded.history != 0;
}

replication::configuration founding_voters(storage::shard_id shard, const charter& founded) {
  auto group = bootstrap_members(shard, founded);
  std::erase_if(group.servers, [](const auto& member) { return member.role != replication::server_role::voter; });
  return group;
}

/// The first membership is written only once a node has all shards or their feeds, so the feeds must begin before it.
membership::view_ptr placement_of(const membership::view_ptr& known, const cluster_options& cluster) {
  if (known->version > 0 || !begins_without_learners(cluster)) return known;
  auto first = std::make_shared<membership::view>(*known);
  first->state.partial = true;
  for (storage::shard_id shard; shard.value < first->state.shards.size(); shard = shard.next()) {
    auto& voters = first->state.shards[shard.value].voters;
    // The founder with the log takes the last place if it has none.
    if (const auto bringer = history_founder(cluster.founded, shard).value; std::ranges::count(voters, bringer) == 0)
      voters.back() = bringer;
  }
  return first;
}

}  // namespace

shard_actor::environment node::parts::environment_of(storage::shard_id shard) {
  shard_actor::environment around{.store = store,
                                  .time = time,
                                  .types = types,
                                  .entities = ways,
                                  .known = known,
                                  .committed = log,
                                  .measured = *measured[shard.value],
                                  .bounds = options.bounds,
                                  .notes = options.notes,
                                  .flight = *flight,
                                  .recoverers = recoverers,
                                  .tracing = tracing->options().enabled ? tracing.get() : nullptr,
                                  .shards = options.shards};
  around.order = log.order();
  if (options.sagas_share_batches) around.own = &ways;
  if (mirrored) around.mirrored = &mirrored->log_of(shard);
  if (!options.cluster) return around;
  const auto& cluster = *options.cluster;
  around.cluster.emplace(
      cluster_place{cluster.self.node, *links, cluster.group, permits, log.stamps(), integrity, fetcher, log, *calls});
  around.standing = standings[shard.value].get();
  if (founded_by(cluster.founded, cluster.self.node))
    around.beginning = {bootstrap_members(shard, cluster.founded), history_founder(cluster.founded, shard)};
  if (around.beginning && begins_without_learners(cluster))
    around.beginning->founders = founding_voters(shard, cluster.founded);
  return around;
}

cursor_teller node::parts::cursor_teller_of() {
  if (!options.cluster) return {};
  return [this](storage::shard_id shard, const std::string& subscription, storage::event_offset at) {
    const auto members = who->now();
    const bool is_for_all = subscription.starts_with(deployment_cursor_prefix);
    for (const auto& one : members->state.nodes)
      if (one.id != options.cluster->self.node.value && (is_for_all || may_hold(members->state, shard, one.id)))
        links->send(node_id{one.id}, shard, frames::cursor{subscription, at.value});
  };
}

deployments node::parts::deployments_of() {
  const bool joins = options.cluster && !founded_by(options.cluster->founded, options.cluster->self.node);
  return {*store.log,         upcast_log, options.handlers,           options.notes, time.now(),
          cursor_teller_of(), joins,      options.handlers_can_change};
}

void node::parts::spawn_shards() {
  if (options.cluster) {
    who.emplace(options.cluster->founded, options.cluster->members);
    feeds_discarded = discard_lost_feeds();
    load_membership(*store.tables, *who);
    links.emplace(options.cluster->self, *who, *options.cluster->net, time, options.notes);
    // The membership of a promoted cluster starts at level 1, and stays there while a founder is down.
    if (replication::read_common_history(*store.log, {}).value_or(std::nullopt))
      if (const auto raised = links->features().raise(level_of(feature::causal_order)); !raised)
        options.notes({note_level::error, describe(raised.error())});
    known.feature_level = [this] { return links->features().level(); };
    tracing->keep_tracestate_if([this] { return links->features().level() >= level_after_0_3; });
    sight.emplace(time, *who, *links, standings,
                  std::chrono::milliseconds{options.cluster->group.consensus.election_timeout_ms});
    links->carry(ephemeral);
    connect_feeds();
    links->on_expelled(options.cluster->on_expelled);
    links->answer_facts_with(options.cluster->facts);
    links->answer_with(
        [this] { return status_of(options.cluster->self.node, options.cluster->readiness(), standings); });
  }
  for (std::size_t i = 0; i < recoverer_count; ++i)
    recoverers.push_back(system.spawn<recovery_actor>(store, log, options.bounds));
  std::vector<shard_metrics*> metrics_of;
  for (std::uint16_t i = 0; i < options.shards; ++i) {
    measured.push_back(std::make_unique<shard_metrics>());
    for (const auto& [name, type] : types)
      measured.back()->events_by_type.add_type(*type, type->contract().events().size());
    metrics_of.push_back(measured.back().get());
    if (options.cluster) standings.push_back(std::make_unique<shard_standing>());
    const storage::shard_id id{i};
    mailer.shards.push_back(
        system.spawn<shard_actor>(id, derive_seed(options.seed, "shard/" + std::to_string(i)), environment_of(id)));
    if (!mirrored) store.log->listen(id, mailer);
  }
  ways.connect(mailer.shards, std::move(metrics_of));
  if (!links) return;
  ways.watch(links->stood_still());
  links->connect(mailer.shards);
  followers.push_back(system.spawn<cursor_announcer>(deployments_of(), *links, integrity));
  links->watch(followers.back());
  who->follow([this, announcer = followers.back()](const membership::view_ptr& now) {
    const auto placed = placement_of(now, *options.cluster);
    for (const auto& shard : mailer.shards) caf::anon_send(shard, members_changed{placed});
    caf::anon_send(announcer, members_changed{now});
  });
  followers.push_back(system.spawn<membership_keeper>(
      membership_keeper::environment{.store = store,
                                     .log = log,
                                     .entities = ways,
                                     .kept = *who,
                                     .links = *links,
                                     .bounds = options.bounds,
                                     .notes = options.notes,
                                     .self = options.cluster->self.node,
                                     .lost_after = options.cluster->lost_after,
                                     .founds_partial = options.cluster->founds_partial}));
  links->send_members_to(followers.back());
  heartbeats = system.spawn<heartbeat_timer>(
      mailer.shards, *links, std::chrono::milliseconds{options.cluster->group.consensus.heartbeat_ms},
      [this](storage::shard_id shard) -> shard_standing& { return *standings[shard.value]; });
}

void node::parts::start_shards(std::function<void(result<void>)> started) {
  auto all = std::make_shared<gathering>(mailer.shards.size(), std::move(started));
  for (const auto& shard : mailer.shards)
    caf::anon_send(shard, start_shard{[all](result<void> one) { all->done(std::move(one)); }});
}

duration node::parts::background_interval() const {
  const auto members = who->now();
  const auto nodes = members->state.nodes.size();
  return background_interval_for(nodes, members->state.partial ? members->state.replicas : nodes);
}

void node::parts::spawn_time_closer() {
  constexpr std::uint64_t fetch_ms_max = 250;
  const auto fetch_commit = [this](storage::shard_id shard) {
    caf::anon_send(mailer.shards[shard.value], level_shard{fetch_ms_max, [](const auto&) {}});
  };
  const auto announce_commit = [this](node_id requester, storage::shard_id shard) {
    caf::anon_send(mailer.shards[shard.value], peer_frame{requester, frames::ask_closed{}, false, {}});
  };
  stamp_bound::environment bound{store.log.get(), {}, {}};
  if (links) {
    bound.is_needed = [this] { return log.stamps().voter_count_min() < who->now()->state.nodes.size(); };
    recoverers.push_back(system.spawn<recovery_actor>(store, log, options.bounds));
    bound.in_background = [worker = recoverers.back()](std::function<void()> work) {
      caf::anon_send(worker, background_work{{}, std::move(work)});
    };
  }
  closer = system.spawn<time_closer>(log.stamps(), links ? &*links : nullptr, fetch_commit,
                                     read_barrier::environment{std::bind_front(&parts::level, this), announce_commit,
                                                               derive_seed(options.seed, "barrier")},
                                     std::move(bound), std::bind_front(&parts::background_interval, this));
  if (!links) return;
  links->stamp_with(log.stamps().clock(), closer);
  links->watch(closer);
}

/// A mirror shares the supervisor with its region's local node, which drives it.
void node::parts::supervise_clock() {
  auto& supervisor = *options.supervisor;
  supervisor.set_last_write(last_write_time(*store.log, options.shards));
  if (mirrored) return supervisor.set_follower();
  if (links) {
    links->supervise_with(supervisor);
    who->follow(
        [&supervisor](const membership::view_ptr& view) { supervisor.set_member_count(view->state.nodes.size()); });
  }
  caf::anon_send(rounds, run_action{[this] { tick_supervisor(); }});
}

void node::parts::tick_supervisor() {
  if (stopping) return;
  if (options.supervisor->tick() && on_clock_set_back) on_clock_set_back();
  caf::delayed_anon_send(rounds, clock_supervisor::tick_interval, run_action{[this] { tick_supervisor(); }});
}

void node::parts::spawn_facts_rounds() {
  rounds = system.spawn<facts_rounds>(std::bind_front(&parts::pass_read_barrier, this));
  followers.push_back(rounds);
  ways.connect(rounds, [this] { return sight && sight->leaderless(); });
  facts_watcher = system.spawn<facts_watch>(
      facts_watch::environment{.current =
                                   [this](duration at_most, auto done) {
                                     caf::anon_send(rounds, ask_current{at_most, std::move(done)});
                                   },
                               .reached =
                                   [this] {
                                     std::vector<node_id> all;
                                     if (links)
                                       for (const auto& one : links->reached())
                                         if (one.cluster != 0) all.push_back(one.node);
                                     return all;
                                   },
                               .on_level =
                                   [this](const facts_level& now) {
                                     knows_facts = true;
                                     if (serve_alone) return std::exchange(serve_alone, nullptr)();
                                     if (mirrored) return;
                                     for (const auto& shard : mailer.shards) caf::anon_send(shard, now);
                                   },
                               .notes = options.notes});
  followers.push_back(facts_watcher);
  if (links) links->watch(facts_watcher);
}

void node::parts::run_startup_task(std::function<void()> attempted, bool current) {
  if (!options.startup || starts_passive()) return attempted();
  const auto schedule = [address = rounds.address()](duration delay, std::function<void()> action) {
    const auto runner = caf::actor_cast<caf::actor>(address);
    if (!runner) return;
    if (delay > duration::zero()) return caf::delayed_anon_send(runner, delay, run_action{std::move(action)});
    caf::anon_send(runner, run_action{std::move(action)});
  };
  if (!current) {
    const auto on_round = [this, schedule, attempted](const result<void>& round) {
      schedule(std::chrono::seconds{round ? 0 : 1},
               [this, attempted, succeeded = round.has_value()] { run_startup_task(attempted, succeeded); });
    };
    return caf::anon_send(rounds, ask_current{std::chrono::seconds{5}, on_round});
  }
  const auto find_view = [this](std::string_view name) -> std::shared_ptr<const projection_view> {
    const auto found = known.by_name.find(name);
    return found == known.by_name.end() ? nullptr : found->second;
  };
  const startup_host host{ways,
                          find_view,
                          schedule,
                          std::move(attempted),
                          [this] { return time.now(); },
                          [this](std::function<void()> action) { on_clock_set_back = std::move(action); }};
  schedule({}, [this, host] { options.startup(host); });
}

/// Entries age with the stamps of the log, so an idle node reads and writes nothing.
void node::parts::thin_history_later(const caf::actor& worker, duration delay, timestamp thinned_at) {
  constexpr duration between_pages = std::chrono::milliseconds{20};
  const auto step = [this, thinned_at, weak = worker.address()] {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self || stopping) return;
    const auto now = std::min(log.stamps().clock().latest(), time.now());
    const auto rest = thinning_rest(options.retention);
    if (now == thinned_at || (options.supervisor && !options.supervisor->allows_deletion()))
      return thin_history_later(self, rest, thinned_at);
    const auto more = thinner.step(now);
    if (!more) options.notes({note_level::warning, "the cursor history was not thinned: " + describe(more.error())});
    more.value_or(false) ? thin_history_later(self, between_pages, thinned_at) : thin_history_later(self, rest, now);
  };
  caf::delayed_anon_send(worker, delay, background_work{{}, step});
}

result<void> node::parts::spawn_followers() {
  const std::lock_guard lock(beginning_or_end);
  if (stopping && !mutated("followers-start-after-stop"))
    return failure(error_kind::unavailable, "node_stopping", "the node was stopped during startup");
  const auto close = [this](timestamp stamp, bool urgent) {
    if (links) caf::anon_send(closer, want_closed{stamp, urgent});
  };
  for (const auto& rules : options.projections)
    // The readers of these two also apply their rules to stored events.
    if (rules->name() != members_projection::table_name && rules->name() != retractions_projection::table_name)
      BV_TRY(upcast_log.check_interests("the read model " + rules->name(), rules->interests()));
  for (const auto& handler : options.handlers)
    BV_TRY(upcast_log.check_interests("a reaction or subscription of " + handler->name(), handler->interests()));
  const auto deployed = deployments_of();
  if (!starts_passive() && !options.cluster) BV_TRY(pass_dormant_events(deployed, log, upcast_log, cursors));
  if (!starts_passive()) BV_TRY(deployed.record());
  for (const auto& rules : options.projections)
    projection_runners.emplace(
        rules->name(), system.spawn<projection_runner>(
                           rules, known.by_name.at(rules->name()),
                           projection_runner::environment{options.bounds, *store.tables, upcast_log, log.stamps(),
                                                          close, options.notes, *flight, options.pending.get(),
                                                          calls.get(), who ? &*who : nullptr}));
  const handler_host host{[this](std::string_view name) -> std::shared_ptr<const projection_view> {
    const auto found = known.by_name.find(name);
    return found == known.by_name.end() ? nullptr : found->second;
  }};
  for (const auto& handler : options.handlers) {
    if (starts_passive()) break;
    subscriptions.push_back(std::make_unique<subscription_metrics>(options.shards));
    followers.push_back(system.spawn<subscription_runner>(handler, options.bounds, deployed, ways,
                                                          *subscriptions.back(), cursors, host));
  }
  if (!links) allow_compaction(store, options.shards);
  const auto erasable = erasable_types(options.aggregates, options.projections, options.notes);
  recoverers.push_back(system.spawn<recovery_actor>(store, log, options.bounds));  // no shard's: it is busy for long
  std::vector<retention_runner::holder> holders;
  std::vector<caf::actor> read_models, run_read_models;
  for (const auto& rules : options.projections) {
    if (rules->holds_events()) holders.push_back({rules, known.by_name.at(rules->name())});
    if (rules->per_shard() && wanted(rules->interests(), storage::expiring_type))
      run_read_models.push_back(projection_runners.at(rules->name()));
  }
  for (const auto& [name, runner] : projection_runners) read_models.push_back(runner);
  const auto run_type = types.find(storage::expiring_type);
  followers.push_back(system.spawn<retention_runner>(retention_runner::environment{
      store, log, time, mailer.shards, recoverers.back(), options.handlers, links ? &links->features() : nullptr,
      options.notes, options.retention, erasable, ways, std::move(holders), std::move(read_models), options.bounds,
      run_type == types.end() ? nullptr : run_type->second.get(), std::move(run_read_models),
      [this] { return !options.supervisor || options.supervisor->allows_deletion(); }, &upcast_log, calls.get()}));
  recoverers.push_back(system.spawn<recovery_actor>(store, log, options.bounds));
  thin_history_later(recoverers.back(), std::min(thinning_rest(options.retention), first_thinning_delay), {});
  follow_runners runners;
  for (const auto& [name, runner] : projection_runners)
    if (!known.by_name.at(name)->status().remote) runners.all.push_back({runner, known.by_name.at(name).get()});
  caf::anon_send(rounds, std::move(runners));
  caf::anon_send(facts_watcher, watch_facts{});
  return {};
}

}  // namespace bv::runtime
