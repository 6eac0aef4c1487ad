#include "protocols/kafka/group_member.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

constexpr std::chrono::seconds release_timeout{3}, close_timeout{2};
constexpr std::chrono::milliseconds commit_retry_delay{100}, turn_interval_max{250};
/// Longer than a rebalance or a change of the coordinator takes.
constexpr std::chrono::seconds group_stalled_after{60};

std::string text_of(const void* bytes, std::size_t size) {
  return size == 0 ? std::string() : std::string(static_cast<const char*>(bytes), size);
}

connector::inbound::header_list headers_of(const rd_kafka_message_t& message) {
  connector::inbound::header_list headers;
  rd_kafka_headers_t* list = nullptr;
  if (rd_kafka_message_headers(&message, &list) != RD_KAFKA_RESP_ERR_NO_ERROR) return headers;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  while (rd_kafka_header_get_all(list, headers.size(), &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR)
    headers.emplace_back(name, text_of(value, size));
  return headers;
}

duration session_timeout_of(const client& consumer) {
  std::array<char, 16> digits{};
  auto size = digits.size();
  rd_kafka_conf_get(rd_kafka_conf(consumer.handle()), "session.timeout.ms", digits.data(), &size);
  std::int64_t timeout_ms = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), timeout_ms);
  return std::chrono::milliseconds{timeout_ms};
}

result<void> require_success(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  return failure(problem_of(code, rd_kafka_err2str(code)));
}

}  // namespace

result<std::unique_ptr<group_member>> group_member::make(const settings& kafka, const incoming_settings& incoming,
                                                         connector::inbound::consumer& commands,
                                                         const client_options& options) {
  auto topics = incoming.topics;
  topics.insert(topics.begin(), incoming.dead_letter_topic);
  BV_ASSIGN(auto dead_letters, producer::make(dead_letter_producer_properties(kafka), topics, options));
  BV_ASSIGN(auto consumer, client::make(RD_KAFKA_CONSUMER, consumer_properties(kafka, incoming), options));
  return std::unique_ptr<group_member>(
      new group_member(incoming, commands, std::move(consumer), std::move(dead_letters)));
}

group_member::group_member(const incoming_settings& incoming, connector::inbound::consumer& commands,
                           std::unique_ptr<client> made, std::unique_ptr<producer> dead_letters)
    : incoming_(incoming),
      session_timeout_(session_timeout_of(*made)),
      commands_(commands),
      client_(std::move(made)),
      records_(client_->make_queue()),
      dead_letters_(std::move(dead_letters)) {}

group_member::~group_member() {
  if (is_revoked_) unassign();
  for (const auto& entry : assigned_) commands_.revoke(entry.first);
  records_.reset();
  client::close_consumer(std::move(client_), close_timeout);
}

result<timestamp> group_member::turn(timestamp now) {
  // The process was suspended, and librdkafka may not have noticed yet that the partitions have a new owner. That node
  // can be so far ahead that entities no longer recognize the records that are held here.
  if (const auto previous = std::exchange(last_turn_at_, now); !assigned_.empty() && now > previous + session_timeout_)
    return failure(error_kind::unavailable, "kafka_group_stalled",
                   "this node was suspended for longer than session.timeout.ms, and joins the group again");
  BV_TRY(follow_topics(now));
  while (const event_ptr event{rd_kafka_queue_poll(client_->events(), 0)}) BV_TRY(handle(event.get(), now));
  while (!release_deadline_ && commands_.room() > 0) {
    const event_ptr event{rd_kafka_queue_poll(records_.get(), 0)};
    if (!event) break;
    BV_TRY(handle(event.get(), now));
  }

  const bool had_room = commands_.room() > 0;
  auto progress = commands_.turn(now);
  for (auto& letter : progress.dead_letters) {
    const auto& source = assigned_.at(letter.original.at.partition);
    dead_letters_.write(std::move(letter), source.topic, source.number);
  }
  for (const auto& position : progress.acknowledgeable) assigned_.at(position.partition).finished = position.offset;
  commit(now);
  if (is_revoked_ && has_released(now)) unassign();

  if (!had_room && commands_.room() > 0) return now;
  auto due = std::min(now + turn_interval_max, progress.due.value_or(now + turn_interval_max));
  if (next_commit_at_ > now) due = std::min(due, next_commit_at_);
  return due;
}

void group_member::begin_release(timestamp now) {
  is_leaving_ = true;
  if (!release_deadline_) release_deadline_ = now + release_timeout;
}

bool group_member::has_released(timestamp now) const {
  const auto is_committed = [](const auto& entry) { return entry.second.finished == entry.second.committed; };
  return release_deadline_ &&
         (now >= *release_deadline_ || (commands_.unfinished() == 0 && std::ranges::all_of(assigned_, is_committed)));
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
  for (const auto& since : {joining_since_, commit_waiting_since_})
    if (!problem_ && since && now > *since + group_stalled_after)
      problem_ = error{error_kind::unavailable, "kafka_group_stalled",
                       "the node cannot join the group " + incoming_.group + ", or commit its offsets"};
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
    case RD_KAFKA_EVENT_FETCH: add_record(*rd_kafka_event_message_next(event)); return {};
    case RD_KAFKA_EVENT_OFFSET_COMMIT: return finish_commit(event, now);
    case RD_KAFKA_EVENT_ERROR:
      if (auto problem = failure_in(event)) return failure(*std::move(problem));
      return {};
    case RD_KAFKA_EVENT_REBALANCE:
      if (rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
        joining_since_.reset();
        if (!joined_at_) joined_at_ = now;
        return assign(*rd_kafka_event_topic_partition_list(event));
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

result<void> group_member::assign(const rd_kafka_topic_partition_list_t& assigned) {
  for (const auto& entry : std::span(assigned.elems, static_cast<std::size_t>(assigned.cnt))) {
    const auto id = next_id_++;
    const auto& added = assigned_[id] = {entry.topic, entry.partition};
    ids_[{added.topic, added.number}] = id;
    if (const queue_ptr own{rd_kafka_queue_get_partition(client_->handle(), entry.topic, entry.partition)})
      rd_kafka_queue_forward(own.get(), records_.get());
  }
  return require_success(rd_kafka_assign(client_->handle(), &assigned));
}

void group_member::unassign() {
  for (const auto& entry : assigned_) commands_.revoke(entry.first);
  ids_.clear();
  assigned_.clear();
  rd_kafka_assign(client_->handle(), nullptr);
  is_revoked_ = false;
  commit_waiting_since_.reset();
  if (!is_leaving_) release_deadline_.reset();
}

void group_member::add_record(const rd_kafka_message_t& message) {
  const std::string_view topic = rd_kafka_topic_name(message.rkt);
  const auto id = ids_.find({topic, message.partition});
  if (id == ids_.end()) return;
  auto source_id = incoming_.group;
  source_id.append("/").append(topic);
  for (const auto number :
       {std::int64_t{message.partition}, message.offset, rd_kafka_message_timestamp(&message, nullptr)})
    source_id.append("/").append(std::to_string(number));
  commands_.add({.at = {id->second, message.offset},
                 .source_id = std::move(source_id),
                 .key = text_of(message.key, message.key_len),
                 .body = text_of(message.payload, message.len),
                 .headers = headers_of(message)});
}

/// Only a confirmed commit frees room in the window, so the next one starts as soon as the previous one has ended.
void group_member::commit(timestamp now) {
  if (!committing_.empty() || now < next_commit_at_) return;
  const partition_list_ptr offsets(rd_kafka_topic_partition_list_new(0));
  for (const auto& [id, source] : assigned_) {
    if (source.finished == source.committed) continue;
    rd_kafka_topic_partition_list_add(offsets.get(), source.topic.c_str(), source.number)->offset = source.finished + 1;
    committing_.push_back({id, source.finished});
  }
  if (committing_.empty()) return;
  if (!commit_waiting_since_) commit_waiting_since_ = now;
  if (rd_kafka_commit_queue(client_->handle(), offsets.get(), client_->events(), nullptr, nullptr) !=
      RD_KAFKA_RESP_ERR_NO_ERROR)
    committing_.clear();
}

result<void> group_member::finish_commit(rd_kafka_event_t* event, timestamp now) {
  auto code = rd_kafka_event_error(event);
  if (const auto* const offsets = rd_kafka_event_topic_partition_list(event))
    for (const auto& entry : std::span(offsets->elems, static_cast<std::size_t>(offsets->cnt)))
      if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) code = entry.err;
  const auto positions = std::exchange(committing_, {});
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    next_commit_at_ = now + commit_retry_delay;
    auto problem = problem_of(code, "group " + incoming_.group + ": " + rd_kafka_err2str(code));
    if (problem.code == "kafka_not_authorized") return failure(std::move(problem));
    return {};
  }
  commit_waiting_since_.reset();
  for (const auto& position : positions) {
    const auto source = assigned_.find(position.partition);
    if (source == assigned_.end()) continue;
    source->second.committed = position.offset;
    commands_.confirm(position);
  }
  return {};
}

}  // namespace bv::kafka
