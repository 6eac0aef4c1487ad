#include "storage/rocks/compactor.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

/// Of one shard. Less would take more commits, and more would leave more uncompressed batches in each flush.
constexpr std::size_t compaction_due_bytes = 2 * block_size_bytes;
/// replace() compresses the log up to its batches first, unless a conversion is that far behind.
constexpr int steps_before_replace_max = 3;
/// A conversion deletes the old files after this much, so it needs only a part of that as free space.
constexpr std::size_t conversion_reclaim_bytes = std::size_t{512} << 20;
constexpr std::uint64_t conversion_free_bytes_min = std::uint64_t{256} << 20;
constexpr std::chrono::seconds conversion_report_interval{10}, conversion_retry_interval{60};

}  // namespace

log_compactor::log_compactor(log_db& db, edit_writer write, std::function<void(const std::string&)> on_note)
    : db_(db), write_(std::move(write)), on_note_(std::move(on_note)), shards_(db.shards()) {}

void log_compactor::allow(shard_id shard, log_index through) {
  const std::lock_guard lock(mutex_);
  auto& state = shards_.at(shard.value);
  state.merge_through = std::max(state.merge_through, through);
  // Without its beginning, a log has no digest.
  if (is_stopping_ || db_.bounds(shard).first != log_index{1} || std::exchange(state.is_allowed, true)) return;
  state.is_converting = true;
  if (!thread_.joinable()) thread_ = std::thread([this] { run(); });
  wake_.notify_one();
}

void log_compactor::reset(shard_id shard) {
  const std::lock_guard lock(mutex_);
  shards_.at(shard.value).merge_through = {};
  shards_[shard.value].waiting_bytes = 0;
}

bool log_compactor::is_due(const shard_state& state) {
  return state.is_allowed && (state.is_converting || state.waiting_bytes >= compaction_due_bytes);
}

void log_compactor::on_appended(shard_id shard, std::size_t size_bytes) {
  const std::lock_guard lock(mutex_);
  auto& state = shards_[shard.value];
  const bool was_due = is_due(state);
  state.waiting_bytes += size_bytes;
  if (!was_due && is_due(state)) wake_.notify_one();
}

void log_compactor::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  wake_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void log_compactor::note(const std::string& line) const {
  if (on_note_) on_note_("journal: " + line);
}

result<log_compactor::step_result> log_compactor::step(shard_id shard, log_index merge_through, log_index needed) {
  const auto bounds = db_.bounds(shard);
  if (!bounds.sound || bounds.first != log_index{1}) return step_result{};
  const auto from = db_.compacted(shard).next();
  BV_ASSIGN(auto page, db_.read(shard, from, log_page_size_bytes));
  if (page.empty()) return step_result{};
  const step_result done{size_of_entries(page), page.back().index >= bounds.last};
  const auto can_merge = [&](const log_entry& entry) { return entry.index <= merge_through && is_expired(entry.data); };
  if (done.size_bytes < compaction_due_bytes && from > needed && std::ranges::none_of(page, can_merge))
    return step_result{};
  BV_ASSIGN(const auto edit, db_.plan_compaction(shard, std::move(page), merge_through));
  BV_TRY(write_(edit, false));
  return done;
}

result<void> log_compactor::replace(shard_id shard, std::vector<log_entry> batches) {
  const auto exclusive = exclude();
  const auto bounds = db_.bounds(shard);
  std::erase_if(batches,
                [&](const log_entry& entry) { return entry.index < bounds.first || is_range_record(entry.data); });
  std::ranges::sort(batches, {}, &log_entry::index);
  const auto last = batches.empty() ? log_index{} : batches.back().index;
  BV_ASSERT(last <= bounds.last, "a batch is replaced that is not there");
  log_index merge_through;
  if (const std::lock_guard lock(mutex_); shards_[shard.value].is_allowed)
    merge_through = shards_[shard.value].merge_through = std::max(shards_[shard.value].merge_through, last);
  // After an error, the batches are replaced where they are.
  for (int steps = 0; steps < steps_before_replace_max && db_.compacted(shard) < std::min(last, merge_through); ++steps)
    if (!step(shard, merge_through, last)) break;
  BV_ASSIGN(const auto edit, db_.plan_replacement(shard, batches, merge_through));
  return write_(edit, true);
}

std::size_t log_compactor::run_shard(shard_id shard, std::unique_lock<std::mutex>& lock) {
  auto& state = shards_[shard.value];
  state.waiting_bytes = 0;
  lock.unlock();
  const auto done = [&] {
    const auto exclusive = exclude();
    lock.lock();
    const auto merge_through = state.merge_through;  // reset() may have come first
    lock.unlock();
    return step(shard, merge_through);
  }();
  // Only this thread uses is_stalled. A journal that has failed or is closed reports that by itself.
  const bool is_stalled = !done && done.error().code == "journal_corrupt";
  if (is_stalled && !state.is_stalled)
    note("new batches are not compressed until this is repaired: " + describe(done.error()));
  state.is_stalled = is_stalled;
  lock.lock();
  const bool has_more = done && !done->is_at_end;
  if (has_more) state.waiting_bytes = std::max(state.waiting_bytes, compaction_due_bytes);
  const bool was_converting = std::exchange(state.is_converting, state.is_converting && has_more);
  return done && was_converting ? done->size_bytes : 0;
}

void log_compactor::run() {
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return is_stopping_ || std::ranges::any_of(shards_, &is_due); });
    if (is_stopping_) return;
    const auto start = clock::now();
    const bool was_converting = std::ranges::any_of(shards_, &shard_state::is_converting);
    // All shards advance together, because a file is deleted only when none of them needs it.
    std::size_t converted_bytes = 0;
    for (shard_id shard{0}; shard.value < shards_.size() && !is_stopping_; shard = shard.next())
      if (is_due(shards_[shard.value])) converted_bytes += run_shard(shard, lock);
    if (!was_converting || is_stopping_) continue;
    const bool is_finished = std::ranges::none_of(shards_, &shard_state::is_converting);
    lock.unlock();
    const auto pause = after_conversion_round(converted_bytes, is_finished, clock::now() - start);
    lock.lock();
    wake_.wait_for(lock, pause, [this] { return is_stopping_; });
  }
}

log_compactor::clock::duration log_compactor::after_conversion_round(std::size_t size_bytes, bool is_finished,
                                                                     clock::duration took) {
  unreclaimed_bytes_ += size_bytes;
  const bool is_short_of_space = !is_finished && db_.free_bytes() < conversion_free_bytes_min;
  if (unreclaimed_bytes_ >= (is_finished || is_short_of_space ? log_page_size_bytes : conversion_reclaim_bytes)) {
    unreclaimed_bytes_ = 0;
    if (const auto reclaimed = db_.reclaim_all(); !reclaimed)
      note("the space of converted batches has not been reclaimed yet: " + describe(reclaimed.error()));
  }
  if (is_finished) {
    const bool is_stalled = std::ranges::any_of(shards_, &shard_state::is_stalled);
    if (std::exchange(has_reported_, false) && !is_stalled) note("compressed the log");
    return {};
  }
  if (is_short_of_space && db_.free_bytes() < conversion_free_bytes_min) {
    note("the compression of the log is waiting for 256 MiB of free disk space");
    return conversion_retry_interval;
  }
  if (!has_reported_ || clock::now() >= report_at_) {
    std::uint64_t done = 0, total = 0;
    for (shard_id shard{0}; shard.value < db_.shards(); shard = shard.next()) {
      done += db_.compacted(shard).value;
      total += db_.bounds(shard).last.value;
    }
    note("compressing the log: " + std::to_string(done) + " of " + std::to_string(total) + " batches");
    has_reported_ = true;
    report_at_ = clock::now() + conversion_report_interval;
  }
  return took;  // so it takes at most half of a core
}

}  // namespace bv::storage
