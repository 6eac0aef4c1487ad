#include "runtime/read_models/projection_track.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/read_models/cursor_key.hpp"
#include "runtime/read_models/pending_events.hpp"
#include "runtime/read_models/table_identity.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/shard_rows/tagged_rows.hpp"
#include "storage/cached_table.hpp"
#include "storage/coding.hpp"

namespace bv::runtime {
namespace {

/// "STAMP SHARD EVENTS": the table has that many events in causal order, and this is their greatest order_key. A version
/// that does not keep the order does not update the row, so the number then differs from the cursors.
bytes order_row_key() { return bytes(1, '\0') + "order"; }

/// All cursors in one row, as varints. A dormant read model writes it instead of a row for each shard. No event between
/// the cursor rows and these offsets has changed a row, so a version that does not know it only reads them again.
constexpr bytes_view passed_row_key("\0passed", 7);

}  // namespace

projection_track::projection_track(std::string name, std::shared_ptr<storage::table> table, environment around)
    : name_(std::move(name)),
      rows_(std::make_shared<row_buffer>(std::move(table))),
      around_(std::move(around)),
      causal_(around_.rules.order() == event_order::causal && !around_.layout),
      merge_(around_.log, around_.clock, around_.rules.interests(),
             around_.rules.tolerates_retention() || around_.rules.interests().empty()) {}

result<std::unique_ptr<projection_track>> projection_track::open(storage::table_store& tables, std::string table_name,
                                                                 environment around) {
  BV_ASSIGN(const auto uncached, tables.open(table_name));
  auto stored = uncached;
  if (around.rules.caches_rows()) stored = storage::make_cached_table(std::move(stored), cache_size_bytes_max);
  auto track = std::unique_ptr<projection_track>(
      new projection_track(std::move(table_name), std::move(stored), std::move(around)));
  track->stored_ = uncached;
  BV_TRY(track->load());
  return track;
}

result<void> projection_track::load() {
  for (std::uint16_t i = 0; i < around_.log.shard_count(); ++i) {
    BV_ASSIGN(const auto cursor, rows_->get(cursor_key(storage::shard_id{i})));
    cursors_.offsets.emplace_back(cursor ? std::stoull(*cursor) : 0);
  }
  committed_ = cursors_;
  BV_ASSIGN(const auto passed, rows_->get(passed_row_key));
  if (passed) {
    storage::decoder in(*passed);
    for (auto& offset : cursors_.offsets) offset.value = std::max(offset.value, in.varint());
  }
  stored_through_ = through();
  merge_.seek(cursors_);
  BV_ASSIGN(const auto order, rows_->get(order_row_key()));
  std::uint64_t ordered_events = 0;
  if (order) std::istringstream(*order) >> greatest_.first.ns >> greatest_.second >> ordered_events;
  misordered_ = ordered_events != through();
  if (!around_.layout) return {};
  BV_ASSIGN(shards_, table_shards::load(*rows_, around_.log.shard_count()));
  follow_held_shards(around_.starts_ready && through() == 0 ? table_shards::state::ready
                                                            : table_shards::state::filling);
  return {};
}

bool projection_track::has_reached(const log_cursor& target) const {
  if (!shards_) return std::ranges::equal(cursors_.offsets, target.offsets, std::greater_equal{});
  for (std::size_t i = 0; i < target.offsets.size(); ++i)
    if (shards_->of(i) == table_shards::state::ready && cursors_.offsets[i] < target.offsets[i]) return false;
  return true;
}

template <class Use>
result<void> projection_track::with_handler_rows(page_rows& rows, storage::shard_id shard, const Use& use) const {
  if (!around_.layout) return use(rows);
  tagged_rows tagged(rows, *around_.layout, around_.log.shard_count());
  tagged.begin(shard);
  auto done = use(tagged);
  BV_TRY(tagged.check());
  return done;
}

bool projection_track::follow_held_shards(table_shards::state arrived) {
  page_rows rows(*rows_);
  if (!shards_ || !shards_->follow(around_.log, arrived, cursors_, rows)) return false;
  put_cursors(rows);
  rows.remove(bytes(passed_row_key));
  rows.commit();
  merge_.seek(cursors_);
  return true;
}

result<void> projection_track::remove_leaving_shards(table_shards& shards) {
  page_rows rows(*rows_);
  BV_ASSIGN(const bool has_ended, shards.remove_leaving(*rows_, rows));
  rows.commit();
  // After an error, the space is freed by a later compaction.
  if (has_ended && flush()) static_cast<void>(reclaim_space());
  return {};
}

result<projection_track::outcome> projection_track::advance_tagged(table_shards& shards,
                                                                   std::size_t page_size_bytes_max) {
  using enum table_shards::state;
  // Readers must learn that a shard has left before its rows are removed.
  if (follow_held_shards(filling)) return outcome{.more = true};
  const bool is_moving = shards.any(filling) || shards.any(leaving);
  if (shards.any(leaving)) BV_TRY(remove_leaving_shards(shards));
  is_filling_turn_ = !is_filling_turn_ && shards.any(filling);
  merge_.read_only(shards.all(is_filling_turn_ ? filling : ready));
  // A query that did not wait for a filling shard may read it once it is ready, so it must reach the present end.
  const auto ends = is_filling_turn_ ? ends_of(around_.log) : log_cursor{};
  BV_ASSIGN(auto advanced, advance_page(end_of_time, page_size_bytes_max));
  if (is_filling_turn_) {
    page_rows rows(*rows_);
    shards.finish_filling(cursors_, ends, rows);
    if (!rows.empty()) rows.commit();
  }
  advanced.more = advanced.more || (is_moving && !advanced.pending);
  return advanced;
}

result<projection_track::outcome> projection_track::advance(timestamp closed, std::size_t page_size_bytes_max) {
  if (rows_->row_count() >= around_.unwritten_rows_max || rows_->size_bytes() >= unwritten_bytes_max) BV_TRY(flush());
  if (remote_page_) return advance_remote_page();
  return shards_ ? advance_tagged(*shards_, page_size_bytes_max) : advance_page(closed, page_size_bytes_max);
}

result<projection_track::outcome> projection_track::advance_page(timestamp closed, std::size_t page_size_bytes_max) {
  auto step = merge_.next(causal_ ? closed : end_of_time, page_size_bytes_max);
  if (step && !step->events.empty() && around_.rules.is_remote() && !step->events.front()->upcast_fault) {
    const auto opened = open_remote_page(*step);
    if (opened) {
      remote_step_ = *std::move(step);
      return advance_remote_page();
    }
    step = failure(opened.error());
  }
  auto applied = step ? apply(*std::move(step), nullptr) : failure(step.error());
  if (merge_.cursor() != cursors_ || !applied) merge_.seek(cursors_);
  return applied;
}

/// The page ends before the first event that could not be converted.
result<void> projection_track::open_remote_page(const stamp_merge::step& step) {
  remote_events_.clear();
  remote_events_.reserve(step.events.size());  // `events` refers to its elements
  std::vector<const logged_event*> events;
  events.reserve(step.events.size());
  for (const auto* const event : step.events) {
    if (event->upcast_fault) break;
    BV_TRY(copy_event(*event, remote_events_.emplace_back()));
    events.push_back(&remote_events_.back());
  }
  remote_page_ = around_.rules.open_page(events, around_.wake);
  return {};
}

result<projection_track::outcome> projection_track::advance_remote_page() {
  page_rows rows(*rows_);
  BV_ASSIGN(const bool computed,
            around_.layout ? remote_page_->advance(tagged_rows(rows, *around_.layout, around_.log.shard_count()))
                           : remote_page_->advance(rows));
  if (!computed) return outcome{.pending = true};
  auto applied = apply(std::exchange(remote_step_, {}), remote_page_.get());
  remote_page_.reset();
  remote_events_.clear();
  if (merge_.cursor() != cursors_ || !applied) merge_.seek(cursors_);
  around_.wake();  // the log may have grown meanwhile
  return applied;
}

result<projection_track::outcome> projection_track::apply(stamp_merge::step step, const remote_page* computed) {
  outcome applied{step.more, step.waits_for};
  auto cursors = merge_.cursor();
  page_rows rows(*rows_);
  for (auto next = step.events.begin(); next != step.events.end();) {
    BV_TRY(copy_event(**next, event_));
    const auto& event = event_;
    rows.begin_event(event.payload.size());
    result<void> done;
    if (event.upcast_fault)
      done = failure(*event.upcast_fault);
    else
      done = with_handler_rows(rows, event.shard, [&](projection_rows& own) {
        return computed ? computed->apply(event, own) : around_.apply(event, own);
      });
    if (done) {
      ++next;
      continue;
    }
    // The event may have changed rows before it failed, so the step ends here and the events before it are applied again.
    const bool skipped = around_.skips(event);
    applied = {.more = skipped};
    if (!skipped)
      applied.failed.emplace(failed_event{{event.shard, event.offset}, event.entity.text(), event.version},
                             done.error());
    for (const auto* const left : std::span(skipped ? next + 1 : next, step.events.end())) {
      auto& cursor = cursors.offsets[left->shard.value];
      cursor.value = std::min(cursor.value, left->offset.value - 1);
    }
    step.events.erase(next, step.events.end());
    next = step.events.begin();
    rows.discard();
  }
  for (const auto* const event : step.events) check_order(*event);
  if (mutated("projection-cursor-ahead")) cursors = ends_of(around_.log);
  cursors_ = std::move(cursors);
  commit(rows);
  return applied;
}

bool projection_track::apply_pending(const pending_events& pending) {
  if (pending_applied_ == pending_seen_) {
    pending_seen_ = pending.end();
    if (pending_applied_ == pending_seen_) return false;
    pending_causes_ = ends_of(around_.log);
    if (!has_reached(pending_causes_)) return true;
  }
  if (!has_reached(pending_causes_)) return false;
  const auto interests = around_.rules.interests();
  const auto events = pending.read(pending_applied_, pending_seen_, pending_page_events_max);
  for (const auto& event : events) {
    if (!wanted(interests, event->entity.type(), event->ordinal)) continue;
    page_rows rows(*rows_);
    rows.begin_event(event->payload.size());
    const auto shard = shard_of(event->entity, around_.log.shard_count());
    if (with_handler_rows(rows, shard, [&](projection_rows& own) { return around_.apply(*event, own); })) commit(rows);
  }
  pending_applied_ = events.size() == pending_page_events_max ? events.back()->offset : pending_seen_;
  return pending_applied_ != pending.end();
}

/// Within one shard a smaller stamp is in order: versions without stamps stored a wall time that could step back.
void projection_track::check_order(const borrowed_event& event) {
  const auto key = merge_.key_of(event);
  if (key < greatest_ && key.second != greatest_.second && key.first != timestamp{}) misordered_ = true;
  greatest_ = std::max(greatest_, key);
}

void projection_track::commit(page_rows& rows) {
  const auto committed = total_of(committed_);
  // Cursors alone are worth a write once in a while only: after a restart a few events are skipped again.
  const bool is_due = through() - stored_through_ >= unwritten_events_max;
  if (is_due && rows.empty() && !causal_ && !around_.rules.serves_cursors()) {
    bytes offsets;
    for (const auto offset : cursors_.offsets) storage::put_varint(offsets, offset.value);
    rows.put(bytes(passed_row_key), std::move(offsets));
    stored_through_ = through();
    return rows.commit();
  }
  // The first rows come with the table's identity.
  if (is_due || (!rows.empty() && (committed == 0 || around_.rules.serves_cursors()))) put_cursors(rows);
  if (!rows.empty()) rows.commit();
}

result<bool> projection_track::forget(std::span<const expired_run> runs) {
  page_rows rows(*rows_);
  for (const auto& run : runs)
    BV_TRY(with_handler_rows(rows, shard_of(run.key, around_.log.shard_count()), [&](projection_rows& own) {
      return around_.rules.remove_expired_run(run.key, run.until, own);
    }));
  if (!remote_page_) merge_.seek(cursors_);  // the pages that it has read ahead may hold events of these runs
  if (rows.empty()) return false;
  commit(rows);
  return true;
}

result<void> projection_track::flush() {
  if (rows_->row_count() > (rows_->find(passed_row_key) != nullptr ? 1U : 0U)) {
    page_rows rows(*rows_);
    put_cursors(rows);
    rows.commit();
  }
  return rows_->flush();
}

void projection_track::put_cursors(page_rows& rows) {
  for (std::uint16_t i = 0; i < around_.log.shard_count(); ++i)
    if (const auto at = cursors_.offsets[i]; at != committed_.offsets[i])
      rows.put(cursor_key(storage::shard_id{i}), std::to_string(at.value));
  if (causal_ && !misordered_)
    rows.put(order_row_key(), std::to_string(greatest_.first.ns) + " " + std::to_string(greatest_.second) + " " +
                                  std::to_string(through()));
  const bool is_rebuilt = !name_.ends_with(".0");
  if (is_rebuilt && total_of(committed_) == 0) rows.put(bytes(table_identity_key), name_);
  committed_ = cursors_;
  stored_through_ = through();
}

}  // namespace bv::runtime
