#include "base/assert.hpp"
#include "storage/batch.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/log_rules.hpp"
#include "storage/memory/memory_state.hpp"

namespace bv::storage {
namespace {

class memory_journal final : public journal {
 public:
  explicit memory_journal(std::shared_ptr<memory_state> state)
      : state_(std::move(state)), generation_(state_->generation) {}
  ~memory_journal() override { close(); }

  void listen(shard_id shard, journal_listener& listener) override {
    const std::lock_guard lock(state_->mutex);
    if (alive()) state_->listeners.at(shard.value) = &listener;
  }

  void append(shard_id shard, log_index index, shared_bytes data) override {
    {
      const std::lock_guard lock(state_->mutex);
      if (!alive()) return;
      BV_ASSERT(state_->listeners.at(shard.value), "a shard appends before it listens");
      auto& appended = state_->appended[shard.value];
      BV_ASSERT(state_->failed || can_append(appended, index, *data), "a batch does not follow the last appended one");
      appended = index;
      state_->queue.push_back({shard, index, *data});
      if (state_->when == completion::by_hand && !state_->failed) return;
    }
    state_->drain();
  }

  using journal::append;

  result<void> truncate_suffix(shard_id shard, log_index from) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    auto& log = state_->logs.at(shard.value);
    BV_ASSERT(state_->appended[shard.value] == log.bounds.last, "truncation with appends in flight");
    if (from > log.bounds.last) return {};
    if (from < log.bounds.first || (from == log.bounds.first && from != log_index{1}))
      return dropped(shard, log.bounds);
    const auto removed = log.find(from);
    if (from.value > (removed == log.batches.begin() ? log.bounds.first : std::prev(removed)->index.next()).value)
      return splits_range(shard, from);
    log.batches.erase(removed, log.batches.end());
    if (log.batches.empty()) {
      log.bounds = {};
    } else {
      BV_ASSIGN(const auto last, batch_reader::open(log.batches.back().data));
      extend(log.bounds, last);
    }
    state_->appended[shard.value] = log.bounds.last;
    return {};
  }

  result<void> drop_prefix(shard_id shard, log_index through) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    auto& log = state_->logs.at(shard.value);
    const auto limit = droppable_through(log.bounds, through);
    log.batches.erase(log.batches.begin(), log.find(limit.next()));
    log.bounds.first = std::max(log.bounds.first, limit.next());
    BV_ASSIGN(const auto first, batch_reader::open(log.batches.front().data));
    log.bounds.first_offset = first.first_offset();
    return {};
  }

  result<void> drop_shard(shard_id shard) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    auto& log = state_->logs.at(shard.value);
    BV_ASSERT(state_->appended[shard.value] == log.bounds.last, "a shard is dropped with appends in flight");
    log.batches.clear();
    log.bounds = {};
    state_->appended[shard.value] = {};
    state_->store_cursors();
    std::erase_if(state_->cursors, [shard](const auto& cursor) {
      return cursor.first.second == shard.value && is_dropped_with_shard(cursor.first.first);
    });
    if (merge_through_.contains(shard)) merge_through_[shard] = {};
    return {};
  }

  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    journal_listener* listener = nullptr;
    log_index corrupt;
    auto page = read(shard, from, size_bytes_max, listener, corrupt);
    if (corrupt.value > 0 && listener) listener->on_corruption(shard, corrupt, page.error());
    return page;
  }

  result<log_survey> survey(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    auto& log = state_->logs.at(shard.value);
    log_survey seen{std::max(from, log.bounds.first), false, {}};
    std::size_t size_bytes = 0;
    for (auto entry = log.find(seen.next); entry != log.batches.end() && size_bytes < size_bytes_max; ++entry) {
      if (!sound(*entry)) {
        seen.corrupt.push_back(seen.next);
        if (entry->index > seen.next) seen.corrupt_through[seen.next] = entry->index;
      }
      size_bytes += entry->data.size();
      seen.next = entry->index.next();
    }
    seen.at_end = seen.next > log.bounds.last;
    return seen;
  }

  bool quiet(shard_id shard) const override {
    const std::lock_guard lock(state_->mutex);
    return state_->appended[shard.value] == state_->logs.at(shard.value).bounds.last;
  }

  result<void> repair(shard_id shard, std::vector<log_entry> batches, log_index last) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    auto& log = state_->logs.at(shard.value);
    BV_ASSERT(state_->appended[shard.value] == log.bounds.last, "a log is repaired with appends in flight");
    BV_ASSERT(
        last >= log.bounds.first && (last <= log.bounds.last || (!batches.empty() && batches.back().index == last)),
        "a log is repaired beyond its ends");
    if (!batches.empty()) {
      const auto first = batch_reader::open(batches.front().data).map(&batch_reader::first_index).value_or(last);
      splice(log, first, batches.back().index, batches);
    }
    log.batches.erase(log.find(last.next()), log.batches.end());
    log.bounds.last = state_->appended[shard.value] = last;
    const auto front = batch_reader::open(log.batches.front().data), back = batch_reader::open(log.batches.back().data);
    if (front) log.bounds.first_offset = front->first_offset();
    if (back) extend(log.bounds, *back);
    return {};
  }

  result<void> replace(shard_id shard, std::vector<log_entry> batches) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    auto& log = state_->logs.at(shard.value);
    for (auto& one : batches) {
      BV_ASSERT(one.index <= log.bounds.last, "a batch is replaced that is not there");
      if (one.index >= log.bounds.first && !is_range_record(one.data)) splice(log, one.index, one.index, {&one, 1});
      if (merge_through_.contains(shard)) merge_through_[shard] = std::max(merge_through_[shard], one.index);
    }
    merge(shard);
    return {};
  }

  void allow_compaction(shard_id shard, log_index through) override {
    const std::lock_guard lock(state_->mutex);
    merge_through_[shard] = std::max(merge_through_[shard], through);
    if (writable()) merge(shard);
  }

  result<void> reclaim(shard_id) override { return {}; }

  result<log_index> find(shard_id shard, event_offset offset) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    auto& log = state_->logs.at(shard.value);
    return find_offset(shard, log.bounds, offset, [&](log_index at) -> result<batch_reader> {
      auto batch = batch_reader::open(log.find(at)->data);
      if (!batch) return corrupt_at(shard, at, std::move(batch).error());
      return batch;
    });
  }

  log_bounds bounds(shard_id shard) const override {
    const std::lock_guard lock(state_->mutex);
    return state_->logs.at(shard.value).bounds;
  }

  result<hard_state> read_hard_state(shard_id shard) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    return state_->logs.at(shard.value).hard;
  }

  result<void> write_hard_state(shard_id shard, const hard_state& state) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    state_->logs.at(shard.value).hard = state;
    return {};
  }

  void write_cursor(std::string_view subscription, shard_id shard, event_offset offset) override {
    const std::lock_guard lock(state_->mutex);
    if (alive()) state_->fresh_cursors[{std::string(subscription), shard.value}] = offset;
  }

  result<event_offset> read_cursor(std::string_view subscription, shard_id shard) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const std::pair key{std::string(subscription), shard.value};
    for (const auto* cursors : {&state_->fresh_cursors, &state_->cursors})
      if (const auto found = cursors->find(key); found != cursors->end()) return found->second;
    return event_offset{};
  }

  result<std::vector<stored_cursor>> sync_cursors(const std::function<bool(std::string_view)>& wanted) override {
    const std::lock_guard lock(state_->mutex);
    BV_TRY(writable());
    state_->store_cursors();
    std::vector<stored_cursor> found;
    for (const auto& [key, offset] : state_->cursors)
      if (wanted(key.first)) found.push_back({key.first, shard_id{key.second}, offset});
    return found;
  }

  void close() override {
    state_->drain_if(generation_);
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return;
    if (!state_->failed) state_->store_cursors();
    // Reads go on until the next store is opened; appends are over.
    if (!state_->failed) state_->failed = error{error_kind::unavailable, "journal_closed", "the journal was closed"};
  }

 private:
  static bool sound(const log_entry& entry) {
    return verify_batch(entry.data) && batch_reader::open(entry.data)->index() == entry.index;
  }

  /// `fresh` covers `first` to `last`. Corrupt entries that end there are removed.
  static void splice(memory_log& log, log_index first, log_index last, std::span<const log_entry> fresh) {
    const auto begin = log.find(first);
    auto end = log.find(last);
    if (end != log.batches.end() && (end->index == last || sound(*end))) ++end;
    std::vector<log_entry> stored;
    std::copy_if(begin, end, std::back_inserter(stored), sound);
    auto spliced = splice_entries(std::move(stored), fresh);
    if (std::ssize(spliced) == end - begin)
      std::ranges::move(spliced, begin);
    else
      log.batches.insert(log.batches.erase(begin, end), spliced.begin(), spliced.end());
  }

  /// Merges the intact beginning of the log. After a corrupt batch, the digest is unknown.
  void merge(shard_id shard) {
    auto& log = state_->logs.at(shard.value);
    const auto through = merge_through_.find(shard);
    if (through == merge_through_.end() || log.bounds.first != log_index{1}) return;
    const auto end = std::find_if_not(log.batches.begin(), log.find(through->second.next()), sound);
    const auto merged = merge_expired({log.batches.begin(), end}, 0, through->second);
    if (std::ssize(merged) < end - log.batches.begin())
      log.batches.insert(log.batches.erase(log.batches.begin(), end), merged.begin(), merged.end());
  }

  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max,
                                      journal_listener*& listener, log_index& corrupt) {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    auto& log = state_->logs.at(shard.value);
    if (from < log.bounds.first) return dropped(shard, log.bounds);
    std::vector<log_entry> page;
    std::size_t size_bytes = 0;
    for (auto entry = log.find(from); entry != log.batches.end() && (page.empty() || size_bytes < size_bytes_max);
         ++entry) {
      const auto at = page.empty() ? from : page.back().index.next();
      if (auto sound = verify_batch(entry->data); !sound) {
        listener = state_->listeners.at(shard.value);
        corrupt = at;
        return corrupt_at(shard, at, std::move(sound).error());
      }
      size_bytes += entry->data.size();
      page.push_back(*entry);
    }
    return page;
  }

  bool alive() const { return state_->generation == generation_; }

  result<void> writable() const {
    if (!alive()) return store_closed();
    if (state_->failed) return failure(*state_->failed);
    return {};
  }

  std::shared_ptr<memory_state> state_;
  const std::uint64_t generation_;
  std::map<shard_id, log_index> merge_through_;  ///< of the shards that may be compacted
};

}  // namespace

std::unique_ptr<journal> make_memory_journal(std::shared_ptr<memory_state> state) {
  return std::make_unique<memory_journal>(std::move(state));
}

}  // namespace bv::storage
