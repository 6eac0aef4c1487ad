#include "protocols/mqtt/domain/broker/queue_policy.hpp"

#include <algorithm>

#include "protocols/mqtt/domain/broker/batch_writer.hpp"

namespace bv::mqtt {
namespace {

/// A slow member holds back at most this many messages from the others.
constexpr std::size_t member_window_max = 128;
/// A group fetches so many messages when its backlog is half as long.
constexpr std::uint16_t group_fetch_count = 512;
constexpr std::size_t spill_bytes_max = std::size_t{512} << 10U;
constexpr duration acknowledgement_time = std::chrono::seconds{30};
/// If a step had no effect, it is proposed again after this time.
constexpr duration examine_again_delay = std::chrono::seconds{5};

/// 0 if no member is connected.
std::uint64_t dispatcher_of(const session_store& store, const session_store::shared_group& group) {
  for (const auto member : group.members)
    if (const auto lease = store.sessions().at(member).lease; lease != 0) return lease;
  return 0;
}

broker::operation assignment(const broker::session& member, const group_queue& group, const queued_message& queued) {
  const auto& subscription = *member.subscriptions.find(group.filter);
  broker::delivery delivery{.sequence = queued.sequence,
                            .qos = std::min(queued.message.qos, subscription.qos),
                            .retain = queued.message.retain && subscription.retain_as_published,
                            .identifiers = identifiers_of(subscription),
                            .group = group.filter};
  return {member.number, member.epoch, broker::assign_shared{std::move(delivery)}};
}

/// Collects the entries of a spill, from the newest to the oldest.
class spill_builder {
 public:
  explicit spill_builder(std::uint64_t queued_through) : action_{.queued_through = queued_through} {}

  /// False if the spill is full. `message` may be null.
  bool add(const queued_message* message, broker::delivery delivery) {
    const auto size = 256 + (message ? size_bytes(message->message) : 0);
    is_cut_ = size_bytes_ > 0 && size_bytes_ + size > spill_bytes_max;
    if (is_cut_) return false;
    size_bytes_ += size;
    action_.entries.push_back({message ? broker::sequenced(*message) : broker::sequenced{}, std::move(delivery)});
    return true;
  }
  void keep_through(std::uint64_t sequence) { action_.remaining_through = sequence; }
  [[nodiscard]] bool is_cut() const { return is_cut_; }
  [[nodiscard]] bool empty() const { return action_.entries.empty(); }

  broker::spill finish(std::string group) && {
    action_.group = std::move(group);
    std::ranges::reverse(action_.entries);
    return std::move(action_);
  }

 private:
  broker::spill action_;
  std::size_t size_bytes_ = 0;
  bool is_cut_ = false;
};

std::optional<broker::operation> move_group(group_queue& group, const session_store::shared_group& stored) {
  group.must_spill = stored.diverted && !group.backlog.empty();
  if (!stored.diverted) return broker::operation{.action = broker::divert{group.filter}};
  if (group.backlog.empty()) return std::nullopt;
  spill_builder spill(stored.queued_through);
  for (auto next = group.backlog.rbegin(); next != group.backlog.rend() && !spill.is_cut(); ++next)
    if (!spill.add(next->second.get(), {})) spill.keep_through(std::min(next->first, stored.queued_through));
  return broker::operation{.action = std::move(spill).finish(group.filter)};
}

/// A connected session keeps its deliveries.
void move_session(subscriber& target, std::vector<broker::operation>& operations) {
  const auto& session = *target.session;
  const auto add = [&](broker::action action) {
    operations.push_back({session.number, session.epoch, std::move(action)});
  };
  if (!session.diverted) return add(broker::divert{});
  if (target.client) target.client->save_sent();
  spill_builder spill(session.queued_through);
  for (auto index = target.queue.size(); index-- > 0 && !spill.is_cut();)
    if (const auto& entry = target.queue[index]; !spill.add(entry.message.get(), entry.delivery()))
      spill.keep_through(entry.message->sequence);
  for (auto delivery = session.deliveries.rbegin(); delivery != session.deliveries.rend(); ++delivery)
    if (session.lease == 0 && !spill.is_cut() && needs_message(*delivery))
      spill.add(target.in_flight[delivery->packet_id].get(), *delivery);
  const bool is_last = !spill.is_cut();
  if (!spill.empty() || (session.lease == 0 && !is_spilled(session))) add(std::move(spill).finish({}));
  if (is_last && session.lease == 0 && is_parkable(session)) add(broker::park{});
}

limit_breach discard(const broker::session& session, std::string_view limit) {
  return {{session.number, session.epoch, broker::discard{}}, session.client_id, limit};
}

limit_breach trim(const std::string& filter, std::uint64_t through, std::string_view limit) {
  return {{0, 0, broker::trim_group{filter, through}}, filter, limit};
}

class surveyor {
 public:
  surveyor(router& queues, const server_options& options, timestamp now)
      : queues_(queues), options_(options), now_(now) {}

  queue_survey run(std::size_t partitions) && {
    result_.memory_bytes = queues_.message_bytes();
    for (std::size_t partition = 0; partition < partitions; ++partition) {
      auto& home = queues_.partition(static_cast<std::uint16_t>(partition));
      result_.checkpoints.push_back({home.store ? home.store->sequence() : 0, home.position.offset});
      std::erase_if(home.busy, [&](std::uint64_t session) { return !visit(queues_.subscriber_of(session), home); });
    }
    for (auto& [filter, group] : queues_.groups()) visit(group);
    if (result_.memory_bytes > options_.all_queues_bytes_max && result_.breaches.empty()) shrink_largest();
    for (const auto session : stalled_)
      if (auto* const client = queues_.subscriber_of(session).client) client->on_stalled();
    return std::move(result_);
  }

 private:
  [[nodiscard]] std::uint64_t later_bytes(const queued_message& queued) const {
    return queues_.partition(partition_of(queued.sequence)).position.bytes_before - queued.position.bytes_before;
  }

  /// The limit that keeping this message in memory would break; empty if none.
  [[nodiscard]] std::string_view limit_of(const queued_message& oldest, std::size_t queue_bytes, bool needs_log) const {
    if (queue_bytes > options_.queue_bytes_max) return "[mqtt] queue_bytes_max";
    if (now_ - oldest.position.at > std::min(options_.queue_age_max, memory_queue_age_limit))
      return "[mqtt] queue_age_s_max";
    if (needs_log && later_bytes(oldest) > queue_journal_bytes_limit) return "1 GiB of later messages";
    return {};
  }

  [[nodiscard]] bool should_spill(const queued_message& oldest, std::size_t queue_bytes) const {
    return queue_bytes > options_.queue_bytes_max / 2 || later_bytes(oldest) > queue_journal_bytes_limit / 4 ||
           now_ - oldest.position.at > std::min(options_.queue_age_max, options_.spill_age);
  }

  void need(const queued_message& queued) {
    auto& checkpoint = result_.checkpoints[partition_of(queued.sequence)];
    if (queued.sequence <= checkpoint.sequence) checkpoint = {queued.sequence - 1, queued.position.offset - 1};
  }

  /// The node of a connected session is responsible for it.
  void spill(subscriber& target) {
    if (target.must_spill || (target.session->lease != 0 && !target.client)) return;
    target.must_spill = true;
    queues_.examine_at(target, timestamp{1});
  }

  /// False if it has neither a queue nor a delivery.
  bool visit(subscriber& target, const partition_queues& home) {
    const auto& session = *target.session;
    const auto* const queued = target.queue.empty() ? nullptr : target.queue.front().message.get();
    if (queued && session.persistent) need(*queued);
    const queued_message* sent = nullptr;
    for (const auto& delivery : session.deliveries) {
      const auto found = target.in_flight.find(delivery.packet_id);
      if (found == target.in_flight.end() || !found->second || !needs_message(delivery) ||
          !delivery.retained_topic.empty())
        continue;
      need(*found->second);
      if (!sent || found->second->sequence < sent->sequence) sent = found->second.get();
    }
    result_.memory_bytes += target.queue.size() * sizeof(queue_entry);
    if (queued) sizes_.push_back({target.queue_bytes, &target, nullptr});
    if (session.persistent && home.store->rows()) {
      if (queued && should_spill(*queued, target.queue_bytes)) spill(target);
      // A client that has just resumed its session needs time to acknowledge what is repeated.
      const bool had_time = now_ - session.changed_at > std::min(options_.queue_age_max, acknowledgement_time);
      if (sent && target.client && had_time && !limit_of(*sent, 0, true).empty()) stalled_.push_back(session.number);
    } else {
      auto limit = queued ? limit_of(*queued, target.queue_bytes, session.persistent) : "";
      if (sent && limit.empty()) limit = limit_of(*sent, 0, true);
      if (!limit.empty()) result_.breaches.push_back(discard(session, limit));
    }
    return target.is_busy = queued || !target.in_flight.empty();
  }

  void visit(group_queue& group) {
    if (group.backlog.empty()) return;
    const auto& oldest = *group.backlog.begin()->second;
    need(oldest);
    result_.memory_bytes += group.backlog.size() * sizeof(queue_entry);
    sizes_.push_back({group.backlog_bytes, nullptr, &group});
    if (has_rows()) {
      group.must_spill = group.must_spill || should_spill(oldest, group.backlog_bytes);
      return;
    }
    std::optional<limit_breach> breach;
    auto remaining = group.backlog_bytes;
    for (const auto& [sequence, queued] : group.backlog) {
      const auto limit = limit_of(*queued, remaining, true);
      if (limit.empty()) break;
      breach = trim(group.filter, sequence, limit);
      remaining -= size_bytes(queued->message);
    }
    if (breach) result_.breaches.push_back(*std::move(breach));
  }

  /// Spills the large queues. If the largest cannot be spilled, it is treated as over its limit.
  void shrink_largest() {
    constexpr std::string_view limit = "[mqtt] all_queues_bytes_max";
    if (sizes_.empty()) return;
    const auto largest = std::ranges::max(sizes_, {}, &queue_size::size_bytes);
    for (const auto& [size, target, group] : sizes_) {
      if (!has_rows() || size < largest.size_bytes / 2) continue;
      if (group) group->must_spill = true;
      if (target && target->session->persistent) spill(*target);
    }
    if (largest.target && (!has_rows() || !largest.target->session->persistent))
      result_.breaches.push_back(discard(*largest.target->session, limit));
    if (const auto* const group = largest.group; group && !has_rows())
      result_.breaches.push_back(
          trim(group->filter, (group->backlog.begin()->first + group->backlog.rbegin()->first) / 2, limit));
  }

  [[nodiscard]] bool has_rows() const { return queues_.partition(main_partition).store->rows().has_value(); }

  struct queue_size {
    std::size_t size_bytes;
    subscriber* target;
    group_queue* group;
  };

  router& queues_;
  const server_options& options_;
  const timestamp now_;
  queue_survey result_;
  std::vector<queue_size> sizes_;
  std::vector<std::uint64_t> stalled_;
};

}  // namespace

std::vector<broker::operation> dispatch_groups(router& queues, std::size_t size_bytes_max,
                                               const server_options& options) {
  const auto& home = queues.partition(main_partition);
  const auto& store = *home.store;
  std::vector<broker::operation> operations;
  std::map<std::uint64_t, std::size_t> proposed;  // by session
  const std::function has_room = [&](const broker::session& member) {
    const bool one_each = store.is_throttled(member, options.state_bytes_max);
    const auto window = one_each ? 1 : std::min<std::size_t>(member.receive_max, member_window_max);
    return member.deliveries.size() + proposed[member.number] < window;
  };
  std::size_t size = 0;
  for (auto& [filter, group] : queues.groups()) {
    const auto& stored = store.groups().find(filter)->second;
    group.must_spill = group.must_spill && !group.backlog.empty();
    if (size >= size_bytes_max || (group.backlog.empty() && !stored.diverted)) continue;
    const auto dispatcher = dispatcher_of(store, stored);
    if (dispatcher != 0 && dispatcher != home.own_lease) continue;
    if (group.must_spill) {
      if (auto step = move_group(group, stored)) size += size_bytes(operations.emplace_back(*std::move(step)));
      continue;
    }
    if (dispatcher == 0) continue;
    for (const auto& [sequence, queued] : group.backlog) {
      const auto* const member = size < size_bytes_max ? queues.next_member(group, has_room) : nullptr;
      if (!member) break;
      ++proposed[member->number];
      size += size_bytes(operations.emplace_back(assignment(*member, group, *queued)));
    }
    const bool has_only_returned = group.backlog.upper_bound(stored.cursor) == group.backlog.end();
    const bool is_short =
        group.backlog.size() < group_fetch_count / 2 && group.backlog_bytes <= options.queue_bytes_max / 8;
    if (stored.diverted && has_only_returned && is_short)
      operations.push_back({0, stored.queued_through, broker::fetch{filter, group_fetch_count}});
  }
  return operations;
}

std::vector<broker::operation> move_to_rows(router& queues, std::uint16_t partition, std::size_t size_bytes_max,
                                            const server_options& options, timestamp now) {
  auto& home = queues.partition(partition);
  std::vector<broker::operation> operations;
  if (!home.store->rows()) return operations;
  const bool is_crowded = home.store->used_bytes() > options.state_bytes_max / 8;
  const auto due = is_crowded ? now + options.park_delay : now;
  std::vector<subscriber*> proposed;
  for (std::size_t size = 0;
       size < size_bytes_max && !home.to_examine.empty() && home.to_examine.begin()->first <= due;) {
    auto& target = queues.subscriber_of(home.to_examine.begin()->second);
    queues.examine_at(target, {});
    const auto before = operations.size();
    if (target.session->lease == 0 || (target.must_spill && target.client)) move_session(target, operations);
    target.must_spill = operations.size() > before;
    if (target.must_spill) proposed.push_back(&target);
    for (auto index = before; index < operations.size(); ++index) size += size_bytes(operations[index]);
  }
  for (auto* const target : proposed) queues.examine_at(*target, now + options.park_delay + examine_again_delay);
  return operations;
}

queue_survey survey_queues(router& queues, std::size_t partitions, const server_options& options, timestamp now) {
  return surveyor(queues, options, now).run(partitions);
}

bool should_advance(const session_store& store, const broker::checkpoint& checkpoint, bool has_lease) {
  const bool is_responsible = has_lease || (store.leases().empty() && !store.sessions().empty());
  return is_responsible && checkpoint.sequence > store.checkpoint().sequence;
}

std::vector<limit_breach> queues_with_gap(const session_store& store, std::uint64_t lost_through) {
  constexpr std::string_view limit = "the journal's retention";
  const auto was_lost = [&](const broker::delivery& delivery) {
    return delivery.sequence <= lost_through && delivery.sequence > 0 && needs_message(delivery) &&
           delivery.retained_topic.empty();
  };
  std::vector<limit_breach> found;
  for (const auto& [number, stored] : store.sessions()) {
    const auto& session = stored;
    const auto could_queue = [&](const broker::subscription& subscription) {
      return is_queued(session, subscription) && subscription.since < lost_through;
    };
    if (session.persistent && (std::ranges::any_of(session.deliveries, was_lost) ||
                               (session.cursor < lost_through && !is_spilled(session) &&
                                std::ranges::any_of(session.subscriptions, could_queue))))
      found.push_back(discard(session, limit));
  }
  for (const auto& [filter, group] : store.groups())
    if ((group.cursor < lost_through && !is_spilled(group)) ||
        (!group.returned.empty() && *group.returned.begin() <= lost_through))
      found.push_back(trim(filter, lost_through, limit));
  return found;
}

/// A session that has a companion is never parked, and it existed at the companion's epoch.
std::vector<broker::operation> end_orphans(router& queues) {
  const auto& main = *queues.partition(main_partition).store;
  std::vector<broker::operation> operations;
  for (const auto& [session, number] : main.companions()) {
    const auto& companion = *main.find_session(number);
    const auto* const home = queues.partition(partition_of(session)).store;
    if (companion.lease == 0 && home && home->epoch() >= companion.companion_epoch && !home->find_session(session))
      operations.push_back({companion.number, companion.epoch, broker::end{}});
  }
  return operations;
}

}  // namespace bv::mqtt
