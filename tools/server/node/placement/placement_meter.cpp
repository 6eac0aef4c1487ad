#include "tools/server/node/placement/placement_meter.hpp"

#include <sys/statvfs.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "runtime/replication/copy_limits.hpp"
#include "storage/usage/store_sizes.hpp"
#include "tools/server/node/cluster/cluster_start.hpp"
#include "tools/server/node/cluster/placement_report.hpp"
#include "tools/server/node/telemetry/background_meter.hpp"

namespace bv::tools {
namespace {

/// A rate covers one to two of these.
constexpr std::chrono::seconds rate_period{15};
/// Retention and compression change a size without a new batch.
constexpr std::chrono::minutes size_sample_age_max{1};
/// Nodes that answer do so in milliseconds.
constexpr std::chrono::seconds placement_answer_timeout{2}, placement_gather_timeout{3};

}  // namespace

void placement_meter::start(runtime::node& node, storage::store* store, const node_config& config,
                            std::shared_ptr<replication::copy_limits> limits, std::function<void()> on_shards_changed) {
  node_ = &node;
  store_ = store;
  data_dir_ = config.node.data_dir;
  format_ = config.storage.format;
  limits_ = std::move(limits);
  on_shards_changed_ = std::move(on_shards_changed);
  shards_.resize(node.events().shard_count());
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next())
    shards_[shard.value].is_held = node.events().holds(shard);
  collector_.start([this] { return encode_placement(gather()); }, [this] { sample(); }, std::chrono::seconds{1});
}

placement_facts placement_meter::disk_facts() const {
  struct statvfs disk {};
  if (::statvfs(data_dir_.c_str(), &disk) != 0) return {};
  return {.disk_bytes = disk.f_blocks * disk.f_frsize, .free_bytes = disk.f_bavail * disk.f_frsize};
}

void placement_meter::sample() {
  limits_->is_disk_low = disk_facts().room_bytes() == 0;
  const auto now = clock::now();
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
    auto& history = shards_[shard.value];
    const position current{now, store_ ? store_->log->bounds(shard).last_offset : storage::event_offset{}};
    // A copy's progress is no load.
    const bool is_held = node_->events().holds(shard);
    if (is_held != history.is_held) on_shards_changed_();
    if (!is_held || !history.is_held || history.older.time == clock::time_point{})
      history = {.is_held = is_held, .older = current, .newer = current};
    else if (now - history.newer.time >= rate_period)
      history.older = std::exchange(history.newer, current);
  }
}

shard_load placement_meter::load_of(storage::shard_id shard) {
  if (!store_) return {};
  auto& history = shards_[shard.value];
  const auto now = clock::now();
  const auto bounds = store_->log->bounds(shard);
  const auto sampled = history.sampled_last.value;
  if (bounds.last.value > sampled + sampled / 16 || now - history.sampled_at >= size_sample_age_max) {
    history.sampled_bytes = storage::estimate_log_bytes(*store_, shard);
    history.sampled_last = bounds.last;
    history.sampled_at = now;
  }
  const std::chrono::duration<double> period = now - history.older.time;
  const auto events = bounds.last_offset.value - std::min(history.older.offset, bounds.last_offset).value;
  return {history.sampled_bytes, static_cast<double>(events) / std::max(period.count(), 1.0)};
}

placement_facts placement_meter::gather() {
  sample();
  auto facts = disk_facts();
  facts.format = format_;
  for (const auto& [part, size_bytes] : measure_folder(data_dir_)) facts.data_bytes += size_bytes;
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next())
    if (shards_[shard.value].is_held) facts.held[shard.value] = load_of(shard);
  return facts;
}

placement_survey placement_meter::survey(const runtime::node& node) {
  constexpr std::chrono::milliseconds between_polls{20};
  const auto request_id = fresh_number() | request_mark;
  const auto is_pending = [](const runtime::peer_status& peer) {
    return peer.facts == doctor::fact_collector::pending;
  };
  const auto deadline = clock::now() + placement_gather_timeout;
  placement_survey seen{node.survey(placement_answer_timeout, request_id)};
  while (std::ranges::any_of(seen.cluster.nodes, is_pending) && clock::now() < deadline) {
    std::this_thread::sleep_for(between_polls);  // tidy-allow: sleep: polls other nodes, with a deadline
    seen.cluster = node.survey(placement_answer_timeout, request_id);
  }
  for (const auto& peer : seen.cluster.nodes)
    if (auto facts = decode_placement(peer.facts)) seen.nodes.emplace(peer.node.value, *std::move(facts));
  return seen;
}

void measure_placement(const runtime::cluster_status& cluster, const runtime::event_log& events,
                       const replication::copy_limits* limits, edge::metrics& page) {
  std::size_t held = 0;
  for (storage::shard_id shard{0}; shard.value < events.shard_count(); shard = shard.next())
    if (events.holds(shard)) ++held;
  page.gauge("shards_held", "Shards whose log is on this node.", static_cast<double>(held));
  page.gauge("shards_unsettled", "Shards whose replicas do not match their placement yet.",
             cluster.members ? static_cast<double>(runtime::members::unsettled(cluster.members->state)) : 0);
  page.counter("shard_copy_bytes_total", "Bytes of logs that this node has copied to nodes without a vote.",
               limits ? static_cast<double>(limits->sent_bytes()) : 0);
  std::map<std::size_t, std::uint64_t> missing;
  for (const auto& move : moves_of(cluster))
    if (cluster.shards[move.shard].serving) missing[move.shard] += move.batches - move.batches_copied;
  edge::metrics::labelled values;
  values.reserve(missing.size());
  for (const auto& [shard, batches] : missing) values.emplace_back(std::to_string(shard), static_cast<double>(batches));
  page.gauges("shard_move_remaining_batches", "Batches of a shard led here that its new replicas still lack.", "shard",
              values);
}

}  // namespace bv::tools
