// What callers ask of the journal. Its own threads: rocks_journal_writer.cpp.
#include "storage/rocks/rocks_journal.hpp"

#include <chrono>

#include "base/assert.hpp"
#include "base/threads/inline_turns.hpp"
#include "base/threads/nonblocking.hpp"
#include "storage/batch.hpp"
#include "storage/compaction/ranges.hpp"
#include "storage/cursors/history_key.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

/// Appends are admitted by the runtime, which bounds what is in flight; more than this is a bug in it.
constexpr std::size_t queued_bytes_max = std::size_t{1} << 30;

/// Which of the batches that a read came upon it was.
log_index first_corrupt(log_db& db, shard_id shard, log_index from, std::size_t size_bytes_max) {
  const auto seen = db.survey(shard, from, size_bytes_max);
  return seen && !seen->corrupt.empty() ? seen->corrupt.front() : log_index{};
}

tl::unexpected<error> closed() { return failure(error_kind::unavailable, "journal_closed", "the journal was closed"); }

}  // namespace

rocks_journal::rocks_journal(std::unique_ptr<log_db> db, std::shared_ptr<folder_lock> lock,
                             const store_options& options)
    : lock_(std::move(lock)),
      db_(std::move(db)),
      durable_(options.durable),
      may_compact_(options.format_max >= 2),
      reclaims_(reclaims_space(options)),
      on_commit_(options.on_commit),
      on_note_(options.on_note),
      listeners_(options.shards),
      outcome_(options.shards),
      compactor_(
          *db_, [this](const log_edit& edit, bool sync) { return change([&](log_db& log) { log.apply(edit); }, sync); },
          options.on_note),
      reclaimer_([this](std::atomic<bool>& is_stopping) { return reclaim_dropped_shards(is_stopping); },
                 options.on_note) {
  for (std::uint16_t i = 0; i < options.shards; ++i) appended_.push_back(db_->bounds(shard_id{i}).last);
  writer_ = std::thread([this] { run_writer(); });
  if (durable_ == durability::os) syncer_ = std::thread([this] { run_syncer(); });
  if (reclaims_ && db_->has_dropped_shards()) reclaimer_.request();
}

rocks_journal::~rocks_journal() { close(); }

void rocks_journal::listen(shard_id shard, journal_listener& listener) {
  const std::lock_guard lock(mutex_);
  listeners_.at(shard.value) = &listener;
}

void rocks_journal::append(shard_id shard, log_index index, shared_bytes data) {
  std::unique_lock lock(mutex_);
  auto* const listener = listeners_.at(shard.value);
  BV_ASSERT(listener, "a shard appends before it listens");
  if (closing_) {
    lock.unlock();
    listener->on_failed(shard, index, closed().value());
    return;
  }
  auto& appended = appended_[shard.value];
  BV_ASSERT(failed_ || can_append(appended, index, *data), "a batch does not follow the last appended one");
  appended = index;
  queued_bytes_ += data->size();
  BV_ASSERT(queued_bytes_ <= queued_bytes_max, "more is queued than admission may let in");
  batches_.push_back({shard, index, std::move(data)});
  const bool wake = std::exchange(writer_waits_, false);
  lock.unlock();
  if (!wake) return;
  if (!inline_turns::accepts()) return wake_writer_.notify_one();
  // Woken now, the writer would find that this thread's shards are still expected, and wait again. In a cluster, the
  // batch also goes to the followers first, because their path is the longer one.
  inline_turns::defer_last([this] { wake_writer_.notify_one(); });
}

result<void> rocks_journal::change(std::function<void(log_db&)> add, bool sync) {
  BV_ASSERT(may_block(), "a thread that may be the writer waits for the writer");
  std::future<result<void>> done;
  {
    const std::lock_guard lock(mutex_);
    if (closing_) return closed();
    if (failed_) return failure(*failed_);
    changes_.push_back({std::move(add), {}, sync});
    done = changes_.back().done.get_future();
    writer_waits_ = false;
  }
  wake_writer_.notify_one();
  return done.get();
}

result<void> rocks_journal::truncate_suffix(shard_id shard, log_index from) {
  const auto exclusive = compactor_.exclude();
  auto bounds = db_->bounds(shard);
  {
    const std::lock_guard lock(mutex_);
    BV_ASSERT(failed_ || appended_.at(shard.value) == bounds.last, "truncation with appends in flight");
  }
  if (from > bounds.last) return {};
  if (from < bounds.first) return dropped(shard, bounds);
  if (from == bounds.first) {
    if (from != log_index{1}) return dropped(shard, bounds);
    bounds = {};
  } else {
    bytes data;
    BV_ASSIGN(const auto last, db_->batch_at(shard, log_index{from.value - 1}, data));
    if (last.index() >= from) return splits_range(shard, from);
    extend(bounds, last);
  }
  BV_TRY(change([=](log_db& db) {
    db.set_bounds(shard, bounds);
    db.erase_from(shard, from);
  }));
  const std::lock_guard lock(mutex_);
  appended_[shard.value] = bounds.last;
  return {};
}

result<void> rocks_journal::drop_prefix(shard_id shard, log_index through) {
  const auto exclusive = compactor_.exclude();
  const auto before = db_->bounds(shard);
  const auto limit = droppable_through(before, through);
  if (limit < before.first) return {};
  bytes data;
  BV_ASSIGN(const auto first, db_->batch_at(shard, limit.next(), data));
  const auto first_offset = first.first_offset();
  // The bounds change before the batches vanish: a reader that misses one looks at them again.
  BV_TRY(change([=](log_db& db) {
    auto bounds = db.bounds(shard);
    bounds.first = limit.next();
    bounds.first_offset = first_offset;
    db.set_bounds(shard, bounds);
    db.drop_before(shard, before.first, limit.next());
  }));
  return db_->reclaim(shard, limit.next());
}

result<void> rocks_journal::drop_shard(shard_id shard) {
  if (!may_compact_)
    return failure(error_kind::conflict, "config_value",
                   "a node cannot drop its copy of a shard in data format 1: remove the setting, and restart the node",
                   "[storage] format");
  const auto exclusive = compactor_.exclude();
  const auto before = db_->bounds(shard);
  {
    const std::lock_guard lock(mutex_);
    BV_ASSERT(failed_ || appended_.at(shard.value) == before.last, "a shard is dropped with appends in flight");
  }
  BV_TRY(change([](log_db&) {}));
  BV_ASSIGN(const auto cursors, db_->cursors(is_dropped_with_shard, history_prefix));
  BV_TRY(change([&](log_db& db) {
    ++drops_;
    db.drop_shard(shard);
    for (const auto& cursor : cursors)
      if (cursor.shard == shard) db.erase_cursor(cursor.subscription, shard);
    if (reclaims_) reclaimer_.request();
  }));
  compactor_.reset(shard);
  const std::lock_guard lock(mutex_);
  appended_[shard.value] = {};
  return {};
}

result<void> rocks_journal::reclaim_dropped_shards(std::atomic<bool>& is_stopping) {
  BV_TRY(db_->reclaim_dropped_shards(is_stopping));
  return change(
      [this](log_db& db) {
        if (!reclaimer_.is_requested()) db.forget_dropped_shards();
      },
      false);
}

result<std::vector<log_entry>> rocks_journal::read(shard_id shard, log_index from, std::size_t size_bytes_max) {
  auto page = db_->read(shard, from, size_bytes_max);
  if (page || !is_corruption(page.error())) return page;
  const auto corrupt = first_corrupt(*db_, shard, from, size_bytes_max);
  // It may just have been repaired.
  if (corrupt.value == 0) page = db_->read(shard, from, size_bytes_max);
  if (!page) tell_of_corruption(shard, corrupt, page.error());
  return page;
}

result<log_index> rocks_journal::find(shard_id shard, event_offset offset) {
  const auto drops = drops_.load();
  auto found = db_->find(shard, offset);
  if (!found && drops != drops_) found = db_->find(shard, offset);  // the batches were dropped during the search
  if (!found && is_corruption(found.error())) tell_of_corruption(shard, {}, found.error());
  return found;
}

void rocks_journal::tell_of_corruption(shard_id shard, log_index index, const error& why) {
  journal_listener* listener = nullptr;
  {
    const std::lock_guard lock(mutex_);
    listener = listeners_.at(shard.value);
  }
  if (listener) listener->on_corruption(shard, index, why);
}

result<log_survey> rocks_journal::survey(shard_id shard, log_index from, std::size_t size_bytes_max) {
  return db_->survey(shard, from, size_bytes_max);
}

bool rocks_journal::quiet(shard_id shard) const {
  const std::lock_guard lock(mutex_);
  return appended_.at(shard.value) == db_->bounds(shard).last && !telling_;
}

result<void> rocks_journal::repair(shard_id shard, std::vector<log_entry> batches, log_index last) {
  const auto exclusive = compactor_.exclude();
  const auto before = db_->bounds(shard);
  BV_ASSERT(last >= before.first && (last <= before.last || (!batches.empty() && batches.back().index == last)),
            "a log is repaired beyond its ends");
  {
    const std::lock_guard lock(mutex_);
    BV_ASSERT(appended_.at(shard.value) == before.last, "a log is repaired with appends in flight");
  }
  auto bounds = before;
  bounds.last = last;
  bounds = db_->ends_of(shard, bounds, batches);
  const auto edit = db_->plan_repair(shard, batches, last);
  BV_TRY(change([&](log_db& db) {
    db.set_bounds(shard, bounds);
    if (last < before.last) db.erase_from(shard, last.next());
    db.apply(edit);
  }));
  const std::lock_guard lock(mutex_);
  appended_[shard.value] = last;
  return {};
}

result<void> rocks_journal::replace(shard_id shard, std::vector<log_entry> batches) {
  return compactor_.replace(shard, std::move(batches));
}

void rocks_journal::allow_compaction(shard_id shard, log_index through) {
  if (may_compact_) compactor_.allow(shard, through);
}

log_bounds rocks_journal::bounds(shard_id shard) const { return db_->bounds(shard); }

result<hard_state> rocks_journal::read_hard_state(shard_id shard) { return db_->read_hard_state(shard); }

result<void> rocks_journal::write_hard_state(shard_id shard, const hard_state& state) {
  return change([=](log_db& db) { db.put_hard_state(shard, state); });
}

void rocks_journal::write_cursor(std::string_view subscription, shard_id shard, event_offset offset) {
  const std::lock_guard lock(mutex_);
  cursors_[{std::string(subscription), shard.value}] = offset;
}

result<event_offset> rocks_journal::read_cursor(std::string_view subscription, shard_id shard) {
  {
    const std::pair key{std::string(subscription), shard.value};
    const std::lock_guard lock(mutex_);
    for (const auto* cursors : {&cursors_, &writing_})
      if (const auto found = cursors->find(key); found != cursors->end()) return found->second;
  }
  return db_->read_cursor(subscription, shard);
}

result<std::vector<stored_cursor>> rocks_journal::sync_cursors(const std::function<bool(std::string_view)>& wanted) {
  BV_TRY(change([](log_db&) {}));
  return db_->cursors(wanted);
}

void rocks_journal::fail(const error& why) {
  {
    const std::lock_guard lock(mutex_);
    if (failed_) return;
    failed_ = why;
    writer_waits_ = false;
  }
  if (on_note_) on_note_("journal: rejecting all writes until the storage is reopened: " + describe(why));
  wake_writer_.notify_one();
}

result<void> rocks_journal::sync() { return durable_ == durability::fsync ? result<void>{} : db_->sync(); }

result<void> rocks_journal::check_files() {
  const auto lost = db_->tracker().find_lost();
  if (lost.empty()) return {};
  for (const auto& file : lost)
    if (!is_wal_name(file.name)) return failure(file.problem);
  // A flush starts a new write-ahead log only after a write. The second flush saves what was written during the first.
  if (!change([](log_db& db) { db.erase_cursor("", shard_id{0}); }) || !db_->flush() || !db_->flush())
    return failure(lost.front().problem);
  for (const auto& file : lost) {
    db_->tracker().release(file.name);
    if (on_note_)
      on_note_("journal: " + file.problem.context +
               " was deleted or emptied, and its events were saved from memory. These files are not diagnostic logs: "
               "exclude the data directory from log rotation and cleanup");
  }
  return {};
}

void rocks_journal::watch_files(std::function<error(error)> on_lost) {
  static constexpr std::chrono::seconds interval{1};
  BV_ASSERT(!watcher_.joinable(), "a journal's files are watched twice");
  watcher_ = std::thread([this, on_lost = std::move(on_lost)] {
    std::unique_lock lock(mutex_);
    while (!wake_watcher_.wait_for(lock, interval, [this] { return closing_; })) {
      lock.unlock();
      const auto intact = check_files();
      lock.lock();
      if (intact || closing_) continue;
      lock.unlock();
      return fail(on_lost(intact.error()));
    }
  });
}

void rocks_journal::close() {
  {
    const std::lock_guard lock(mutex_);
    if (closed_) return;
    closing_ = closed_ = true;
  }
  wake_writer_.notify_one();
  wake_syncer_.notify_one();
  wake_watcher_.notify_one();
  compactor_.stop();
  reclaimer_.stop();
  writer_.join();
  if (watcher_.joinable()) watcher_.join();
  if (syncer_.joinable()) syncer_.join();
  {
    const std::lock_guard lock(mutex_);
    if (failed_) return;
  }
  // An empty write-ahead log: the next start replays nothing, and no corruption can be taken for a torn tail.
  if (auto flushed = db_->flush(); !flushed && on_note_)
    on_note_("journal: closed without a flush, the next start replays: " + describe(flushed.error()));
}

}  // namespace bv::storage
