// The half of the mirror that runs on its worker: it stores and applies cuts. Handlers are called without the lock.
#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/log/deployments.hpp"
#include "runtime/mirror/log_mirror.hpp"
#include "runtime/shard_of.hpp"

namespace bv::runtime {
namespace {

/// Keeps the greater offset of each cursor. Returns whether one has moved.
bool raise_cut_cursors(std::vector<storage::stored_cursor>& into, const std::vector<storage::stored_cursor>& later) {
  if (later.empty()) return false;
  std::map<std::pair<std::string, storage::shard_id>, storage::event_offset> offsets;
  for (auto& [name, shard, offset] : into) offsets[{std::move(name), shard}] = offset;
  bool moved = false;
  for (const auto& [name, shard, offset] : later) {
    auto& known = offsets[{name, shard}];
    moved = moved || offset > known;
    known = std::max(known, offset);
  }
  into.clear();
  into.reserve(offsets.size());
  for (const auto& [key, offset] : offsets) into.push_back({key.first, key.second, offset});
  return moved;
}

/// The union of two causal cuts is causal. Returns whether `into` has changed.
bool raise_cut(log_cut& into, const log_cut& later) {
  const bool changed = !into.causal || into.time < later.time || !contains(into, later);
  into.causal = true;
  into.time = std::max(into.time, later.time);
  for (std::size_t i = 0; i < into.last.size(); ++i) into.last[i] = std::max(into.last[i], later.last[i]);
  return changed;
}

}  // namespace

result<void> log_mirror::load() {
  BV_ASSIGN(auto stored, read_stored_cut(around_.cell));
  const auto unprepared = failure(error_kind::internal, "mirror_not_prepared",
                                  "the log does not end at the cut that this follower has stored; its data directory "
                                  "is incomplete, so reseed it");
  if (!stored || stored->cut.last.size() != shards_.size()) return unprepared;
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
    const auto bounds = journal_.bounds(shard);
    if (bounds.last != stored->cut.last[shard.value]) return unprepared;
    BV_ASSIGN(const auto position, read_position(journal_, shard, bounds.last));
    const std::lock_guard lock(mutex_);
    auto& state = shards_[shard.value];
    state.staged = position;
    state.next_offset = bounds.last_offset.next();
    state.durable = bounds.last;
  }
  target_ = *std::move(stored);
  // A cursor's history then says at which cut it moved, whatever this node's clock shows.
  cursors_.emplace(journal_, [this] { return target_.cut.time; });
  return applier_.begin();
}

void log_mirror::note_durable(storage::shard_id shard, storage::log_index index) {
  std::vector<handler> done;
  {
    const std::lock_guard lock(mutex_);
    auto& state = shards_[shard.value];
    state.durable = index;
    for (; !state.waiting.empty() && state.waiting.front().first <= index; state.waiting.pop_front())
      done.push_back(std::move(state.waiting.front().second));
  }
  for (const auto& notify : done) notify({});
  begin_cut();
  finish_stop();
}

void log_mirror::begin_cut() {
  if (applying_ || ended_) return;
  bool changed = false, reseeds = false;
  {
    const std::lock_guard lock(mutex_);
    const auto is_durable = [this](const waiting_cut& next) {
      return std::ranges::equal(shards_, next.value.cut.last, std::greater_equal{}, &shard_state::durable);
    };
    for (; !cuts_.empty() && is_durable(cuts_.front()); cuts_.pop_front()) {
      auto& next = cuts_.front();
      changed = raise_cut(target_.cut, next.value.cut) || changed;
      if (raise_cut_cursors(target_.cursors, next.value.cursors)) changed = cursors_moved_ = true;
      cut_handlers_.push_back(std::move(next.done));
    }
    if (cut_handlers_.empty()) return;
    for (std::size_t i = 0; i < shards_.size(); ++i) {
      auto& dropped = shards_[i].dropped;
      if (!dropped || dropped->first > target_.cut.last[i]) continue;
      reseeds = true;
      dropped->first = target_.cut.last[i].next();
      if (dropped->states < dropped->first) dropped.reset();
    }
    reseeding_ = reseeds;
  }
  if (reseeds)
    around_.notes({note_level::warning,
                   "retention dropped events before this follower had them; it continues from the stored states of "
                   "their entities, and its read models and streams lack those events"});
  if (changed)
    if (const auto written = around_.cell.write(encode_cut(target_)); !written) return fail(written.error());
  applying_ = true;
  continue_cut();
}

void log_mirror::continue_cut() {
  if (ended_) return;
  const auto complete = applier_.advance(target_.cut);
  if (!complete) return fail(complete.error());
  if (*complete) return finish_cut();
  around_.schedule({}, [this] { continue_cut(); });
}

void log_mirror::finish_cut() {
  applying_ = false;
  const bool has_cursors = std::exchange(cursors_moved_, false);
  if (has_cursors) write_cursors(target_.cursors);
  auto& stamps = around_.applied_to.stamps;
  stamps.clock().observe(target_.cut.time);
  stamps.close(target_.cut.time);
  {
    const std::lock_guard lock(mutex_);
    applied_.cut = target_.cut;
    applied_.terms = applier_.terms();
    if (has_cursors) applied_.cursors = target_.cursors;
    reseeding_ = false;
    if (!std::exchange(loaded_, true) && rejection_ && rejection_->code == "starting") rejection_.reset();
  }
  for (const auto& done : std::exchange(cut_handlers_, {})) done({});
  std::erase_if(version_waits_, [this](const auto& entry) { return complete_if_applied(entry.second); });
  snapshot_later(snapshot_delay);
  around_.schedule({}, [this] { begin_cut(); });
}

/// Retention and backups read them from the journal.
void log_mirror::write_cursors(const std::vector<storage::stored_cursor>& cursors) {
  for (const auto& [name, shard, offset] : cursors) {
    if (journal_.read_cursor(name, shard) == offset) continue;
    if (cursors_ && !name.starts_with(deployment_cursor_prefix))
      cursors_->write(name, shard, offset);
    else
      journal_.write_cursor(name, shard, offset);
  }
}

void log_mirror::snapshot_later(duration delay) {
  if (!applier_.snapshots_due() || std::exchange(snapshots_scheduled_, true)) return;
  around_.schedule(delay, [this] {
    snapshots_scheduled_ = false;
    if (ended_) return;
    if (!applying_) applier_.take_snapshots();
    snapshot_later(snapshot_pause);
  });
}

bool log_mirror::complete_if_applied(const version_wait& wait) {
  const auto row = around_.applied_to.store.derived->find(shard_of(wait.entity, shards_.size()), wait.entity);
  if (row && (*row ? (*row)->version : 0) < wait.version) return false;
  wait.done(row.map([](const auto&) {}));
  return true;
}

void log_mirror::add_version_wait(version_wait wait, duration timeout) {
  if (ended_) {
    std::unique_lock lock(mutex_);
    const auto why = rejection_.value_or(error{});
    lock.unlock();
    return wait.done(failure(why));
  }
  if (!applying_ && complete_if_applied(wait)) return;
  if (version_waits_.size() == version_waits_max)
    return wait.done(failure(error_kind::overloaded, "overloaded", "too many requests are waiting for the follower"));
  const auto number = next_wait_++;
  version_waits_.emplace(number, std::move(wait));
  around_.schedule(timeout, [this, number] {
    if (const auto late = version_waits_.extract(number))
      late.mapped().done(failure(error_kind::timeout, "deadline_passed",
                                 "this follower did not receive that version before the deadline"));
  });
}

void log_mirror::fail(const error& why) {
  if (ended_) return;
  around_.notes({note_level::error, "this node has stopped following the primary region: " + describe(why)});
  {
    const std::lock_guard lock(mutex_);
    failure_ = rejection_ = why;
  }
  reject_all(why);
}

void log_mirror::reject_all(const error& why) {
  ended_ = true;
  auto handlers = std::exchange(cut_handlers_, {});
  for (auto& [number, wait] : std::exchange(version_waits_, {})) handlers.push_back(std::move(wait.done));
  {
    const std::lock_guard lock(mutex_);
    for (auto& next : std::exchange(cuts_, {})) handlers.push_back(std::move(next.done));
    for (auto& state : shards_)
      for (auto& [index, done] : std::exchange(state.waiting, {})) handlers.push_back(std::move(done));
  }
  for (const auto& done : handlers) done(failure(why));
}

void log_mirror::finish_stop() {
  if (!stopped_) return;
  const auto is_writing = [](const shard_state& state) { return state.durable < state.staged.index; };
  if (const std::lock_guard lock(mutex_); !journal_failed_ && std::ranges::any_of(shards_, is_writing)) return;
  std::exchange(stopped_, nullptr)();
}

}  // namespace bv::runtime
