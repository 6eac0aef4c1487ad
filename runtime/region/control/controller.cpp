// What a node does in every role: it listens, stores, tells the others, and restarts.
#include "runtime/region/control/controller.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/mirror/mirror.hpp"
#include "runtime/node/node.hpp"
#include "runtime/region/control/operations.hpp"
#include "runtime/region/follow/log_exchange.hpp"

namespace bv::runtime::region {
namespace {

bool has_started(const node& main) {
  const auto health = main.health();
  return health || health.error().code == "region_catching_up";
}

/// The stored URL stays while any node has it, because the nodes of a region may have different ones.
std::string other_url_of(const situation& now) {
  std::string found;
  for (const auto& other : now.peers) {
    if (other.standing.region == now.self.region || other.standing.url.empty()) continue;
    if (found.empty() || other.standing.url == now.state.other_url) found = other.standing.url;
  }
  if (!found.empty()) return found;
  const bool recorded = now.state.other_url.empty() && !now.state.record.empty() && !promoted_here(now.state);
  return recorded ? now.state.record.back().url : now.state.other_url;
}

}  // namespace

standing identity_of(const site_options& options) {
  return {.deployment = options.deployment,
          .region = options.region,
          .number = options.number,
          .node = options.node,
          .shards = options.shards,
          .feature_level = own_feature_level(),
          .url = options.url};
}

controller::controller(environment env, stored state)
    : env_(std::move(env)), started_as_(state.role), state_(std::move(state)), self_(identity_of(env_.options)) {
  BV_ASSERT(state_.step == step::none, "a node starts before its role change is complete");
  self_.types = env_.types;
  describe_self();
}

void controller::step() {
  if (!exchanging_ && !restarting() && has_started(env_.main)) {
    exchanging_ = true;
    env_.exchange.start();
  }
  seen_ = env_.peers.now();
  reject_second_cluster(self_, seen_);
  // A write that fails is repeated in the next step.
  if (seen_.addresses != stored_addresses_ && env_.addresses.write(seen_.addresses))
    stored_addresses_ = seen_.addresses;
  // prepare() relies on the record that a step was planned with.
  if (state_.step == step::none) listen();
  settle_role();
  describe_self();
  if (!restarting() && started_as_ == role::fenced) act_as_fenced();
  if (!restarting() && started_as_ == role::follower) act_as_follower();
  if (!restarting()) finish_operations();
  if (!save()) return;
  describe_self();
  send_standing();
  if (started_as_ == role::follower) env_.exchange.set_peers(follow_peers_of(now()));
  report_rejections();
  restart_when_heard();
}

duration controller::pause() const {
  const auto running = [](const operation& last) { return last.id != 0 && last.state == operation_state::running; };
  const bool starting = !self_.ready && env_.uptime() < linking_time;
  return starting || restarting() || running(state_.handover) || running(state_.rejoin) ? busy_interval
                                                                                        : standing_interval;
}

result<operation_plan> controller::operate(const operation_request& request,
                                           std::span<const std::string_view> promotion_notices) {
  if (restarting()) return failure(error_kind::conflict, "region_busy", "the node is changing its role; retry shortly");
  auto planned = plan_operation(request, now(), promotion_notices);
  if (!planned && planned.error().kind == error_kind::unavailable && env_.uptime() < linking_time)
    return failure(error_kind::unavailable, "recovering", "the node is connecting to the others; retry shortly");
  BV_ASSIGN(auto plan, std::move(planned));
  if (request.dry_run) plan.id = 0;
  if (request.dry_run || plan.id != 0) return plan;

  const auto now_ms = std::max<std::int64_t>(env_.time.now().ns, 0) / duration{std::chrono::milliseconds{1}}.count();
  plan.id = std::max({static_cast<std::uint64_t>(now_ms), state_.handover.id + 1, state_.rejoin.id + 1});
  const operation started{
      .id = plan.id,
      .kind = request.kind,
      .epoch = record_epoch(state_),
      .node = link_name(self_.node, self_.region),
      .state = cancels_handover(request, state_) ? operation_state::done : operation_state::running};
  auto next = state_;
  if (is_handover(request.kind)) {
    next.handover = started;
    next.caught_up = false;
    next.role = role_by_record(next);
  } else {
    next.rejoin = started;
    if (request.kind == operation_kind::reseed) next.step = step::reseed;
  }
  BV_TRY(write_state(env_.cell, next));
  state_ = std::move(next);
  env_.notes({note_level::info, "starting the operation '" + std::string(name_of(request.kind)) + "'"});
  return plan;
}

region::status controller::status() const { return status_of(now(), rejected_, env_.uptime() >= linking_time); }

frames::charter controller::members() const {
  const auto* const known = env_.cluster.members();
  if (!known) return {};
  const auto view = known->now();
  frames::charter current{.cluster = view->state.cluster, .replicas = view->state.replicas};
  for (const auto& member : view->state.nodes)
    if (member.standing != members::standing::leaving && member.standing != members::standing::parting)
      current.founders.push_back(introduction_of(member));
  return current;
}

void controller::listen() {
  for (const auto& other : seen_.accepted) {
    const auto known_rejoin = state_.rejoin.id;
    unsaved_ = adopt(state_, other.standing) || unsaved_;
    const bool reseeds = state_.rejoin.id != known_rejoin && state_.rejoin.kind == operation_kind::reseed &&
                         other.standing.rejoin.state == operation_state::running;
    if (reseeds && follow_state_of(self_) == follow_state::diverged) state_.step = step::reseed;
  }
  if (auto url = other_url_of(now()); url != state_.other_url) {
    state_.other_url = std::move(url);
    unsaved_ = true;
  }
}

void controller::settle_role() {
  if (attempt_.id != state_.handover.id) attempt_ = {.id = state_.handover.id, .since = env_.uptime()};
  if (state_.step == step::reseed) plan_restart("setting the log aside to copy it again");
  // A node that is new in its region hears of promotions that its log is not affected by.
  const bool is_follower = state_.role == role::follower;
  if (promotions_pending(state_) > 0 && state_.step == step::none &&
      (is_follower ? !promoted_here(state_) : promoted_here(state_) && !missed_own_promotion())) {
    state_.epoch = record_epoch(state_);
    unsaved_ = true;
    // The invoice series and the payment hold are taken from the record at a start.
    if (!is_follower && !std::ranges::all_of(state_.record, &promotion::planned))
      plan_restart("this node has learned of an earlier forced promotion");
  }
  if (const auto wanted = role_by_record(state_); wanted != state_.role) {
    state_.role = wanted;
    state_.caught_up = false;
    unsaved_ = true;
  }
  if (state_.role == started_as_) return;
  BV_ASSERT(state_.role != role::follower && started_as_ != role::follower, "a running node starts or stops following");
  if (state_.role == role::primary) return plan_restart("the handover has ended without a promotion");
  const auto why = fenced_error(state_);
  env_.main.fence(why);
  plan_restart(why.message);
}

void controller::describe_self() {
  self_.role = state_.role;
  self_.ready = !restarting() && exchanging_ && env_.main.ready() && env_.cluster.ready();
  self_.epoch = state_.epoch;
  self_.record_epoch = record_epoch(state_);
  self_.handover = state_.handover;
  self_.rejoin = state_.rejoin;
  self_.seat = state_.seat;
  self_.caught_up = state_.caught_up;
  self_.final_cut = handover_open(state_) ? attempt_.own_final_cut : bytes();
  self_.history = std::max(state_.epoch, env_.main.events().epoch());
  const auto copy = std::ranges::find_if(seen_.rejected, [](const rejected_link& link) {
    return !link.name.empty() && link.reason.code == second_copy_code;
  });
  self_.second_copy = copy == seen_.rejected.end() ? problem{} : copy->reason;
  self_.members.clear();
  self_.used_feature_level = own_feature_level();
  if (const auto* const known = env_.cluster.members()) {
    const auto view = known->now();
    self_.cluster = known->founded().cluster;
    self_.partial_copies = view->state.partial;
    if (view->version > 0) self_.used_feature_level = members::feature_level(view->state);
    for (const auto& member : members().founders) self_.members.push_back(member.name);
  } else {
    self_.cluster = link_id(link_name(self_.node, self_.region)).value;
    self_.members.push_back(self_.node);
  }
  if (started_as_ == role::follower) describe_follower();
}

void controller::describe_follower() {
  const auto following = exchanging_ ? env_.exchange.status() : follow_status{};
  self_.follow_state = static_cast<std::uint8_t>(following.state);
  self_.follow_problem = following.problem ? problem{following.problem->code, following.problem->message} : problem{};
  self_.source = following.source;
  self_.reaches_primary = following.reaches_primary;
  self_.closed_ns = following.closed.ns;
  // The exchange reports the stored cut only after its first turn.
  if (exchanging_ && self_.closed_ns == 0)
    if (const auto stored_cut = env_.main.mirrored()->applied(); stored_cut.causal)
      self_.closed_ns = stored_cut.time.ns;
  self_.lag_ms = following.lag ? *following.lag / std::chrono::milliseconds{1} : -1;
  self_.detached = attempt_.detached_since && following.detached;
  self_.applied.clear();
  // At time 0, only the indexes distinguish the cut of a log without records from no cut.
  if (!self_.detached && (!exchanging_ || self_.closed_ns != 0)) return;
  const auto applied = env_.main.mirrored()->applied();
  if (!applied.causal) return;
  for (const auto index : applied.last) self_.applied.push_back(index.value);
}

void controller::finish_operations() {
  for (auto* const last : {&state_.handover, &state_.rejoin}) {
    if (last->id == 0 || last->state != operation_state::running) continue;
    const auto progress = progress_of(*last, now(), env_.uptime() >= linking_time);
    if (progress.state == operation_state::running) continue;
    last->state = progress.state;
    last->failure = progress.failure;
    unsaved_ = true;
  }
}

void controller::plan_restart(std::string reason) {
  if (restarting()) return;
  unsaved_ = true;
  restart_since_ = env_.uptime();
  restart_reason_ = std::move(reason);
}

bool controller::save() {
  if (!unsaved_) return true;
  const auto written = write_state(env_.cell, state_);
  if (!written && !save_failed_)
    env_.notes({note_level::error, "cannot store the region role, and will retry: " + describe(written.error())});
  unsaved_ = save_failed_ = !written;
  return written.has_value();
}

void controller::send_standing() {
  BV_ASSERT(!unsaved_, "a standing shows a state that is not stored");
  auto recipients = seen_.linked;
  for (const auto& other : seen_.accepted) recipients.push_back(other.id);
  // A timer may fire slightly early.
  const bool due = env_.uptime() - sent_at_ > standing_interval - busy_interval;
  if (!due && recipients == greeted_ && !is_news(sent_, self_)) return;
  greeted_ = std::move(recipients);
  sent_ = self_;
  sent_.clock_ns = env_.time.now().ns;
  sent_at_ = env_.uptime();
  const auto frame = seal(channel::standing, encode(sent_));
  for (const auto id : seen_.linked) {
    const auto other = std::ranges::find(seen_.accepted, id, &peer::id);
    const bool lacks_record = other != seen_.accepted.end() && other->standing.record_epoch < self_.record_epoch;
    if (lacks_record) sent_.record = state_.record;
    env_.links.send(id, lacks_record ? seal(channel::standing, encode(sent_)) : frame);
  }
}

void controller::report_rejections() {
  auto rejected = seen_.rejected;
  for (const auto& other : seen_.accepted) {
    if (auto conflict = find_conflict(self_, other.standing)) rejected.push_back({other.name, *std::move(conflict)});
    const auto& copy = other.standing.second_copy;
    if (!copy.code.empty() && std::ranges::count(rejected, copy, &rejected_link::reason) == 0)
      rejected.push_back({{}, copy});
  }
  for (const auto& link : rejected)
    if (std::ranges::find(rejected_, link) == rejected_.end())
      env_.notes({note_level::error, "a region link is rejected: " + link.reason.code + ": " + link.reason.message});
  rejected_ = std::move(rejected);
}

/// The restart ends the links. Siblings that have heard why restart at the same time, instead of after this node.
void controller::restart_when_heard() {
  if (restart_reason_.empty() || !restart_since_) return;
  const auto has_heard = [&](const peer& other) {
    const auto& heard = other.standing;
    return heard.region != self_.region || other.silent ||
           (heard.record_epoch >= self_.record_epoch && heard.handover.id >= self_.handover.id &&
            heard.rejoin.id >= self_.rejoin.id);
  };
  if (std::ranges::all_of(seen_.accepted, has_heard) || env_.uptime() - *restart_since_ >= standing_interval)
    env_.restart(std::exchange(restart_reason_, {}));
}

}  // namespace bv::runtime::region
