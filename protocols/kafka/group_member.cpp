#include "protocols/kafka/group_member.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

constexpr std::chrono::seconds release_timeout{3}, close_timeout{2};
constexpr std::chrono::milliseconds turn_interval_max{250};
/// Longer than a rebalance or a change of the coordinator takes.
constexpr std::chrono::seconds group_stalled_after{60};

duration session_timeout_of(const client& consumer) {
  std::array<char, 16> digits{};
  auto size = digits.size();
  rd_kafka_conf_get(rd_kafka_conf(consumer.handle()), "session.timeout.ms", digits.data(), &size);
  std::int64_t timeout_ms = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), timeout_ms);
  return std::chrono::milliseconds{timeout_ms};
}

}  // namespace

result<std::unique_ptr<group_member>> group_member::make(const settings& kafka, const std::string& name,
                                                         connector::inbound::consumer& commands,
                                                         connector::position_channel& positions,
                                                         const client_options& options) {
  const auto& incoming = kafka.incoming.at(name);
  auto topics = incoming.topics;
  topics.insert(topics.begin(), incoming.dead_letter_topic);
  BV_ASSIGN(auto dead_letters, producer::make(dead_letter_producer_properties(kafka), topics, options));
  BV_ASSIGN(auto consumer, client::make(RD_KAFKA_CONSUMER, consumer_properties(kafka, incoming), options));
  std::unique_ptr<group_member> made(
      new group_member(incoming, commands, std::move(consumer), std::move(dead_letters)));
  made->assigned_ = std::make_unique<assignment>(assignment::parts{.name = "kafka." + name,
                                                                   .incoming = made->incoming_,
                                                                   .commands = commands,
                                                                   .positions = positions,
                                                                   .consumer = *made->client_,
                                                                   .producer = made->dead_letters_.connection(),
                                                                   .records = made->records_.get()},
                                                 options.wake);
  return made;
}

group_member::group_member(incoming_settings incoming, connector::inbound::consumer& commands,
                           std::unique_ptr<client> made, std::unique_ptr<producer> dead_letters)
    : incoming_(std::move(incoming)),
      session_timeout_(session_timeout_of(*made)),
      commands_(commands),
      client_(std::move(made)),
      records_(client_->make_queue()),
      dead_letters_(std::move(dead_letters)) {}

group_member::~group_member() {
  if (is_revoked_) unassign();
  assigned_.reset();
  records_.reset();
  client::close_consumer(std::move(client_), close_timeout);
}

result<timestamp> group_member::turn(timestamp now) {
  // The process was suspended, and librdkafka may not have noticed yet that the partitions have a new owner. That node
  // can be so far ahead that entities no longer recognize the records that are held here.
  if (const auto previous = std::exchange(last_turn_at_, now); !assigned_->empty() && now > previous + session_timeout_)
    return failure(error_kind::unavailable, "kafka_group_stalled",
                   "this node was suspended for longer than session.timeout.ms, and joins the group again");
  BV_TRY(follow_topics(now));
  while (const event_ptr event{rd_kafka_queue_poll(client_->events(), 0)}) BV_TRY(handle(event.get(), now));
  while (!release_deadline_ && commands_.room() > 0) {
    const event_ptr event{rd_kafka_queue_poll(records_.get(), 0)};
    if (!event) break;
    BV_TRY(handle(event.get(), now));
  }

  if (!release_deadline_) BV_TRY(assigned_->update(now));

  const bool had_room = commands_.room() > 0;
  auto progress = commands_.turn(now);
  for (auto& letter : progress.dead_letters) {
    const auto& source = assigned_->address_of(letter.original.at.partition);
    dead_letters_.write(std::move(letter), source.topic, source.number);
  }
  for (const auto& position : progress.acknowledgeable) assigned_->finish(position);
  // Only a checkpoint frees room in the window.
  const bool is_urgent = release_deadline_ || 2 * commands_.room() <= incoming_.common.window_records;
  const auto checkpoint_at = assigned_->checkpoint(now, is_urgent);
  if (is_revoked_ && has_released(now)) unassign();

  if (!had_room && commands_.room() > 0) return now;
  auto due = std::min(now + turn_interval_max, progress.due.value_or(now + turn_interval_max));
  if (checkpoint_at > now) due = std::min(due, checkpoint_at);
  return due;
}

void group_member::begin_release(timestamp now) {
  is_leaving_ = true;
  if (!release_deadline_) release_deadline_ = now + release_timeout;
}

bool group_member::has_released(timestamp now) const {
  return release_deadline_ && (now >= *release_deadline_ || (commands_.unfinished() == 0 && assigned_->is_committed()));
}

/// A subscription notices a new topic only every five minutes, so it begins when the topics exist.
result<void> group_member::follow_topics(timestamp now) {
  std::vector<connector::inbound::position> stored;
  const auto status = dead_letters_.poll(stored);
  for (const auto& position : stored) commands_.dead_letter_stored(position);

  problem_.reset();
  if (!status.code.empty()) problem_ = error{error_kind::unavailable, status.code, status.detail};
  if (status.state == connector::sink_state::failed || (is_subscribed_ && status.code == "kafka_topic_missing"))
    return failure(*problem_);
  for (const auto& since : {joining_since_, assigned_->commit_waiting_since()})
    if (!problem_ && since && now > *since + group_stalled_after)
      problem_ = error{error_kind::unavailable, "kafka_group_stalled",
                       "the node cannot join the group " + incoming_.group + ", or commit its offsets"};
  if (!problem_) problem_ = assigned_->problem(now);
  if (is_subscribed_ || is_leaving_ || status.state != connector::sink_state::ready) return {};

  const partition_list_ptr topics(rd_kafka_topic_partition_list_new(0));
  for (const auto& topic : incoming_.topics)
    rd_kafka_topic_partition_list_add(topics.get(), topic.c_str(), RD_KAFKA_PARTITION_UA);
  is_subscribed_ = true;
  joining_since_ = now;
  return require_success(rd_kafka_subscribe(client_->handle(), topics.get()));
}

result<void> group_member::handle(rd_kafka_event_t* event, timestamp now) {
  switch (rd_kafka_event_type(event)) {
    case RD_KAFKA_EVENT_FETCH: assigned_->add_record(*rd_kafka_event_message_next(event)); return {};
    case RD_KAFKA_EVENT_OFFSET_COMMIT: return assigned_->finish_commit(event, now);
    case RD_KAFKA_EVENT_ERROR:
      if (assigned_->handle_fetch_error(event)) return {};
      if (auto problem = client_->failure_in(event)) return failure(*std::move(problem));
      return {};
    case RD_KAFKA_EVENT_REBALANCE:
      if (rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        joining_since_.reset();
        if (!joined_at_) joined_at_ = now;
        return assigned_->assign(*rd_kafka_event_topic_partition_list(event));
      }
      is_revoked_ = true;
      joining_since_ = now;
      if (!release_deadline_) release_deadline_ = now + release_timeout;
      // Lost partitions may have a new owner already, so none of their records may be applied any more.
      if (rd_kafka_assignment_lost(client_->handle()) != 0) unassign();
      return {};
    default: return {};
  }
}

void group_member::unassign() {
  assigned_->unassign();
  is_revoked_ = false;
  if (!is_leaving_) release_deadline_.reset();
}

}  // namespace bv::kafka
