// Parked sessions, retained messages, and what the timer does to the rows.
#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/decision.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {
namespace {

/// Of one step of a sweep or a migration.
constexpr std::size_t upkeep_bytes_max = std::size_t{512} << 10U;
constexpr std::size_t due_rows_max = 512;

template <class Value>
std::optional<Value> decoded(const std::optional<bytes>& stored) {
  Value value;
  return stored && broker::decode(*stored, value) ? std::optional(std::move(value)) : std::nullopt;
}

bool is_migrating(const session_store& store) {
  return store.rows()->unindexed_after < store.rows()->unindexed_through || !store.retained().empty();
}

}  // namespace

timestamp next_upkeep(const session_store& store) {
  constexpr duration between_sweep_steps = std::chrono::milliseconds{20};
  if (!store.rows()) return {};
  if (is_migrating(store)) return timestamp{1};
  const auto& sweep = store.rows()->sweep;
  return earlier_of(store.rows()->due_at, sweep.running ? sweep.stepped_at + between_sweep_steps : timestamp{});
}

/// Retention asks when the oldest event that the rows need has expired, or when the shard's log is too large. In the
/// second case another tenant may be the cause, so a large partition does not follow each request.
bool should_sweep(const broker::row_state& rows, timestamp now) {
  const duration pause = std::min<duration>(std::chrono::minutes{10} * (rows.size_bytes >> 20U), std::chrono::days{7});
  return rows.change > 0 && !rows.sweep.running &&
         (rows.written_bytes >= rows.size_bytes || now - rows.sweep.started_at >= pause);
}

std::optional<broker::session> decision::find_parked(std::string_view client_id) {
  return totals_.sessions == 0 ? std::nullopt : decoded<broker::session>(rows_.get(row_key::session(client_id)));
}

void decision::on_parked(const broker::session& session) {
  const auto key = row_key::session(session.client_id);
  rows_.replace(key, std::nullopt, broker::encode(session));
  rows_.add_due(deadline_of(session), key);
  if (!session.quota.empty()) usage_[row_key::usage(session.quota)].session_bytes += size_bytes(session);
  ++totals_.sessions;
}

void decision::restore(broker::session parked) {
  const auto key = row_key::session(parked.client_id);
  rows_.set(key, std::nullopt);
  rows_.remove_due(deadline_of(parked), key);
  if (!parked.quota.empty()) usage_[row_key::usage(parked.quota)].session_bytes -= size_bytes(parked);
  --totals_.sessions;
  add({.action = broker::restore{std::move(parked)}});
}

std::optional<broker::sequenced> decision::find_retained(const bytes& key) {
  return totals_.retained == 0 ? std::nullopt : decoded<broker::sequenced>(rows_.get(key));
}

bool decision::fits_quota(const broker::sequenced& message, const std::optional<broker::sequenced>& before) {
  if (message.quota.empty() || message.message.payload.empty()) return true;
  const auto needed = size_bytes(message), freed = before && before->quota == message.quota ? size_bytes(*before) : 0;
  return needed <= freed || usage_[row_key::usage(message.quota)].retained_bytes + needed - freed <= quota_bytes_limit;
}

/// `message` is null to remove it.
void decision::set_retained(const bytes& key, const std::optional<broker::sequenced>& before,
                            const broker::sequenced* message) {
  if (before) {
    if (expiry_of(*before) != timestamp{}) rows_.remove_due(expiry_of(*before), key);
    if (!before->quota.empty()) usage_[row_key::usage(before->quota)].retained_bytes -= size_bytes(*before);
    --totals_.retained;
  }
  if (message) {
    if (expiry_of(*message) != timestamp{}) rows_.add_due(expiry_of(*message), key);
    if (!message->quota.empty()) usage_[row_key::usage(message->quota)].retained_bytes += size_bytes(*message);
    ++totals_.retained;
  }
  rows_.replace(key, before ? std::optional(broker::encode(*before)) : std::nullopt,
                message ? std::optional(broker::encode(*message)) : std::nullopt);
}

/// Beyond its quota, a message is only delivered. The one before it is removed, because it is no longer true.
void decision::on_message(const broker::message& message, const message_origin& origin) {
  if (origin.is_copy) return;
  has_originals_ = has_originals_ || origin.relayed_from == 0;
  queues_.append(message, origin);
  if (!message.retain || store_.partition() != main_partition) return;
  const auto key = row_key::retained(message.topic);
  const auto before = find_retained(key);
  const broker::sequenced kept{message, origin.sequence, origin.at, origin.sender, std::string(origin.quota)};
  const bool fits = fits_quota(kept, before);
  if (!fits) add_notice(event_, broker::notice_kind::not_retained, message.topic);
  set_retained(key, before, fits && !message.payload.empty() ? &kept : nullptr);
}

void decision::keep_up() {
  if (totals_.due_at != timestamp{} && totals_.due_at <= event_.at) handle_due_rows();
  migrate();
  sweeps_ = totals_.sweep.running;
}

void decision::handle_due_rows() {
  const auto prefix_size = row_key::due({}, {}).size();
  const bytes end(1, row_key::due_kind + 1);
  const auto time_of = [](bytes_view key) {
    return timestamp{static_cast<std::int64_t>(storage::decoder(key.substr(1)).key64())};
  };
  for (const auto& due : rows_.scan(row_key::due(totals_.due_at, {}), end, due_rows_max)) {
    if (time_of(due.key) > event_.at || is_full()) break;
    const auto key = due.key.substr(prefix_size);
    if (key.front() == row_key::stream_kind) {
      rows_.set(due.key, std::nullopt);
      queues_.trim(key);
    } else if (key.front() == row_key::message_kind) {
      // A will of this step may have displaced the message.
      if (rows_.get(due.key)) queues_.expire(due.value, key);
    } else if (key.front() == row_key::retained_kind) {
      // A will of this step may have replaced the message.
      if (rows_.get(due.key)) set_retained(key, find_retained(key), nullptr);
    } else if (auto parked = find_parked(key.substr(1))) {
      restore(*std::move(parked));  // this publishes its will, or ends it
      if (const auto* const session = store_.find_session(key.substr(1)))
        add({session->number, session->epoch, broker::park{}});
    }
    if (key.front() != row_key::stream_kind) rows_.set(due.key, std::nullopt);
  }
  const auto next = rows_.scan(row_key::due(totals_.due_at, {}), end, 1);
  totals_.due_at = next.empty() ? timestamp{} : time_of(next.front().key);
}

/// Moves what a state of an earlier release holds to the rows.
void decision::migrate() {
  const auto has_room = [this, before = rows_.work_bytes()] { return rows_.work_bytes() - before < upkeep_bytes_max; };
  for (auto next = store_.sessions().upper_bound(totals_.unindexed_after); has_room(); ++next) {
    if (next == store_.sessions().end() || next->first > totals_.unindexed_through) {
      totals_.unindexed_after = totals_.unindexed_through = 0;
      break;
    }
    totals_.unindexed_after = next->first;
    for (const auto& subscription : next->second.subscriptions)
      if (is_routed(next->second, subscription)) queues_.change_route(unshared(subscription.filter), true);
  }
  std::string last_topic;
  for (const auto& [topic, message] : store_.retained()) {
    if (!has_room()) break;
    set_retained(row_key::retained(topic), std::nullopt, &message);
    last_topic = topic;
  }
  if (!last_topic.empty()) add({.action = broker::forget_retained{last_topic}});
}

void decision::start_sweep() {
  totals_.sweep = {
      .started_at = event_.at, .version = ctx_.version, .running = true, .after = bytes(row_key::progress)};
  totals_.written_bytes = 0;
  sweeps_ = true;
}

/// Each step has both kinds of events, so the log always keeps the numbers of the last changes.
void decision::continue_sweep(std::vector<broker::route>& routes) {
  constexpr std::size_t rows_max = 4096;
  auto& sweep = totals_.sweep;
  auto found = rows_.scan(sweep.after + '\0', "\x7F", rows_max, upkeep_bytes_max);
  std::size_t size = 0;
  for (auto& [key, value] : found) {
    size += key.size() + value.size();
    if (key.starts_with(row_key::filter_stream_prefix) && row_from<stream_row>(value).subscriptions > 0)
      routes.push_back({key.substr(row_key::filter_stream_prefix.size()), false});
    if (key == row_key::shapes)  // also those that no filter has any more, so that a rebuild gives the same routes
      for (const auto& pattern : shapes_.patterns())
        routes.push_back({std::string(shape_route_prefix) + pattern, false});
    if (key.front() != row_key::session_kind || !mutated("mqtt-sweep-skips-sessions")) rows_.replace(key, value, value);
  }
  sweep.stepped_at = event_.at;
  sweep.running = found.size() == rows_max || size > upkeep_bytes_max;
  sweep.after = sweep.running ? found.back().key : bytes();
  if (!sweep.running) totals_.released_version = sweep.version;
}

}  // namespace bv::mqtt
