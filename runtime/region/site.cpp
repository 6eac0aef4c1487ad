#include "runtime/region/site.hpp"

#include <algorithm>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <future>
#include <mutex>
#include <utility>

#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/log/gathering.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/mirror/forced_promotion.hpp"
#include "runtime/random.hpp"
#include "runtime/region/control/controller.hpp"
#include "runtime/region/control/decision.hpp"
#include "runtime/region/control/lost_export.hpp"
#include "runtime/region/follow/log_exchange.hpp"
#include "runtime/region/merge/merger.hpp"
#include "runtime/run_action.hpp"
#include "runtime/time/clock_supervisor.hpp"

namespace bv::runtime::region {
namespace {

class site_actor final : public mailed_actor {
 public:
  using mailed_actor::mailed_actor;
  caf::behavior make_behavior() override {
    return {[](const run_action& mail) { mail.action(); }};
  }
};

/// Logins and the audit trail must work on a follower that rejects other writes.
std::vector<std::string> identity_types(const node_options& options) {
  std::vector<std::string> names;
  for (const auto& type : options.aggregates)
    if (type->contract().domain() == "identity") names.push_back(type->contract().name());
  return names;
}

}  // namespace

struct site::parts {
  parts(site_options chosen, prepared_site start, site_host given)
      : options(std::move(chosen)), prepared(std::move(start)), host(std::move(given)) {}

  const site_options options;
  const prepared_site prepared;
  const site_host host;
  const caf::actor_clock::time_point created = host.system.clock().now();

  mutable std::mutex mutex;
  caf::actor actor;  ///< null before start() and once the site stops
  bool stopping = false;
  bool abandoned = false;  ///< only in the simulator, which has one thread
  region::status shown;
  std::optional<log_cut> kept;  ///< of a fenced node after a promotion

  region::peers peers{
      identity_of(options),
      {.uptime = [this] { return uptime(); },
       .changed = [this] { post([] {}); },
       .log_frame = [this](node_id from, bytes frame,
                           frame_credit credit) { exchange->on_frame(from, std::move(frame), std::move(credit)); },
       .link_down = [this](node_id other) { exchange->on_link_down(other); },
       .clock_reading =
           [this](node_id from, timestamp sent_at) {
             exchange->on_clock_reading(from, sent_at);
             if (supervisor) supervisor->on_region_time(sent_at);
           }}};
  exchange_options exchange_settings;
  std::vector<std::shared_ptr<const aggregate_type>> aggregates;  ///< of the main node
  node* main = nullptr;
  clock_supervisor* supervisor = nullptr;  ///< of a follower
  storage::store local_store;
  std::unique_ptr<merger> merging;
  std::unique_ptr<node> local;
  std::unique_ptr<log_exchange> exchange;
  std::unique_ptr<controller> control;

  // Of the actor:
  std::function<void(result<void>)> on_ready;  ///< set until the main node is started
  duration linking_since{};
  bool linking = false;                             ///< see status::linking
  std::optional<rejected_link> follower_with_data;  ///< see prepared_site::begins_history
  duration next_tick{};
  std::uint64_t ticks = 0;

  [[nodiscard]] bool follows() const { return prepared.role == role::follower; }
  [[nodiscard]] bool waits_as_primary() const { return prepared.resumes_as_primary || prepared.begins_history; }
  [[nodiscard]] duration uptime() const { return host.system.clock().now() - created; }

  /// Runs `action` and then a step on the actor. False if the site does not run.
  bool post(std::function<void()> action) {
    const std::lock_guard lock(mutex);
    if (!actor) return false;
    caf::anon_send(actor, run_action{[this, action = std::move(action)] {
                     if (abandoned) return;
                     action();
                     step();
                   }});
    return true;
  }

  void start_main() {
    if (!on_ready) return;
    main->start(std::exchange(on_ready, nullptr));
    if (prepared.role != role::fenced)
      merging->start(*main, *host.store.log, local.get(), follows() ? exchange->forwarding() : main->entities());
  }

  /// A follower with data is remembered until the next start, or until a sibling shows that this cluster has the log.
  [[nodiscard]] bool may_begin_history(duration waited) {
    auto linked = peers.now().accepted;
    // A follower that is starting has not read its cut yet.
    std::erase_if(linked, [](const peer& other) {
      return other.standing.role == role::follower && follow_state_of(other.standing) == follow_state::not_following;
    });
    const auto is_serving_sibling = [this](const peer& other) {
      return other.standing.region == options.region && other.standing.role == role::primary && other.standing.ready;
    };
    const auto holder = std::ranges::find_if(linked, [](const peer& other) { return other.standing.closed_ns > 0; });
    if (std::ranges::any_of(linked, is_serving_sibling)) {
      follower_with_data.reset();
    } else if (holder != linked.end() && !follower_with_data) {
      const auto message = "this primary's log is empty, but the follower " + holder->name +
                           " has data. To keep it, run `bv region promote` there. To discard it, stop the follower, "
                           "empty its data directories, and restart this node";
      follower_with_data = rejected_link{holder->name, {"region_history_differs", message}};
      host.notes({note_level::error, message});
    }
    return !follower_with_data && may_resume_as_primary(control->state(), linked, waited);
  }

  [[nodiscard]] bool has_linked() {
    const auto waited = uptime() - linking_since;
    if (prepared.begins_history) return may_begin_history(waited);
    if (!follows()) return may_resume_as_primary(control->state(), peers.now().accepted, waited);
    const auto following = exchange->status();
    return (following.lag && following.reaches_primary) || waited >= linking_wait_max;
  }

  void step() {
    // In this order, so that the controller has fenced the node for any standing that ends the wait.
    if (linking && has_linked()) linking = false;
    control->step();
    if (!linking || control->state().role != role::primary) start_main();
    publish();
    const auto pause = control->pause();
    const auto due = uptime() + pause;
    if (next_tick != duration::zero() && next_tick <= due) return;
    next_tick = due;
    const std::lock_guard lock(mutex);
    if (!actor) return;
    caf::delayed_anon_send(actor, pause, run_action{[this, tick = ++ticks] {
                             if (tick != ticks || abandoned) return;
                             next_tick = {};
                             step();
                           }});
  }

  void publish() {
    auto current = control->status();
    current.linking = linking;
    if (follower_with_data) current.rejected.push_back(*follower_with_data);
    const std::lock_guard lock(mutex);
    shown = std::move(current);
    const auto& state = control->state();
    if (state.role != role::fenced || promotions_pending(state) == 0 || kept) return;
    if (auto history = kept_history(state)) kept = std::move(history->at.cut);
  }

  result<void> make_local_node(node_options& of_main) {
    BV_ASSIGN(local_store, host.folder.open_local(of_main.cluster.has_value()));
    node_options chosen{.shards = 1,
                        .seed = derive_seed(of_main.seed, "region/local"),
                        .bounds = of_main.bounds,
                        .aggregates = {decision::make_type()},
                        .notes = of_main.notes,
                        .cluster = std::exchange(of_main.cluster, std::nullopt)};
    chosen.supervisor = supervisor = of_main.supervisor;
    merging->configure_local(chosen);
    local = std::make_unique<node>(host.system, local_store, host.time, std::move(chosen));
    return {};
  }

  /// Ends the actor, the merger and the exchange, then calls `ended`.
  void end_actors(caf::exit_reason why, std::function<void()> ended) {
    caf::actor ending;
    {
      const std::lock_guard lock(mutex);
      stopping = true;
      ending = std::exchange(actor, {});
    }
    const auto end_others = [this, ended = std::move(ended)] {
      auto all = std::make_shared<gathering>(2, [ended](const result<void>&) { ended(); });
      merging->stop([all] { all->done({}); });
      exchange->stop([all] { all->done({}); });
    };
    if (!ending) return end_others();
    ending->attach_functor([end_others] { end_others(); });
    caf::anon_send_exit(ending, why);
  }
};

site::site(site_options options, prepared_site prepared, site_host host)
    : parts_(std::make_unique<parts>(std::move(options), std::move(prepared), std::move(host))) {}

site::~site() {
  if (parts_->control && !parts_->stopping) stop_and_wait();
  if (!parts_->local || parts_->abandoned) return;
  if (!parts_->stopping) parts_->local->stop_and_wait();  // the site was never attached
  // Closing completes the journal's pending writes and reports them to the node, which must therefore still exist.
  if (const auto closed = parts_->local_store.close(); !closed)
    parts_->host.notes({note_level::warning, "cannot close the local cluster's store: " + describe(closed.error())});
  parts_->local.reset();
}

result<void> site::configure(node_options& options) {
  auto& self = *parts_;
  const auto& state = self.prepared.stored;
  for (const auto& made : state.record)
    if (!made.planned) set_forced_promotion(options.settings, {made.epoch, timestamp{made.cut_ns}});
  if (options.cluster)
    options.cluster->founded.region_role =
        self.follows() ? frames::region_role::follower : frames::region_role::primary;
  self.aggregates = options.aggregates;
  self.exchange_settings = {
      .name = link_name(self.options.node, self.options.region),
      .seed = derive_seed(options.seed, "region/exchange"),
      .send = [&links = self.host.links](node_id to,
                                         bytes frame) { return links.send(to, seal(channel::log, std::move(frame))); },
      .rejects_writes = !self.options.forwards_writes,
      .always_forwarded_types = identity_types(options),
      .primary_url = state.other_url,
      .notes = self.host.notes};
  self.merging = std::make_unique<merger>(self.host.system, self.host.time, self.host.folder.cell(backlog_cell),
                                          merger_options{.region_number = self.options.number,
                                                         .follows = self.follows(),
                                                         .seed = derive_seed(options.seed, "region/merger"),
                                                         .notes = self.host.notes});
  self.merging->configure_main(options);
  if (state.role == role::fenced && !mutated("fence-lost-at-restart")) options.passive = fenced_error(state);
  if (!self.follows()) return {};
  options.mirror = &self.host.folder.cell(cut_cell);
  return self.make_local_node(options);
}

void site::attach(node& main) {
  auto* const self = parts_.get();
  const auto& host = self->host;
  self->main = &main;
  self->exchange = std::make_unique<log_exchange>(host.system, main, host.time, std::move(self->exchange_settings));
  const auto restart = [self](const std::string& reason) {
    // The host waits for the requests in flight before it stops the site.
    if (self->follows()) self->exchange->stop([] {});
    self->host.restart(reason);
  };
  std::string types;
  for (const auto& type : self->aggregates) types += type->contract().name() + " ";
  self->control = std::make_unique<controller>(
      controller::environment{.options = self->options,
                              .types = std::move(types),
                              .time = host.time,
                              .cell = host.folder.cell(state_cell),
                              .addresses = host.folder.cell(addresses_cell),
                              .journal = *host.store.log,
                              .main = main,
                              .cluster = cluster_node(),
                              .links = host.links,
                              .peers = self->peers,
                              .exchange = *self->exchange,
                              .notes = host.notes,
                              .uptime = [self] { return self->uptime(); },
                              .post = [self](std::function<void()> action) { self->post(std::move(action)); },
                              .restart = restart},
      self->prepared.stored);
  self->linking = self->follows() || self->waits_as_primary();
  self->publish();
}

result<void> site::start(std::function<void(result<void>)> ready) {
  auto& self = *parts_;
  const auto name = link_name(self.options.node, self.options.region);
  const auto addresses = self.host.folder.cell(addresses_cell).read().value_or(std::nullopt);  // they are learned again
  self.peers.set_gate({self.follows(), addresses.value_or(bytes()), self.options.nodes});
  BV_TRY(self.host.links.start({.node = link_id(name),
                                .cluster = link_id(self.options.deployment).value,
                                .name = name,
                                .address = self.options.address,
                                .feature_level = own_feature_level()},
                               self.peers));
  self.host.links.connect(self.options.nodes);
  if (self.local)
    self.local->start([notes = self.host.notes](const result<void>& started) {
      if (!started) notes({note_level::error, "the local cluster cannot start: " + describe(started.error())});
    });
  self.on_ready = std::move(ready);
  self.linking_since = self.uptime();
  if (!self.waits_as_primary()) self.start_main();
  {
    const std::lock_guard lock(self.mutex);
    self.actor = self.host.system.spawn<site_actor>();
  }
  self.post([] {});
  return {};
}

region::role site::role() const { return parts_->prepared.role; }

gateway& site::entities() { return parts_->follows() ? parts_->merging->entities() : parts_->main->entities(); }

node& site::cluster_node() { return parts_->local ? *parts_->local : *parts_->main; }

region::status site::status() const {
  std::unique_lock lock(parts_->mutex);
  auto shown = parts_->shown;
  lock.unlock();
  const auto following = parts_->exchange->status();
  shown.sent_bytes = following.sent_bytes;
  shown.received_bytes = following.received_bytes;
  shown.outbox_pending = parts_->merging->pending();
  shown.last_reseed = following.last_reseed;
  if (!parts_->follows()) return shown;
  // The rest may be a standing's interval old.
  shown.self.lag = following.lag.value_or(parts_->uptime());
  if (following.lag) shown.self.closed = following.closed;
  return shown;
}

void site::operate(const operation_request& request, std::function<void(result<operation_plan>)> done) {
  std::unique_lock lock(parts_->mutex);
  const auto kept = parts_->kept;
  lock.unlock();
  const auto lost = request.kind == operation_kind::rejoin && kept
                        ? preview_export(*parts_->host.store.log, *kept, parts_->aggregates)
                        : operation_plan{};
  if (!lost) return done(failure(lost.error()));
  const auto run = [self = parts_.get(), request, lost = *lost, done] {
    self->control->step();  // the last one may have preceded the node's start
    std::vector<std::string_view> notices;
    for (const auto& type : self->aggregates)
      if (const auto notice = type->failover().promotion_notice; !notice.empty()) notices.push_back(notice);
    auto plan = self->control->operate(request, notices);
    if (plan) {
      plan->lost_commands = lost.lost_commands;
      plan->steps.insert(plan->steps.end(), lost.steps.begin(), lost.steps.end());
    }
    self->publish();
    done(std::move(plan));
  };
  if (!parts_->post(run)) done(failure(error_kind::unavailable, "stopping", "the node is starting or stopping"));
}

void site::stop(std::function<void()> stopped) {
  parts_->end_actors(caf::exit_reason::user_shutdown, [self = parts_.get(), stopped = std::move(stopped)] {
    self->host.links.stop();
    if (self->abandoned) return;
    // Only a cluster member that has started ends the requests that wait for a leader.
    if (std::exchange(self->on_ready, nullptr)) {
      self->main->fence({error_kind::unavailable, "stopping", "the node is stopping"});
      self->main->start([](const result<void>&) {});
    }
    if (!self->local) return stopped();
    self->local->stop(stopped);
  });
}

void site::stop_and_wait() {
  std::promise<void> stopped;
  stop([&] { stopped.set_value(); });
  stopped.get_future().wait();
}

void site::abandon(std::function<void()> gone) {
  parts_->abandoned = true;
  parts_->host.links.stop();
  auto all =
      std::make_shared<gathering>(parts_->local ? 2 : 1, [gone = std::move(gone)](const result<void>&) { gone(); });
  parts_->end_actors(caf::exit_reason::kill, [all] { all->done({}); });
  if (parts_->local) parts_->local->abandon([all] { all->done({}); });
}

}  // namespace bv::runtime::region
