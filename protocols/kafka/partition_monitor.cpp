#include "protocols/kafka/partition_monitor.hpp"

#include <span>
#include <utility>

namespace bv::kafka {
namespace {

constexpr std::chrono::milliseconds partition_probe_interval{2000}, partition_probe_pause_min{100};
constexpr int partition_query_timeout_ms = 2000;

using metadata_ptr = std::unique_ptr<const rd_kafka_metadata_t, deleter<rd_kafka_metadata_destroy>>;

/// `query` fills in the list, whose offsets it receives as `initial`. Returns it in the order of `partitions`.
result<partition_list_ptr> query_offsets(const auto& partitions, std::int64_t initial, const client& asked,
                                         decltype(rd_kafka_committed)* query) {
  partition_list_ptr list(rd_kafka_topic_partition_list_new(0));
  for (const auto* const entry : partitions)
    rd_kafka_topic_partition_list_add(list.get(), entry->first.topic.c_str(), entry->first.number)->offset = initial;
  auto code = query(asked.handle(), list.get(), partition_query_timeout_ms);
  for (const auto& entry : std::span(list->elems, static_cast<std::size_t>(list->cnt)))
    if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) code = entry.err;
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return failure(problem_of(code, rd_kafka_err2str(code)));
  return list;
}

}  // namespace

partition_monitor::partition_monitor(const client& producer, const client& consumer, std::function<void()> wake)
    : producer_(producer), consumer_(consumer), wake_(std::move(wake)), thread_(&partition_monitor::run, this) {}

partition_monitor::~partition_monitor() {
  {
    const std::lock_guard lock(guard_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

std::uint64_t partition_monitor::watch(std::map<partition_address, partition_status> partitions) {
  const std::lock_guard lock(guard_);
  next_.partitions = std::move(partitions);
  is_requested_ = true;
  changed_.notify_one();
  return next_.number;
}

std::optional<partition_probe> partition_monitor::take() {
  const std::lock_guard lock(guard_);
  return std::exchange(latest_, std::nullopt);
}

bool partition_monitor::is_stopping() {
  const std::lock_guard lock(guard_);
  return is_stopping_;
}

void partition_monitor::run() {
  for (std::unique_lock lock(guard_);;) {
    changed_.wait_for(lock, partition_probe_interval, [this] { return is_requested_ || is_stopping_; });
    if (is_stopping_) return;
    is_requested_ = false;
    auto probe = next_;
    ++next_.number;
    lock.unlock();
    fill(probe);
    lock.lock();
    latest_ = std::move(probe);
    if (wake_) wake_();
    changed_.wait_for(lock, partition_probe_pause_min, [this] { return is_stopping_; });
  }
}

void partition_monitor::fill(partition_probe& probe) {
  // One request for each leader, because librdkafka fails a whole request if one of its brokers does not respond.
  for (const auto& [leader, partitions] : find_leaders(probe))
    if (!is_stopping()) read_ranges(leader, partitions);
  probed_partitions unpositioned;
  for (auto& entry : probe.partitions)
    if (entry.second.needs_committed && entry.second.range) unpositioned.push_back(&entry);
  if (!unpositioned.empty() && !is_stopping()) read_committed(unpositioned);
}

auto partition_monitor::find_leaders(partition_probe& probe) -> std::map<std::int32_t, probed_partitions> {
  std::map<std::int32_t, probed_partitions> by_leader;
  auto& all = probe.partitions;
  for (auto first = all.begin(); first != all.end() && !is_stopping();
       first = all.upper_bound({first->first.topic, INT32_MAX})) {
    const auto& name = first->first.topic;
    const topic_ptr topic(rd_kafka_topic_new(producer_.handle(), name.c_str(), nullptr));
    const rd_kafka_metadata_t* received = nullptr;
    if (!topic || rd_kafka_metadata(producer_.handle(), 0, topic.get(), &received, partition_query_timeout_ms) !=
                      RD_KAFKA_RESP_ERR_NO_ERROR)
      break;
    const metadata_ptr metadata(received);
    if (metadata->topic_cnt != 1) continue;
    const auto& described = metadata->topics[0];
    for (const auto& partition : std::span(described.partitions, static_cast<std::size_t>(described.partition_cnt))) {
      const auto entry = all.find({name, partition.id});
      if (entry == all.end()) continue;
      entry->second.is_leaderless = partition.leader < 0;
      if (entry->second.is_leaderless)
        entry->second.obstacle = "it has no leader";
      else
        by_leader[partition.leader].push_back(&*entry);
    }
  }
  return by_leader;
}

void partition_monitor::read_ranges(std::int32_t leader, const probed_partitions& partitions) {
  // Kafka's ListOffsets request takes these two logical offsets in place of a time.
  const auto oldest = query_offsets(partitions, RD_KAFKA_OFFSET_BEGINNING, producer_, rd_kafka_offsets_for_times);
  const auto ends = oldest ? query_offsets(partitions, RD_KAFKA_OFFSET_END, producer_, rd_kafka_offsets_for_times)
                           : failure(oldest.error());
  for (std::size_t index = 0; index < partitions.size(); ++index) {
    auto& status = partitions[index]->second;
    if (ends && (*oldest)->elems[index].offset >= 0 && (*ends)->elems[index].offset >= 0)
      status.range = {(*oldest)->elems[index].offset, (*ends)->elems[index].offset};
    else
      status.obstacle = "its leader, broker " + std::to_string(leader) + ", does not report its offsets" +
                        (ends ? "" : ": " + ends.error().message);
  }
}

void partition_monitor::read_committed(const probed_partitions& partitions) {
  const auto offsets = query_offsets(partitions, RD_KAFKA_OFFSET_INVALID, consumer_, rd_kafka_committed);
  for (std::size_t index = 0; index < partitions.size(); ++index) {
    auto& status = partitions[index]->second;
    if (offsets) {
      const auto& entry = (*offsets)->elems[index];
      status.committed = entry.offset;
      if (entry.metadata)
        status.committed_metadata.assign(static_cast<const char*>(entry.metadata), entry.metadata_size);
    } else {
      status.range.reset();
      status.obstacle = "the group's offset cannot be read: " + offsets.error().message;
    }
  }
}

}  // namespace bv::kafka
