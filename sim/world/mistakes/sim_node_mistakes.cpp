// What an operator can do to a node's data directory, and what the node reports.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/integrity/log_integrity.hpp"
#include "runtime/replication/log_start.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/world/sim_node_process.hpp"

namespace bv::sim {

void sim_node::supervise_clock() {
  if (!around_.what.supervise_clocks && !has_fault<wrong_clock_fault>(around_.what)) return;
  constexpr duration boot_duration = std::chrono::seconds{1};
  supervisor_.reset();
  supervised_time_ = std::make_unique<runtime::supervised_clock>(
      clock_, [&time = around_.time, boot = booted_at_ - boot_duration] { return time.now() - boot; });
  supervisor_ = std::make_unique<runtime::clock_supervisor>(*supervised_time_, runtime::default_clock_tolerance,
                                                            notes_of_process());
  supervisor_->keep_jumps(stored_jump_, [this, life = starts_](const runtime::clock_sample& sample) {
    if (life == starts_) stored_jump_ = sample.follows_machine() ? std::nullopt : std::optional(sample);
  });
}

const runtime::clock& sim_node::node_time() const {
  if (supervised_time_) return *supervised_time_;
  return clock_;
}

storage::log_index sim_node::dropped_through(std::string_view type, storage::shard_id shard) const {
  const auto cursor = process_->store.log->read_cursor(runtime::dropped_cursor(type), shard);
  return storage::log_index{cursor ? cursor->value : 0};
}

sim_node::alarms sim_node::raised_alarms() const {
  if (!process_) return {.expelled = is_expelled_};
  const auto integrity = process_->actors->integrity().status();
  return {.quarantined = integrity.shards_diverged > 0,
          .disputed = integrity.shards_disputed > 0,
          .needs_restart = integrity.feeds_diverged > 0 && integrity.feeds_diverged == integrity.shards_diverged,
          .clock_skewed = supervisor_ && supervisor_->is_skewed(),
          .expelled = is_expelled_};
}

storage::directory_facts sim_node::directory_facts() const {
  if (!seat_) return {};
  return {.member = storage::member_description{.name = name_}, .log_is_replicated = true};
}

result<sim_node::directory_copy> sim_node::copy_directory() const {
  BV_ASSIGN(auto image, disk_.copy());
  return directory_copy{std::move(image), seen_};
}

result<void> sim_node::roll_back(const directory_copy& copy) {
  BV_ASSERT(!process_, "a node is rolled back while it runs");
  seen_ = copy.committed;
  is_rolled_back_ = true;
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; ++shard.value)
    around_.replicas->rolled_back(id().value, shard, seen_[shard.value], false);
  return disk_.put_back(copy.disk);
}

result<void> sim_node::empty_directory() {
  BV_ASSERT(!process_, "a node's directory is emptied while it runs");
  seat_id_ = runtime::node_id{id().value + node_ids_per_restore};
  seat_.reset();
  stored_jump_.reset();
  seen_.clear();
  is_expelled_ = false;
  return disk_.replace(nullptr);
}

result<std::unique_ptr<sim_node>> sim_node::duplicate(const std::string& suffix) const {
  auto around = around_;
  around.suffix = suffix;
  around.write_begun = [](std::uint16_t, std::uint64_t) {};
  if (!around.folder.empty()) around.folder += suffix;
  auto copy = std::make_unique<sim_node>(number_, std::move(around));
  copy->seat_ = seat_;
  copy->seat_id_ = id();
  copy->seen_ = seen_;
  BV_ASSIGN(const auto image, disk_.copy());
  BV_TRY(copy->disk_.put_back(image));
  return copy;
}

void sim_node::see_duplicate_admitted() {
  if (around_.suffix.empty() || std::exchange(is_admitted_duplicate_, true)) return;
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; ++shard.value)
    around_.replicas->rolled_back(id().value, shard, seen_[shard.value], true);
}

result<void> sim_node::see_remembered() {
  if (region_ || !around_.suffix.empty()) return {};
  if (!has_fault<old_directory_fault>(around_.what) && !has_fault<second_copy_fault>(around_.what)) return {};
  auto& log = *process_->store.log;
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; ++shard.value) {
    auto& seen = seen_[shard.value];
    for (auto index = seen.next(); is_rolled_back_ && index <= log.bounds(shard).last; index = index.next())
      if (const auto page = log.read(shard, index, 1); page && !page->empty())
        around_.replicas->written(id().value, shard, index, page->front().data);
    BV_ASSIGN(const auto cursor, log.read_cursor(replication::committed_cursor, shard));
    seen = std::min(seen, std::max(storage::log_index{cursor.value}, process_->store.derived->through(shard)));
    around_.replicas->remembers(id().value, shard, seen);
  }
  is_rolled_back_ = false;
  return {};
}

}  // namespace bv::sim
