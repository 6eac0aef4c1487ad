#include "protocols/mqtt/domain/rules/decision.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {
namespace {

/// Beyond this, decisions wait for the read model.
constexpr std::size_t recent_rows_bytes_max = std::size_t{32} << 20U;
/// One more operation can add three times the largest packet, and a record must fit into a frame of 32 MiB.
constexpr std::size_t decision_bytes_max = std::size_t{3} << 20U;
/// What a resumed session gets without asking. Most have no more.
constexpr std::uint16_t first_fetch_count = 16;

broker::row_state totals_of(const session_store& store, const broker::batch& limits, timestamp now) {
  auto totals =
      store.rows().value_or(broker::row_state{.unindexed_through = store.sessions().empty() ? 0 : store.epoch(),
                                              .queue_bytes = default_queue_bytes,
                                              .queue_age_seconds = default_queue_age_s,
                                              .sweep = {.started_at = now}});
  if (limits.queue_bytes > 0) totals.queue_bytes = limits.queue_bytes;
  if (limits.queue_age_seconds > 0) totals.queue_age_seconds = limits.queue_age_seconds;
  return totals;
}

filter_shapes& shapes_of(partition_state& partition, row_map& rows) {
  if (!partition.shapes) partition.shapes.emplace(rows.get(row_key::shapes).value_or(""));
  return *partition.shapes;
}

/// As the router combines the subscriptions of a session.
bool choose_delivery(const broker::session& session, broker::entry& entry,
                     std::span<const stored_queues::source> sources) {
  auto& [stored, delivery] = entry;
  for (const auto& [filter, position] : sources) {
    const auto* const subscription = position->ended ? &*position->ended : session.subscriptions.find(filter);
    if (!subscription || (subscription->no_local && stored.sender == session.number)) continue;
    delivery.qos = std::max(delivery.qos, std::min(subscription->qos, stored.message.qos));
    delivery.retain = delivery.retain || (stored.message.retain && subscription->retain_as_published);
    if (subscription->identifier != 0) delivery.identifiers.push_back(subscription->identifier);
  }
  return delivery.qos > 0;
}

}  // namespace

void partition_state::forget_rows() {
  if (store.rows()) recent.forget_through(store.rows()->change);
  shapes.reset();
}

result<const runtime::projection_view*> rows_for_decision(partition_state& partition, const runtime::context& ctx) {
  const auto last_change = partition.store.rows() ? partition.store.rows()->change : 0;
  if (last_change == 0) return nullptr;
  const auto* const view = ctx.known.own_shard_rows(rows_model, ctx.self);
  BV_ASSIGN(const auto progress,
            view ? view->get(row_key::prefix_of(ctx.self).append(row_key::progress)) : std::optional<bytes>());
  const auto applied = row_from<std::uint64_t>(progress);
  // It is ahead if this node no longer leads, and it can fall back when a rebuilt table takes over.
  const bool is_usable = view && applied >= partition.recent.base() && applied <= last_change;
  if (is_usable) partition.recent.forget_through(applied);
  if (view && mutated("mqtt-decided-on-stale-rows")) return view;
  if (is_usable && partition.recent.size_bytes() <= recent_rows_bytes_max) return view;
  return failure(
      {error_kind::overloaded, "overloaded", "the read model 'mqtt_rows' is catching up; retry shortly", {}, 100});
}

decision::decision(partition_state& partition, const runtime::projection_view* stored, broker::batch limits,
                   const runtime::context& ctx)
    : store_(partition.store),
      ctx_(ctx),
      event_(before_outcomes(ctx.now, std::move(limits))),
      totals_(totals_of(store_, event_.batch, ctx.now)),
      rows_(stored, row_key::prefix_of(ctx.self), partition.recent, totals_),
      usage_(rows_),
      shapes_(shapes_of(partition, rows_)),
      queues_(rows_, totals_, usage_, shapes_, event_),
      change_(partition.store, event_, *this) {
  event_.enables_rows = !store_.rows();
  if (event_.enables_rows) event_.partition = partition_with_id(ctx.self.id()).value_or(main_partition);
  change_.begin();
}

bool decision::is_full() const { return rows_.work_bytes() >= decision_bytes_max; }

const broker::session* decision::session_of(const broker::operation& operation) const {
  const auto* const session = store_.find_session(operation.session);
  return session && session->epoch == operation.epoch ? session : nullptr;
}

bytes decision::queue_of(const broker::operation& operation, std::string_view group) const {
  if (const auto found = store_.groups().find(group); found != store_.groups().end())
    return found->second.diverted ? row_key::group_queue(group) : bytes();
  const auto* const session = session_of(operation);
  return session && session->diverted ? row_key::session_queue(session->number) : bytes();
}

bool decision::is_indexed(const broker::session& session) const {
  return session.number <= totals_.unindexed_after || session.number > totals_.unindexed_through;
}

operation_result decision::apply(broker::operation operation) {
  const auto rejection = std::visit(
      [&](auto& action) -> std::optional<reason> {
        if constexpr (requires { this->prepare(operation, action); })
          return prepare(operation, action);
        else
          return std::nullopt;
      },
      operation.action);
  if (rejection) operation.action = broker::reject{static_cast<std::uint8_t>(*rejection)};
  return change_.step(event_.batch.operations.emplace_back(std::move(operation)));
}

operation_result decision::add(broker::operation operation) {
  operation.added = true;
  return apply(std::move(operation));
}

void decision::perform(broker::operation operation) {
  operation.added = false;
  const auto* const session = apply(std::move(operation)).opened;
  if (!session || !is_spilled(*session)) return;
  broker::fetch first{.count = std::min(first_fetch_count, session->receive_max)};
  // Retained messages that are still to be sent precede what came after their subscription.
  for (const auto& subscription : session->subscriptions)
    if (subscription.retained_through != 0 && (first.through == 0 || subscription.retained_through < first.through))
      first.through = subscription.retained_through;
  add({session->number, session->epoch, std::move(first)});
}

void decision::relay(broker::sequenced message) { add({.action = broker::relayed{std::move(message)}}); }

void decision::remove_session(std::string_view client_id) {
  if (auto parked = find_parked(client_id)) restore(*std::move(parked));
  if (const auto* const session = store_.find_session(client_id)) add({session->number, session->epoch, broker::end{}});
}

std::optional<reason> decision::prepare(const broker::operation&, const broker::open& action) {
  if (action.companion_of != 0 || store_.find_session(action.client_id)) return std::nullopt;
  if (auto parked = find_parked(action.client_id)) {
    if (!change_.has_room({}, size_bytes(*parked), false)) return reason::quota_exceeded;
    restore(*std::move(parked));
  } else if (!action.quota.empty() && action.expiry_seconds > 0 && !action.resumes_only) {
    if (usage_[row_key::usage(action.quota)].session_bytes >= event_.batch.quota_bytes) return reason::quota_exceeded;
  }
  return std::nullopt;
}

std::optional<reason> decision::prepare(const broker::operation& operation, broker::send& action) {
  const auto* const sender = action.message.retain ? session_of(operation) : nullptr;
  if (!sender || sender->quota.empty()) return std::nullopt;
  action.quota = sender->quota;
  if (!action.strict || store_.partition() != main_partition) return std::nullopt;
  const bool fits = fits_quota({.message = action.message, .quota = action.quota},
                               find_retained(row_key::retained(action.message.topic)));
  return fits ? std::nullopt : std::optional(reason::quota_exceeded);
}

std::optional<reason> decision::prepare(const broker::operation& operation, const broker::add_subscription& action) {
  const auto* const session = session_of(operation);
  if (!session || !is_routed(*session, action.subscription)) return std::nullopt;
  // A principal could otherwise park sessions of any size, one after the other.
  const bool is_over_quota = !session->quota.empty() && !session->subscriptions.find(action.subscription.filter) &&
                             usage_[row_key::usage(session->quota)].session_bytes >= event_.batch.quota_bytes;
  if (is_over_quota || !shapes_.admits(unshared(action.subscription.filter))) return reason::quota_exceeded;
  return std::nullopt;
}

/// A node that did not know of the rows yet has offered retained messages of the state. Its client must reconnect.
std::optional<reason> decision::prepare(const broker::operation& operation, const broker::assign& action) {
  const auto* const session = session_of(operation);
  const auto is_retained = [](const broker::delivery& delivery) { return !delivery.retained_topic.empty(); };
  if (session && std::ranges::any_of(action.deliveries, is_retained))
    add({operation.session, operation.epoch, broker::close{true, session->expiry_seconds}});
  return std::nullopt;
}

std::optional<reason> decision::prepare(const broker::operation& operation, const broker::divert& action) {
  if (totals_.unindexed_after < totals_.unindexed_through) return reason::server_busy;
  if (!queue_of(operation, action.group).empty()) return reason::unspecified_error;
  if (store_.groups().contains(action.group)) {
    queues_.join(row_key::group_queue(action.group), unshared(action.group), {});
  } else if (const auto* const session = session_of(operation)) {
    for (const auto& subscription : session->subscriptions)
      if (is_queued(*session, subscription))
        queues_.join(row_key::session_queue(session->number), subscription.filter, session->quota);
  }
  return std::nullopt;
}

std::optional<reason> decision::prepare(const broker::operation& operation, broker::spill& action) {
  const auto queue = queue_of(operation, action.group);
  if (queue.empty()) return reason::unspecified_error;
  // Another node may have spilled or assigned some of the messages.
  if (const auto found = store_.groups().find(action.group); found != store_.groups().end()) {
    const auto& group = found->second;
    if (group.queued_through != action.queued_through) return reason::unspecified_error;
    std::erase_if(action.entries, [&](const broker::entry& entry) {
      return !is_in_memory_queue(group, entry.message.sequence) && !group.returned.contains(entry.message.sequence);
    });
    queues_.prepend(queue, action.group, {}, action.entries);
  } else {
    const auto& session = *session_of(operation);
    if (session.queued_through != action.queued_through) return reason::unspecified_error;
    std::erase_if(action.entries, [&](const broker::entry& entry) {
      if (entry.delivery.packet_id == 0) return !is_in_memory_queue(session, entry.message.sequence);
      const auto delivery =
          std::ranges::find(session.deliveries, entry.delivery.packet_id, &broker::delivery::packet_id);
      return delivery == session.deliveries.end() || !needs_message(*delivery);
    });
    if (!mutated("mqtt-spilled-messages-lost"))
      queues_.prepend(queue, session.client_id, session.quota, action.entries);
    std::erase_if(action.entries, [](const broker::entry& entry) { return entry.delivery.packet_id == 0; });
  }
  for (auto& entry : action.entries) entry.message.message = {};
  return std::nullopt;
}

std::optional<reason> decision::prepare(const broker::operation& operation, broker::fetch& action) {
  const auto queue = queue_of(operation, action.group);
  if (queue.empty()) return reason::unspecified_error;
  action.entries.clear();
  action.exhausted = false;
  if (const auto found = store_.groups().find(action.group); found != store_.groups().end()) {
    // For a group, the node names the diversion whose queue in memory it found empty.
    if (found->second.queued_through != operation.epoch) return reason::unspecified_error;
    queues_.take(queue, action.group, action,
                 [](broker::entry&, std::span<const stored_queues::source>) { return true; });
    return std::nullopt;
  }
  const auto& session = *session_of(operation);
  if (session.lease == 0) return reason::session_taken_over;
  queues_.take(queue, session.client_id, action, std::bind_front(choose_delivery, std::cref(session)));
  return std::nullopt;
}

void decision::on_route_changed(const broker::session& session, std::string_view filter, bool added) {
  if (!is_indexed(session)) return;
  queues_.change_route(unshared(filter), added);
  if (is_shared(filter)) {
    if (!added && !store_.groups().contains(filter)) queues_.close(row_key::group_queue(filter));
  } else if (session.diverted) {
    const auto queue = row_key::session_queue(session.number);
    added ? queues_.join(queue, filter, session.quota)
          : queues_.leave(queue, session.client_id, *session.subscriptions.find(filter));
  }
}

void decision::on_session_ending(const broker::session& session) {
  if (session.diverted) queues_.close(row_key::session_queue(session.number));
}

std::vector<broker::event> decision::finish(bool is_timer) && {
  auto routes = queues_.flush();
  usage_.flush();
  const auto written_bytes = rows_.work_bytes();
  if (sweeps_) continue_sweep(routes);
  auto rows = rows_.finish(sweeps_);
  if (rows) totals_.written_bytes += std::min(written_bytes, rows->rows.size());
  const bool changes_routes = !routes.empty() || sweeps_;
  if (changes_routes) ++totals_.route_change;
  if (event_.enables_rows || totals_ != store_.rows()) event_.rows = totals_;
  change_.take_row_state();

  std::vector<broker::event> events;
  if (has_originals_ && store_.is_partitioned())
    events.emplace_back(broker::published{std::move(event_)});
  else if (is_timer)
    events.emplace_back(broker::timer_fired{std::move(event_)});
  else
    events.emplace_back(std::move(event_));
  if (changes_routes) events.emplace_back(broker::routes_changed{totals_.route_change, std::move(routes)});
  if (rows) events.emplace_back(*std::move(rows));
  return events;
}

}  // namespace bv::mqtt
