#include "runtime/node/node.hpp"

#include <caf/send.hpp>
#include <utility>

#include "base/assert.hpp"
#include "base/schema/contract.hpp"
#include "runtime/log/gathering.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/mirror/replica_calls.hpp"
#include "runtime/node/node_parts.hpp"
#include "runtime/node/time_closer.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/random.hpp"
#include "runtime/read_models/projection_runner.hpp"
#include "runtime/read_models/resumptions.hpp"
#include "runtime/replicas/cluster_survey.hpp"
#include "runtime/time/clock_supervisor.hpp"

namespace bv::runtime {
namespace {

aggregate_types types_of(const node_options& options) {
  auto types = options.aggregates;
  if (options.cluster) types.push_back(members::make_type());
  types.push_back(resumptions::make_type());
  aggregate_types named;
  for (const auto& type : types) {
    const bool added = named.emplace(type->contract().name(), type).second;
    BV_ASSERT(added, "two aggregate types have one name");
  }
  return named;
}

}  // namespace

node::parts::parts(caf::actor_system& actors, storage::store& disk, const clock& now, node_options chosen)
    : system(actors),
      store(disk),
      time(now),
      options(std::move(chosen)),
      types(types_of(options)),
      flight(options.flight ? options.flight : std::make_shared<flight_recorder>(time)),
      tracing(options.tracing
                  ? options.tracing
                  : std::make_shared<tracer>(time, tracer_options{.seed = derive_seed(options.seed, "tracer")})),
      ways(time, types, options.bounds, *store.log),
      log(store, options.shards, options.cluster || options.mirror != nullptr) {
  ways.check_types_with(options.check_type);
  load_stamps(log.stamps(), store);
  if (const auto stamp = log.stamps().clock().latest(); stamp > time.now() + std::chrono::minutes{1})
    options.notes({note_level::warning, "the journal has batches stamped " + to_rfc3339(stamp) +
                                            ", which is in the future; check the clock. Until then, "
                                            "trace search treats new events as written at that time"});
}

/// What lasts goes before what passes.
result<void> node::parts::health() const {
  if (stopping) return failure(error_kind::unavailable, "stopping", "the node is stopping");
  if (const auto why = mailer.why_failed()) return failure(error_kind::unavailable, why->code, why->message);
  BV_TRY(integrity.check());
  if (sight) BV_TRY(sight->check_members());
  if (sight && options.supervisor) BV_TRY(options.supervisor->health());
  if (mirrored && ready) BV_TRY(mirrored->health());
  if (!ready) return failure(error_kind::unavailable, "recovering", "the shards are recovering");
  if (sight) BV_TRY(sight->check_leaders());
  if (!knows_facts) return failure(error_kind::unavailable, "recovering", "read models are catching up; retry shortly");
  return {};
}

node::node(caf::actor_system& system, storage::store& store, const clock& time, node_options options)
    : parts_(std::make_unique<parts>(system, store, time, std::move(options))) {
  const auto rounds = [p = parts_.get()](read_model_list models, std::function<void(result<void>)> done) {
    p->ways.when_current(std::move(models), {}, std::move(done));
  };
  for (const auto& rules : parts_->options.projections)
    parts_->known.by_name.emplace(
        rules->name(), std::make_shared<served_projection>(rules->name(), parts_->log, rules->is_remote(), rounds));
  if (parts_->options.mirror != nullptr) parts_->spawn_mirror();
  parts_->spawn_shards();
  if (auto* const replicas = calls()) {
    parts_->source.connect(*replicas, parts_->log.holdings());
    replica_calls::serve(*replicas, parts_->options.cluster->self.node, *store.log, parts_->log, parts_->source);
  }
  parts_->watch_integrity();
  parts_->inside.connect(parts_->calls.get());
  if (parts_->starts_passive())
    fence(parts_->options.passive.value_or(
        error{error_kind::unavailable, "region_read_only", "this region follows the primary and accepts no writes"}));
  parts_->spawn_facts_rounds();
  parts_->spawn_time_closer();
  if (parts_->options.supervisor) parts_->supervise_clock();
}

/// Decisions look up what projections hold. In a cluster a shard serves
/// when those are level; alone it serves once started: so, after that.
void node::start(std::function<void(result<void>)> ready) {
  auto serves = [p = parts_.get(), ready = std::move(ready)](result<void> outcome) {
    if (outcome) p->ready = true;
    ready(std::move(outcome));
  };
  if (parts_->mirrored)
    return parts_->mirrored->start([p = parts_.get(), serves](const result<void>& applied) {
      serves(applied.and_then([p] { return p->spawn_followers(); }));
    });
  if (!parts_->options.cluster) {
    parts_->serve_alone = [p = parts_.get(), serves] {
      p->start_shards([p, serves](result<void> outcome) {
        if (!outcome) return serves(std::move(outcome));
        p->run_startup_task([serves] { serves({}); }, true);
      });
    };
    if (auto begun = parts_->spawn_followers(); !begun) serves(std::move(begun));
    return;
  }
  if (!parts_->feeds_discarded) return serves(parts_->feeds_discarded);
  if (auto listening = parts_->links->start(parts_->options.cluster->addresses); !listening)
    return serves(std::move(listening));
  parts_->start_shards([p = parts_.get(), serves](result<void> outcome) {
    if (outcome) outcome = p->spawn_followers();
    if (outcome) p->run_startup_task([] {}, false);
    serves(std::move(outcome));
  });
  caf::anon_send(parts_->heartbeats, next_heartbeat{});
}

bool node::ready() const {
  if (parts_->integrity.is_quarantined()) return false;
  if (parts_->sight && parts_->options.supervisor && !parts_->options.supervisor->health()) return false;
  return parts_->ready && parts_->knows_facts && !parts_->stopping && !parts_->mailer.failed &&
         (!parts_->sight || parts_->sight->leaders_known()) && (!parts_->mirrored || parts_->mirrored->health());
}

result<void> node::health() const { return parts_->health(); }

gateway& node::entities() { return parts_->ways; }
event_log& node::events() { return parts_->log; }
const facts& node::known() const { return parts_->known; }
flight_recorder& node::flight() { return *parts_->flight; }
tracer& node::tracing() { return *parts_->tracing; }
const inspector& node::inside() const { return parts_->inside; }
const read_model_control& node::read_models() const { return parts_->read_models; }

std::shared_ptr<const projection_view> node::projection_of(std::string_view name) const {
  const auto found = parts_->known.by_name.find(name);
  return found == parts_->known.by_name.end() ? nullptr : found->second;
}

void node::flush_read_models(std::function<void(result<void>)> done) {
  std::vector<caf::actor> runners;
  for (const auto& [name, runner] : parts_->projection_runners) runners.push_back(runner);
  flush_projections(runners, std::move(done));
}

bool node::rebuild(std::string_view projection) {
  const auto found = parts_->projection_runners.find(projection);
  if (found == parts_->projection_runners.end()) return false;
  caf::anon_send(found->second, rebuild_projection{});
  return true;
}

node_metrics node::metrics() const {
  node_metrics sum;
  for (const auto& one : parts_->measured) sum.add(*one);
  for (const auto& one : parts_->standings)
    sum.shards_mending += one->repairing.load(std::memory_order_relaxed) ? 1 : 0;
  sum.entities_live_bytes_max = static_cast<std::int64_t>(parts_->options.bounds.live_entities_bytes_max);
  sum.ephemeral = parts_->ephemeral.counts();
  sum.projections = parts_->known.statuses();
  for (std::size_t i = 0; i < parts_->subscriptions.size(); ++i) {
    std::uint64_t behind = 0;
    for (std::uint16_t shard = 0; shard < parts_->options.shards; ++shard) {
      const storage::shard_id id{shard};
      if (!parts_->log.led_here(id)) continue;
      const auto end = parts_->log.end(id).value, through = parts_->subscriptions[i]->progress->position(id).value;
      behind += end > through ? end - through : 0;
    }
    sum.subscriptions.push_back({.name = parts_->options.handlers[i]->name(),
                                 .events_behind = behind,
                                 .retries = parts_->subscriptions[i]->retries.value()});
  }
  return sum;
}

std::vector<std::pair<std::string, std::uint64_t>> node::event_counts() const {
  std::vector<std::pair<std::string, std::uint64_t>> counts;
  for (const auto& [name, type] : parts_->types) {
    for (const auto& event : type->contract().events()) {
      std::uint64_t count = 0;
      for (const auto& shard : parts_->measured) count += shard->events_by_type.value(*type, event.ordinal);
      counts.emplace_back(name + "." + event.name, count);
    }
  }
  return counts;
}

const membership* node::members() const { return parts_->who ? &*parts_->who : nullptr; }

gossip* node::others() { return parts_->links ? &*parts_->links : nullptr; }

ephemeral_channel& node::ephemeral() { return parts_->ephemeral; }

std::string node::leader_of(const entity_key& entity) const {
  if (!parts_->who) return {};
  const auto leader = parts_->log.holdings()[shard_of(entity, parts_->options.shards)].leader.load();
  const auto known = parts_->who->now();
  const auto* const member = members::find(known->state, leader);
  return member != nullptr ? member->name : std::string();
}

cluster_status node::cluster() const {
  cluster_status seen;
  if (!parts_->who) return seen;
  seen.members = parts_->who->now();
  seen.feature_level = parts_->links->features().level();
  seen.waiting = parts_->who->waiting();
  for (const auto& one : seen.members->state.nodes) {
    const node_id who{one.id};
    const bool self = who == parts_->options.cluster->self.node;
    const bool linked = !self && parts_->links->reaches(who);
    seen.nodes.push_back({who, one.name, one.address, self, self || linked, one.standing});
    if (linked) seen.nodes.back().transport = parts_->options.cluster->net->transport(who);
  }
  for (const auto& one : parts_->standings) seen.shards.push_back(status_of(*one));
  return seen;
}

cluster_status node::survey(duration at_most, std::uint64_t facts_request) const {
  return parts_->links ? surveyed(cluster(), parts_->links->survey(at_most, facts_request)) : cluster();
}

void node::level(duration at_most, std::function<void(result<void>)> done) { parts_->level(at_most, std::move(done)); }

void node::close_time(std::function<void(result<log_cut>)> done, duration timeout) {
  const auto finish = [this, done = std::move(done)](const result<void>& closed) {
    if (!closed || parts_->mirrored) return done(closed.map([this] { return closed_cut(); }));
    parts_->source.closed_cut(done);
  };
  if (parts_->stopping) return finish(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  if (parts_->mirrored) return finish(parts_->mirrored->readable());
  level(timeout, [this, timeout, finish](const result<void>& caught_up) {
    if (!caught_up) return finish(caught_up);
    caf::anon_send(parts_->closer, close_committed{timeout, finish});
  });
}

/// The reports of earlier versions can name a smaller commit index than their followers have shown to a query.
void node::parts::pass_read_barrier(duration at_most, std::function<void(result<void>)> done) {
  if (!links || stopping || integrity.is_quarantined() || links->features().level() < level_after_0_3)
    return level(at_most, std::move(done));
  caf::anon_send(closer, begin_barrier{at_most, std::move(done)});
}

void node::parts::level(duration at_most, std::function<void(result<void>)> done) {
  if (!options.cluster) return done({});
  if (stopping) return done(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  const auto at_most_ms = static_cast<std::uint64_t>(at_most / std::chrono::milliseconds{1});
  auto all = std::make_shared<gathering>(mailer.shards.size(), std::move(done));
  for (const auto& shard : mailer.shards)
    caf::anon_send(shard, level_shard{at_most_ms, [all](const result<storage::log_index>& one) {
                                        all->done(one.map([](auto) {}));
                                      }});
}

}  // namespace bv::runtime
