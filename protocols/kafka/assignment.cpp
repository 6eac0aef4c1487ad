#include "protocols/kafka/assignment.hpp"

#include <algorithm>
#include <span>

#include "base/hash.hpp"
#include "protocols/edge/door/credentials.hpp"

namespace bv::kafka {
namespace {

/// Each checkpoint writes an event to the log.
constexpr std::chrono::milliseconds checkpoint_interval{250}, commit_retry_delay{100};
/// Longer than the election of a partition's leader takes.
constexpr std::chrono::seconds partition_unavailable_after{10};
constexpr std::uint32_t fetch_failures_tolerated = 10;

using partition_ptr = std::unique_ptr<rd_kafka_topic_partition_t, deleter<rd_kafka_topic_partition_destroy>>;

std::string partition_name(const partition_address& address) {
  return address.topic + "/" + std::to_string(address.number);
}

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

/// It is stored, so it must never change. It omits the body, which can contain personal data.
std::uint64_t record_fingerprint(std::int64_t time_ms, std::string_view key, std::size_t body_size_bytes) {
  return hash64((std::to_string(time_ms) + "/" + std::to_string(body_size_bytes) + "/").append(key));
}

}  // namespace

assignment::assignment(parts used, std::function<void()> wake)
    : parts_(std::move(used)), monitor_(parts_.producer, parts_.consumer, std::move(wake)) {}

assignment::~assignment() { revoke_all(); }

result<void> assignment::assign(const rd_kafka_topic_partition_list_t& assigned) {
  for (const auto& entry : std::span(assigned.elems, static_cast<std::size_t>(assigned.cnt)))
    partitions_.try_emplace({entry.topic, entry.partition});
  parts_.positions.request_table();
  table_.reset();
  return restart_fetching();
}

void assignment::unassign() {
  revoke_all();
  monitor_.watch({});
  rd_kafka_assign(parts_.consumer.handle(), nullptr);
  is_restart_due_ = false;
  commit_waiting_since_.reset();
}

void assignment::revoke_all() {
  for (const auto& entry : addresses_) parts_.commands.revoke(entry.first);
  addresses_.clear();
  partitions_.clear();
  parts_.positions.set_lag(0);
}

const partition_address& assignment::address_of(connector::inbound::partition_id id) const { return addresses_.at(id); }

assignment::partition* assignment::find(connector::inbound::partition_id id) {
  const auto address = addresses_.find(id);
  return address == addresses_.end() ? nullptr : &partitions_.at(address->second);
}

result<void> assignment::update(timestamp now) {
  follow_table();
  follow_probe(now);
  request_probe();
  for (auto& [address, source] : partitions_) {
    if (!source.cursor) continue;
    if (source.cursor->can_locate() && source.status.range && source.probed >= source.awaited) {
      const group_offset committed{source.status.committed, source.status.committed_metadata == stored_mark_};
      source.cursor->locate(*source.status.range, committed, edge::machine_time());
      report_if_stopped(source);
      is_restart_due_ |= !source.cursor->is_stopped();
    }
    is_restart_due_ |= source.is_fetched && !source.cursor->fetch_offset();
  }
  // Assigning would make librdkafka forget that the partitions are lost, before the member has seen that event.
  if (!is_restart_due_ || rd_kafka_assignment_lost(parts_.consumer.handle()) != 0) return {};
  return restart_fetching();
}

void assignment::follow_table() {
  can_store_ = can_store_ || parts_.positions.can_store();
  auto latest = parts_.positions.table();
  if (!latest || latest == table_) return;
  table_ = std::move(latest);
  for (auto& [address, source] : partitions_) {
    const auto name = partition_name(address);
    const auto* const stored = table_->find(name);
    if (source.cursor && (!stored || stored->epoch <= source.cursor->position().epoch)) continue;
    if (source.cursor) {
      parts_.commands.revoke(source.id);
      addresses_.erase(source.id);
    }
    source = {.id = next_id_++,
              .cursor = stored ? partition_cursor(*stored) : partition_cursor(name),
              .stored = stored ? *stored : stored_partition{},
              .end = source.end,
              .is_fetched = source.is_fetched};
    addresses_[source.id] = address;
  }
}

void assignment::follow_probe(timestamp now) {
  auto probe = monitor_.take();
  if (!probe) return;
  std::int64_t lag_records = 0;
  for (auto& [address, source] : partitions_) {
    const auto found = probe->partitions.find(address);
    if (!source.cursor || found == probe->partitions.end()) continue;
    source.status = std::move(found->second);
    source.probed = probe->number;
    const auto& range = source.status.range;
    // A new leader may lack records, and an end that moves back means that records are gone.
    if (source.cursor->fetch_offset() && (source.status.is_leaderless || (range && range->end < source.end)))
      relocate(source);
    if (range) source.end = range->end;
    if (source.status.obstacle.empty())
      source.unavailable_since.reset();
    else if (!source.unavailable_since)
      source.unavailable_since = now;
    if (source.end && source.cursor->has_position())
      lag_records += std::max<std::int64_t>(*source.end - source.cursor->position().offset, 0);
  }
  parts_.positions.set_lag(static_cast<std::uint64_t>(lag_records));
}

void assignment::request_probe() {
  const auto needs_probe = [](const auto& entry) { return entry.second.cursor && entry.second.awaited == 0; };
  if (std::ranges::none_of(partitions_, needs_probe)) return;
  std::map<partition_address, partition_status> watched;
  for (const auto& [address, source] : partitions_)
    if (source.cursor) watched[address].needs_committed = source.cursor->is_new();
  const auto number = monitor_.watch(std::move(watched));
  for (auto& entry : partitions_)
    if (needs_probe(entry)) entry.second.awaited = number;
}

void assignment::relocate(partition& source) {
  source.cursor->relocate();
  source.awaited = 0;
}

void assignment::report_if_stopped(const partition& source) {
  const auto& position = source.cursor->position();
  if (!position.stop) return;
  parts_.positions.report_loss(
      {error_kind::unavailable, "kafka_position_lost", position.id + ": " + position.stop->reason});
}

/// The eager protocol can only replace the whole assignment, and a partition cannot seek after an offset was out of
/// range. The other partitions continue after the last record that was received, so they repeat nothing.
result<void> assignment::restart_fetching() {
  is_restart_due_ = false;
  auto* const handle = parts_.consumer.handle();
  const partition_list_ptr fetched(rd_kafka_topic_partition_list_new(0));
  for (auto& [address, source] : partitions_) {
    const auto offset = source.cursor ? source.cursor->fetch_offset() : std::nullopt;
    source.is_fetched = offset.has_value();
    if (offset)
      rd_kafka_topic_partition_list_add(fetched.get(), address.topic.c_str(), address.number)->offset = *offset;
  }
  const auto forward_queues = [&] {
    for (const auto& entry : std::span(fetched->elems, static_cast<std::size_t>(fetched->cnt)))
      if (const queue_ptr own{rd_kafka_queue_get_partition(handle, entry.topic, entry.partition)})
        rd_kafka_queue_forward(own.get(), parts_.records);
  };
  forward_queues();
  BV_TRY(require_success(rd_kafka_assign(handle, fetched.get())));
  // librdkafka's main thread ends the forwarding when it stops the previous fetchers. It answers this call after that.
  rd_kafka_topic_partition_list_t* current = nullptr;
  BV_TRY(require_success(rd_kafka_assignment(handle, &current)));
  rd_kafka_topic_partition_list_destroy(current);
  forward_queues();
  return {};
}

void assignment::add_record(const rd_kafka_message_t& message) {
  const auto found = partitions_.find({rd_kafka_topic_name(message.rkt), message.partition});
  if (found == partitions_.end() || !found->second.cursor || !found->second.cursor->fetch_offset()) return;
  auto& [address, source] = *found;
  source.fetch_failures = 0;
  const auto time_ms = rd_kafka_message_timestamp(&message, nullptr);
  auto key = text_of(message.key, message.key_len);
  if (!source.cursor->accept(message.offset, record_fingerprint(time_ms, key, message.len), edge::machine_time()))
    return report_if_stopped(source);
  auto source_id = parts_.incoming.group;
  source_id.append("/").append(address.topic);
  for (const auto number : {std::int64_t{message.partition}, message.offset, time_ms})
    source_id.append("/").append(std::to_string(number));
  parts_.commands.add({.at = {source.id, message.offset},
                       .source_id = std::move(source_id),
                       .key = std::move(key),
                       .body = text_of(message.payload, message.len),
                       .headers = headers_of(message)});
}

bool assignment::handle_fetch_error(rd_kafka_event_t* event) {
  const auto code = rd_kafka_event_error(event);
  if (code != RD_KAFKA_RESP_ERR__PARTITION_EOF && code != RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) return false;
  const partition_ptr at(rd_kafka_event_topic_partition(event));
  const auto found = at ? partitions_.find({at->topic, at->partition}) : partitions_.end();
  if (found == partitions_.end() || !found->second.cursor || !found->second.cursor->fetch_offset()) return true;
  auto& source = found->second;
  if (code == RD_KAFKA_RESP_ERR__PARTITION_EOF) source.cursor->reach_end(at->offset);
  if (code == RD_KAFKA_RESP_ERR__PARTITION_EOF && source.cursor->fetch_offset()) {
    source.fetch_failures = 0;
  } else {
    ++source.fetch_failures;
    relocate(source);
  }
  return true;
}

void assignment::finish(connector::inbound::position finished) {
  if (auto* const source = find(finished.partition)) source->cursor->finish(finished.offset);
}

bool assignment::needs_storing(const partition& source) const {
  return can_store_ && source.cursor->position() != source.stored;
}

bool assignment::needs_checkpoint(const partition& source) const {
  return source.cursor && source.cursor->has_position() &&
         (source.cursor->position().offset != source.committed || needs_storing(source));
}

bool assignment::is_committed() const {
  return std::ranges::none_of(partitions_, [this](const auto& entry) { return needs_checkpoint(entry.second); });
}

timestamp assignment::checkpoint(timestamp now, bool is_urgent) {
  const auto due = is_urgent ? retry_at_ : std::max(retry_at_, next_checkpoint_at_);
  if (step_ == checkpoint_step::committing || parts_.positions.is_storing()) return due;
  if (step_ == checkpoint_step::none && now >= due && !is_committed()) {
    std::vector<stored_partition> unstored;
    for (const auto& [address, source] : partitions_) {
      if (!needs_checkpoint(source)) continue;
      checkpoint_.push_back({source.id, source.cursor->position(), needs_storing(source)});
      if (checkpoint_.back().is_stored) unstored.push_back(source.cursor->position());
    }
    step_ = checkpoint_step::storing;
    next_checkpoint_at_ = now + checkpoint_interval;
    if (!unstored.empty()) {
      parts_.positions.store(std::move(unstored));
      return due;
    }
  }
  if (step_ == checkpoint_step::storing) commit(now);
  return due;
}

void assignment::commit(timestamp now) {
  const partition_list_ptr offsets(rd_kafka_topic_partition_list_new(0));
  for (const auto& entry : checkpoint_) {
    auto* const source = find(entry.id);
    if (!source) continue;
    if (entry.is_stored) source->stored = entry.position;
    const auto& address = address_of(entry.id);
    auto* const added = rd_kafka_topic_partition_list_add(offsets.get(), address.topic.c_str(), address.number);
    added->offset = entry.position.offset;
    if (!can_store_) continue;
    added->metadata = rd_kafka_mem_malloc(nullptr, stored_mark_.size());  // the list frees it
    added->metadata_size = stored_mark_.copy(static_cast<char*>(added->metadata), stored_mark_.size());
  }
  if (offsets->cnt > 0 && !commit_waiting_since_) commit_waiting_since_ = now;
  const auto& consumer = parts_.consumer;
  const bool is_sent = offsets->cnt > 0 && rd_kafka_commit_queue(consumer.handle(), offsets.get(), consumer.events(),
                                                                 nullptr, nullptr) == RD_KAFKA_RESP_ERR_NO_ERROR;
  step_ = is_sent ? checkpoint_step::committing : checkpoint_step::none;
  if (!is_sent) checkpoint_.clear();
}

result<void> assignment::finish_commit(rd_kafka_event_t* event, timestamp now) {
  auto code = rd_kafka_event_error(event);
  if (const auto* const offsets = rd_kafka_event_topic_partition_list(event))
    for (const auto& entry : std::span(offsets->elems, static_cast<std::size_t>(offsets->cnt)))
      if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) code = entry.err;
  step_ = checkpoint_step::none;
  const auto entries = std::exchange(checkpoint_, {});
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    retry_at_ = now + commit_retry_delay;
    auto problem = problem_of(code, "group " + parts_.incoming.group + ": " + rd_kafka_err2str(code));
    if (problem.code == "kafka_not_authorized") return failure(std::move(problem));
    return {};
  }
  commit_waiting_since_.reset();
  for (const auto& entry : entries) {
    auto* const source = find(entry.id);
    if (!source) continue;
    source->committed = entry.position.offset;
    parts_.commands.confirm({entry.id, entry.position.offset - 1});
  }
  return {};
}

std::optional<error> assignment::problem(timestamp now) const {
  const auto unavailable = [](const partition_address& address, const std::string& why) {
    return error{error_kind::unavailable, "kafka_partition_unavailable",
                 "the partition " + partition_name(address) + " cannot be read: " + why};
  };
  bool is_any_stopped = false;
  for (const auto& [address, source] : partitions_) {
    if (source.unavailable_since && now > *source.unavailable_since + partition_unavailable_after)
      return unavailable(address, source.status.obstacle);
    const bool is_stopped = source.cursor && source.cursor->is_stopped();
    if (!is_stopped && source.fetch_failures > fetch_failures_tolerated)
      return unavailable(address, "the broker keeps rejecting an offset that it reports as valid");
    is_any_stopped |= is_stopped;
  }
  if (!is_any_stopped) return std::nullopt;
  // It names no partition, because a problem's message stays until its code changes.
  return error{error_kind::unavailable, "kafka_position_lost",
               "a partition is stopped; `bv connectors show` says why, and `bv connectors seek` resumes it"};
}

}  // namespace bv::kafka
