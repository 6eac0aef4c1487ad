// Natural batching: append() only queues. The writer takes all that is queued, makes one RocksDB write of it
// (one fsync), tells each shard once how far it is durable, and looks again. An idle journal commits a lone
// append at once; a busy one commits as much as arrives in the time of one fsync. While more is known
// to be on its way (expect()) the writer waits for it, about as long as a write takes. It waits longer while only a few
// batches are queued: the consecutive commands of a lone saga then share one fsync, however fast the disk is.
//
// A failed write or fsync is final: after it nobody knows what the page cache still holds (see "Can
// Applications Recover from fsync Failures?", USENIX ATC 2020), so nothing is retried, and what was being
// written is cut off the log.
#include <algorithm>
#include <chrono>
#include <optional>

#include "base/assert.hpp"
#include "base/threads/inline_turns.hpp"
#include "storage/batch.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/rocks_journal.hpp"

namespace bv::storage {
namespace {

/// One commit takes at most this much, so that its memory is bounded and the first reply doesn't wait for all.
constexpr std::size_t commit_size_bytes_max = std::size_t{8} << 20;
/// The shards of a larger commit are run by the workers, in parallel.
constexpr std::size_t idle_commit_batches_max = 4;
/// However slow the disk is.
constexpr duration linger_max = std::chrono::milliseconds{1};
/// While at most so many batches are queued, the writer waits again and again, up to small_commit_linger_max in all.
constexpr std::size_t small_commit_batches_max = 12;
constexpr duration small_commit_linger_max = std::chrono::milliseconds{2};
constexpr duration repeated_linger_min = std::chrono::microseconds{200};
/// With durability "os": how much a power cut may take.
constexpr std::chrono::milliseconds background_sync_interval{100};

}  // namespace

void rocks_journal::expect(int change) {
  if (expected_.fetch_add(change) + change > 0 || !lingers_) return;
  { const std::lock_guard waits_by_now(mutex_); }
  wake_writer_.notify_one();
}

void rocks_journal::linger(std::unique_lock<std::mutex>& lock) {
  const auto is_complete = [this] {
    return expected_ <= 0 || std::ranges::any_of(changes_, &queued_change::sync) || closing_ ||
           queued_bytes_ >= commit_size_bytes_max;
  };
  if (is_complete()) return;
  using clock = std::chrono::steady_clock;  // tidy-allow: clock: decides only which batches share a write
  const auto deadline = clock::now() + small_commit_linger_max;
  const auto may_repeat = [&] {
    return durable_ == durability::fsync && batches_.size() <= small_commit_batches_max && clock::now() < deadline;
  };
  lingers_ = true;
  auto period = std::min(usual_write_, linger_max);
  while (!wake_writer_.wait_for(lock, period, is_complete) && may_repeat())
    period = std::min<duration>(std::max(period, repeated_linger_min), deadline - clock::now());
  lingers_ = false;
}

rocks_journal::work rocks_journal::next_work() {
  work todo;
  std::unique_lock lock(mutex_);
  writing_.clear();
  while (batches_.empty() && changes_.empty() && !closing_) {
    writer_waits_ = true;
    wake_writer_.wait(lock);
  }
  writer_waits_ = false;
  linger(lock);
  std::size_t size_bytes = 0;
  todo.batches.reserve(batches_.size());
  while (!batches_.empty() && size_bytes < commit_size_bytes_max) {
    size_bytes += batches_.front().data->size();
    todo.batches.push_back(std::move(batches_.front()));
    batches_.pop_front();
  }
  queued_bytes_ -= size_bytes;
  todo.changes.swap(changes_);
  writing_.swap(cursors_);
  todo.failed = failed_;
  todo.stop = closing_ && batches_.empty();
  return todo;
}

void rocks_journal::run_writer() {
  for (bool stop = false; !stop;) {
    auto todo = next_work();
    stop = todo.stop;
    if (todo.failed)
      report(todo, todo.failed);
    else if (!todo.batches.empty() || !todo.changes.empty() || !writing_.empty())
      commit(todo);
    for (auto& change : todo.changes)
      if (todo.failed)
        change.done.set_value(failure(*todo.failed));
      else
        change.done.set_value({});
  }
}

result<void> rocks_journal::write(const work& todo) {
  db_->begin();
  for (const auto& [shard, index, data] : todo.batches) db_->put_batch(shard, index, *data);
  for (const auto& change : todo.changes) change.add(*db_);
  for (const auto& [key, offset] : writing_) db_->put_cursor(key.first, shard_id{key.second}, offset);
  const bool has_only_changes = todo.batches.empty() && !todo.changes.empty();
  return db_->write((durable_ == durability::fsync && !has_only_changes) ||
                    std::ranges::any_of(todo.changes, &queued_change::sync));
}

void rocks_journal::commit(work& todo) {
  using clock = std::chrono::steady_clock;  // tidy-allow: clock: measures the disk, decides nothing
  const auto start = clock::now();
  if (auto written = write(todo); !written) {
    todo.failed = std::move(written).error();
    {
      const std::lock_guard lock(mutex_);
      if (!failed_) failed_ = todo.failed;
    }
    if (on_note_) on_note_("journal: rejecting all writes until the storage is reopened: " + describe(*todo.failed));
    report(todo, todo.failed);
    return;
  }
  const duration took = clock::now() - start;
  usual_write_ += (took - usual_write_) / 8;
  // Of what is told: a commit without a batch is not.
  if (!todo.batches.empty()) stats_.write_ns += took.count();
  if (durable_ == durability::os) {
    const std::lock_guard lock(mutex_);
    unsynced_ = true;
    wake_syncer_.notify_one();
  }
  std::optional<inline_turns> turns;
  if (is_idle_after(todo)) turns.emplace();
  set_telling(true);
  publish(todo);
  report(todo, {});
  set_telling(false);
  if (turns) turns->run();
}

/// Whether the writer has time to run the shards that it reports to.
bool rocks_journal::is_idle_after(const work& todo) const {
  if (todo.batches.size() > idle_commit_batches_max || !todo.changes.empty() || expected_ > 0) return false;
  const std::lock_guard lock(mutex_);
  return batches_.empty() && changes_.empty() && !closing_;
}

void rocks_journal::set_telling(bool now) {
  const std::lock_guard lock(mutex_);
  telling_ = now;
}

void rocks_journal::publish(const work& todo) {
  std::uint64_t size_bytes = 0;
  for (const auto& [shard, index, data] : todo.batches) {
    const auto batch = batch_reader::open(*data);
    BV_ASSERT(batch && batch->index() == index, "a batch was not sealed for its index");
    auto bounds = db_->bounds(shard);
    extend(bounds, *batch);
    db_->set_bounds(shard, bounds);
    compactor_.on_appended(shard, data->size());
    ++stats_.batches;
    stats_.records += batch->record_count();
    size_bytes += data->size();
  }
  stats_.size_bytes += size_bytes;
  written_bytes_.fetch_add(size_bytes, std::memory_order_relaxed);
  if (on_commit_ && !todo.batches.empty()) on_commit_(stats_);
}

void rocks_journal::report(const work& todo, const std::optional<error>& why) {
  outcome_.assign(outcome_.size(), log_index{});
  for (const auto& batch : todo.batches) {
    auto& told = outcome_[batch.shard.value];
    if (!why || told.value == 0) told = batch.index;
  }
  for (std::uint16_t i = 0; i < outcome_.size(); ++i) {
    if (outcome_[i].value == 0) continue;
    if (why)
      listeners_[i]->on_failed(shard_id{i}, outcome_[i], *why);
    else
      listeners_[i]->on_durable(shard_id{i}, outcome_[i]);
  }
}

void rocks_journal::run_syncer() {
  std::unique_lock lock(mutex_);
  while (!closing_) {
    wake_syncer_.wait(lock, [this] { return unsynced_ || closing_; });
    // What a power cut may take is bounded by time; a stop does not wait for it.
    wake_syncer_.wait_for(lock, background_sync_interval, [this] { return closing_; });
    unsynced_ = false;
    lock.unlock();
    const auto synced = db_->sync();
    if (!synced) fail(synced.error());
    lock.lock();
    if (!synced) return;
  }
}

}  // namespace bv::storage
