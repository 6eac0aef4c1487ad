#include "protocols/mqtt/domain/server/queue_policy.hpp"

#include <algorithm>

#include "protocols/mqtt/domain/server/batch_writer.hpp"

namespace bv::mqtt {
namespace {

/// A slow member holds back at most this many messages from the others.
constexpr std::size_t member_window_max = 128;

std::uint64_t dispatcher_of(const session_store& store, std::string_view filter) {
  for (const auto member : store.groups().find(filter)->second.members)
    if (const auto lease = store.sessions().at(member).lease; lease != 0) return lease;
  return 0;
}

broker::operation assignment(const broker::session& member, const group_queue& group, const queued_message& queued) {
  const auto& subscription = *member.subscriptions.find(group.filter);
  broker::delivery delivery{.sequence = queued.sequence,
                            .qos = std::min(queued.message.qos, subscription.qos),
                            .retain = queued.message.retain && subscription.retain_as_published,
                            .group = group.filter};
  if (subscription.identifier != 0) delivery.identifiers.push_back(subscription.identifier);
  return {member.number, member.epoch, broker::assign_shared{std::move(delivery)}};
}

limit_breach discard(const broker::session& session, std::string_view limit) {
  return {{session.number, session.epoch, broker::discard{}}, session.client_id, limit};
}

limit_breach trim(const std::string& filter, std::uint64_t through, std::string_view limit) {
  return {{0, 0, broker::trim_group{filter, through}}, filter, limit};
}

class surveyor {
 public:
  surveyor(router& queues, const session_store& store, const server_options& options, timestamp now)
      : queues_(queues), options_(options), now_(now) {
    result_.checkpoint = {store.sequence(), queues.position().offset};
    result_.memory_bytes = queues.message_bytes();
  }

  queue_survey run() && {
    for (const auto& [number, target] : queues_.subscribers()) visit(target);
    for (const auto& [filter, group] : queues_.groups()) visit(group);
    if (result_.memory_bytes > options_.all_queues_bytes_max && result_.breaches.empty() && largest_)
      result_.breaches.push_back(*std::move(largest_));
    return std::move(result_);
  }

 private:
  /// The limit that keeping this message would break; empty if none.
  [[nodiscard]] std::string_view limit_of(const queued_message& oldest, std::size_t queue_bytes) const {
    if (queue_bytes > options_.queue_bytes_max) return "[mqtt] queue_bytes_max";
    if (now_ - oldest.at > options_.queue_age_max) return "[mqtt] queue_age_s_max";
    if (queues_.position().bytes_before - oldest.position.bytes_before > queue_journal_bytes_limit)
      return "1 GiB of later messages";
    return {};
  }

  void need(const queued_message& queued) {
    if (queued.sequence <= result_.checkpoint.sequence)
      result_.checkpoint = {queued.sequence - 1, queued.position.offset - 1};
  }

  void visit(const subscriber& target) {
    const auto* oldest = target.queue.empty() ? nullptr : target.queue.front().message.get();
    if (oldest && target.session->persistent) need(*oldest);
    for (const auto& delivery : target.session->deliveries) {
      const auto found = target.in_flight.find(delivery.packet_id);
      if (found == target.in_flight.end() || !found->second || !delivery.retained_topic.empty()) continue;
      need(*found->second);
      if (!oldest || found->second->sequence < oldest->sequence) oldest = found->second.get();
    }
    if (!oldest) return;
    result_.memory_bytes += target.queue.size() * sizeof(queue_entry);
    if (const auto limit = limit_of(*oldest, target.queue_bytes); !limit.empty())
      result_.breaches.push_back(discard(*target.session, limit));
    if (is_largest(target.queue_bytes)) largest_ = discard(*target.session, all_queues);
  }

  void visit(const group_queue& group) {
    if (group.backlog.empty()) return;
    need(*group.backlog.begin()->second);
    result_.memory_bytes += group.backlog.size() * sizeof(queue_entry);
    std::optional<limit_breach> breach;
    auto remaining = group.backlog_bytes;
    for (const auto& [sequence, queued] : group.backlog) {
      const auto limit = limit_of(*queued, remaining);
      if (limit.empty()) break;
      breach = trim(group.filter, sequence, limit);
      remaining -= size_bytes(queued->message);
    }
    if (breach) result_.breaches.push_back(*std::move(breach));
    const auto middle = (group.backlog.begin()->first + group.backlog.rbegin()->first) / 2;
    if (is_largest(group.backlog_bytes)) largest_ = trim(group.filter, middle, all_queues);
  }

  bool is_largest(std::size_t queue_bytes) {
    if (queue_bytes <= largest_bytes_) return false;
    largest_bytes_ = queue_bytes;
    return true;
  }

  static constexpr std::string_view all_queues = "[mqtt] all_queues_bytes_max";

  router& queues_;
  const server_options& options_;
  const timestamp now_;
  queue_survey result_;
  std::optional<limit_breach> largest_;
  std::size_t largest_bytes_ = 0;
};

}  // namespace

std::vector<broker::operation> dispatch_groups(router& queues, const session_store& store, std::uint64_t lease,
                                               std::size_t size_bytes_max, const server_options& options) {
  std::vector<broker::operation> operations;
  std::map<std::uint64_t, std::size_t> proposed;  // by session
  const std::function has_room = [&](const broker::session& member) {
    const bool one_each = store.is_throttled(member, options.state_bytes_max);
    const auto window = one_each ? 1 : std::min<std::size_t>(member.receive_max, member_window_max);
    return member.deliveries.size() + proposed[member.number] < window;
  };
  std::size_t size = 0;
  for (auto& [filter, group] : queues.groups()) {
    if (group.backlog.empty() || dispatcher_of(store, filter) != lease) continue;
    for (const auto& [sequence, queued] : group.backlog) {
      const auto* const member = size < size_bytes_max ? queues.next_member(group, has_room) : nullptr;
      if (!member) break;
      ++proposed[member->number];
      size += size_bytes(operations.emplace_back(assignment(*member, group, *queued)));
    }
  }
  return operations;
}

queue_survey survey_queues(router& queues, const session_store& store, const server_options& options, timestamp now) {
  return surveyor(queues, store, options, now).run();
}

bool should_advance(const session_store& store, const broker::checkpoint& checkpoint, bool has_lease) {
  const bool is_responsible = has_lease || (!store.has_leases() && !store.sessions().empty());
  return is_responsible && checkpoint.sequence > store.checkpoint().sequence;
}

std::vector<limit_breach> queues_with_gap(const session_store& store, std::uint64_t lost_through) {
  constexpr std::string_view limit = "the journal's retention";
  const auto could_queue = [&](const broker::subscription& subscription) {
    return subscription.qos > 0 && !subscription.served && !is_shared(subscription.filter) &&
           subscription.since < lost_through;
  };
  const auto was_lost = [&](const broker::delivery& delivery) {
    return delivery.sequence <= lost_through && delivery.retained_topic.empty();
  };
  std::vector<limit_breach> found;
  for (const auto& [number, session] : store.sessions())
    if (session.persistent &&
        (std::ranges::any_of(session.deliveries, was_lost) ||
         (session.cursor < lost_through && std::ranges::any_of(session.subscriptions, could_queue))))
      found.push_back(discard(session, limit));
  for (const auto& [filter, group] : store.groups())
    if (group.cursor < lost_through || (!group.returned.empty() && *group.returned.begin() <= lost_through))
      found.push_back(trim(filter, lost_through, limit));
  return found;
}

}  // namespace bv::mqtt
