#include "runtime/node/committed_log.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/assert.hpp"
#include "runtime/log/retention.hpp"
#include "runtime/order/growth_followers.hpp"
#include "runtime/shard_of.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {

namespace {

std::string_view type_of(bytes_view canonical) {
  const auto first = canonical.find('/');
  const auto second = canonical.find('/', first + 1);
  return canonical.substr(first + 1, second - first - 1);
}

/// Those events of a record that are wanted, the first of which has `first` as its offset.
void append_events(std::vector<borrowed_event>& to, storage::shard_id shard, storage::event_offset first,
                   const storage::batch_reader& batch, const storage::record_view& record,
                   const std::vector<storage::event_view>& events, std::span<const event_interest> by) {
  const auto type = type_of(record.entity);
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (!wanted(by, type, events[i].ordinal)) continue;
    to.push_back({.shard = shard,
                  .offset = storage::event_offset{first.value + i},
                  .entity = record.entity,
                  .tenant = record.entity.substr(0, static_cast<std::size_t>(type.data() - record.entity.data()) - 1),
                  .type = type,
                  .version = record.version - (events.size() - 1 - i),
                  .ordinal = events[i].ordinal,
                  .payload = events[i].payload,
                  .at = record.at,
                  .principal = record.principal,
                  .trace = record.trace,
                  .correlation = record.correlation,
                  .stamp = batch.written_at(),
                  .epoch = storage::epoch_of(batch.term())});
  }
}

/// Each follower runs this for each event, so wanted() is inlined.
[[gnu::flatten]] void append_wanted(std::vector<borrowed_event>& to, const std::vector<borrowed_event>& events,
                                    std::span<const event_interest> by) {
  for (const auto& event : events)
    if (wanted(by, event.type, event.ordinal)) to.push_back(event);
}

result<void> append_copies(std::vector<logged_event>& to, const std::vector<borrowed_event>& events) {
  for (const auto& event : events) BV_TRY(copy_event(event, to.emplace_back()));
  return {};
}

result<event_page> copy_of(const result<borrowed_page>& borrowed) {
  if (!borrowed) return failure(borrowed.error());
  event_page page{.events = {}, .through = borrowed->through, .at_end = borrowed->at_end};
  page.events.reserve(borrowed->events.size());
  BV_TRY(append_copies(page.events, borrowed->events));
  return page;
}

/// Makes room for the events of the batches that may be wanted, and starts to load these batches into the processor's
/// cache. They are scattered over the heap, so a reader that is catching up would otherwise wait for each in turn.
void prepare_to_read(borrowed_page& page, const std::vector<committed_batch>& batches, const event_kinds& kinds) {
  constexpr std::size_t cache_line_bytes = 64, prefetch_bytes_max = 1024;
  std::size_t count = 0;
  for (const auto& batch : batches) {
    if (!batch.kinds.may_share(kinds)) continue;
    count += batch.last_offset.value - batch.first_offset.value + 1;
    for (std::size_t at = 0; at < std::min(batch.data->size(), prefetch_bytes_max); at += cache_line_bytes)
      __builtin_prefetch(batch.data->data() + at);
  }
  page.events.reserve(count);
}

error kept_from(const entity_key& entity, std::uint64_t version) {
  return {
      error_kind::not_found, "offset_dropped",
      "events of this entity are retained from version " + std::to_string(version) + "; earlier events were dropped",
      std::string(entity.type_and_id())};
}

}  // namespace

/// Moves the page past a committed batch and takes what is wanted of it. `held` gets the kinds of all its events.
result<void> committed_log::append_batch(borrowed_page& page, storage::batch_reader reader, storage::shard_id shard,
                                         const selection& of, event_kinds* held) {
  auto offset = reader.first_offset();
  storage::record_view record;
  thread_local std::vector<storage::event_view> events;  // keeps its memory
  while (true) {
    BV_ASSIGN(const bool more, reader.next(record, events));
    if (!more) break;
    if (held && record.dropped) *held = event_kinds::all();
    if (held && !record.dropped)
      for (const auto& event : events) held->add(event_kinds::tag_of(type_of(record.entity)), event.ordinal);
    const storage::event_offset behind{offset.value + record.event_count};
    const bool is_new = behind.value > page.through.value + 1;
    // Nobody misses the events of a deleted entity: its deleting event follows.
    const bool expired = record.dropped && record.entity != storage::erased_records;
    if (is_new && expired && !of.passes_dropped && wanted(of.wanted, record.entity))
      return failure(gone(shard, record.entity, storage::event_offset{behind.value - 1}));
    if (is_new && !record.dropped) append_events(page.events, shard, offset, reader, record, events, of.wanted);
    offset = behind;
  }
  if (offset.value > 0) page.through = std::max(page.through, storage::event_offset{offset.value - 1});
  return {};
}

/// As append_batch(). Near the end of the log, the first reader parses the batch for all others. That excludes batches
/// that may lack records, because the outcome then depends on the reader's selection.
result<void> committed_log::append_recent(borrowed_page& page, committed_batch& batch, storage::shard_id shard,
                                          const selection& of) {
  if (!batch.events) {
    BV_ASSIGN(auto reader, storage::batch_reader::open(*batch.data));
    reader.skip_checksums();
    const bool is_near_end = batch.first_offset.value + parsed_events_max / shards_.size() > end(shard).value;
    const bool is_committed = batch.last_offset <= end(shard);  // only then can the result be kept
    if (!is_near_end || !is_committed || reader.knows_retention()) return append_batch(page, reader, shard, of);
    borrowed_page whole{};
    whole.events.reserve(reader.event_count());
    BV_TRY(append_batch(whole, reader, shard, selection{}));
    batch.events = std::make_shared<const std::vector<borrowed_event>>(std::move(whole.events));
    shards_[shard.value]->recent.keep_events(batch);
  }
  append_wanted(page.events, *batch.events, of.wanted);
  page.through = std::max(page.through, batch.last_offset);
  return {};
}

/// Names the first offset from which on all of the type is there, as far as is known; `through` is gone in any case.
error committed_log::gone(storage::shard_id shard, std::string_view type, storage::event_offset through) {
  auto first = through.next();
  const auto dropped = store_.log->read_cursor(dropped_cursor(type), shard);
  if (dropped && dropped->value > 0)
    if (const auto next = store_.log->read(shard, storage::log_index{dropped->value + 1}, 1); next && !next->empty())
      if (const auto batch = storage::batch_reader::open(next->front().data))
        first = std::max(first, batch->first_offset());
  return {error_kind::not_found, "offset_dropped",
          "shard " + std::to_string(shard.value) + " retains events of '" + std::string(type) + "' from offset " +
              std::to_string(first.value) + "; earlier events were dropped",
          "shard " + std::to_string(shard.value)};
}

committed_log::committed_log(storage::store& store, std::uint16_t shard_count, bool clustered)
    : store_(store),
      epochs_(*store.log, shard_count),
      stamps_(shard_count, clustered),
      holdings_(shard_count),
      followers_(std::make_shared<followers>()),
      append_followers_(std::make_shared<followers>()) {
  for (std::uint16_t i = 0; i < shard_count; ++i) {
    shards_.push_back(std::make_unique<shard_end>(shard_count));
    shards_.back()->stored_end = shards_.back()->committed = store_.log->bounds(storage::shard_id{i}).last_offset.value;
  }
  if (clustered) return;
  const auto publish = [this](commit_order::entry durable) {
    store_.derived->apply(durable.shard, durable.batch.index, std::move(durable.updates));
    on_committed(durable.shard, std::move(durable.batch));
  };
  const auto durable_through = [this](storage::shard_id shard) { return store_.log->bounds(shard).last; };
  order_ = std::make_unique<commit_order>(
      shard_count,
      commit_order::listener{std::bind_front(&followers::notify, append_followers_), publish, durable_through});
}

storage::event_offset committed_log::end(storage::shard_id shard) const {
  return storage::event_offset{shards_[shard.value]->committed.load()};
}

void committed_log::on_committed(storage::shard_id shard, committed_batch batch) {
  auto& end = *shards_[shard.value];
  const auto last = batch.last_offset.value;
  const auto kinds = batch.kinds;
  const auto index = batch.index;
  const auto stamp = batch.stamp;
  stamps_.clock().observe(stamp);  // before the batch can cause anything
  end.kinds.learn(batch);
  end.stored_end.store(last, std::memory_order_release);
  end.stored_stamp = std::max(end.stored_stamp, stamp);
  if (!holds(shard)) return;
  end.recent.add(std::move(batch));
  // A batch of remembered rejections holds no events: then nothing has moved.
  const bool moved = end.committed.exchange(last) != last;  // sequentially consistent with log_waker's flags
  if (calls_ != nullptr) {
    holdings_[shard].stamp_ns.store(end.stored_stamp.ns, std::memory_order_release);
    holdings_.advance(shard, index, kinds);
  }
  stamps_.commit(shard, index, stamp);
  if (moved) followers_->notify(shard, kinds);
}

void committed_log::on_begun(storage::shard_id shard, storage::event_offset end) {
  shards_[shard.value]->stored_end = end.value;
  if (holds(shard)) shards_[shard.value]->committed = end.value;
}

void committed_log::on_led(storage::shard_id shard, bool here) {
  if (shards_[shard.value]->led.exchange(here, std::memory_order_acq_rel) == here) return;
  // Whoever acts on events here begins, or goes on for another.
  followers_->notify(shard, event_kinds::all());
}

void committed_log::wake_readers() {
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next())
    followers_->notify(shard, event_kinds::all());
}

std::shared_ptr<void> committed_log::follow(growth_handler grown) { return followers_->add(std::move(grown)); }

std::shared_ptr<void> committed_log::follow_appended(const growth_handler& grown) {
  return append_followers_->add(grown);
}

storage::event_offset committed_log::appended_end(storage::shard_id shard) const {
  return order_ ? std::max(end(shard), order_->appended_end(shard)) : end(shard);
}

result<event_page> committed_log::read_appended(storage::shard_id shard, storage::event_offset after,
                                                std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  borrowed_page page{.events = {}, .through = after, .at_end = true};
  if (order_)
    BV_TRY(append_from_memory(page, shard, order_->read(shard, after, size_bytes_max), selection{wanted},
                              event_kinds::of(wanted)));
  std::erase_if(page.events, [&](const borrowed_event& event) { return event.offset <= after; });
  return copy_of(std::move(page));
}

result<storage::log_index> committed_log::locate(storage::shard_id shard, storage::event_offset after) {
  auto& place = *shards_[shard.value];
  {
    std::lock_guard lock(place.hints_mutex);
    for (const auto& hint : place.hints)
      if (hint.after == after && hint.next.value > 0) return hint.next;
  }
  return store_.log->find(shard, after.next());
}

void committed_log::remember(storage::shard_id shard, resume_hint hint) {
  auto& place = *shards_[shard.value];
  std::lock_guard lock(place.hints_mutex);
  for (const auto& known : place.hints)
    if (known.after == hint.after && known.next == hint.next) return;
  place.hints[place.next_hint++ % hints_per_shard] = hint;
}

result<event_page> committed_log::read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                       std::span<const event_interest> wanted) {
  return copy_of(borrow(shard, after, size_bytes_max, wanted));
}

result<event_page> committed_log::read_kept(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  return copy_of(borrow_kept(shard, after, size_bytes_max, wanted));
}

result<borrowed_page> committed_log::borrow_kept(storage::shard_id shard, storage::event_offset after,
                                                 std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  return borrow(shard, after, size_bytes_max, selection{wanted, true});
}

result<borrowed_page> committed_log::borrow(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  return borrow(shard, after, size_bytes_max, selection{wanted});
}

result<borrowed_page> committed_log::borrow_held(storage::shard_id shard, storage::event_offset after,
                                                 std::size_t size_bytes_max, const selection& of) {
  borrowed_page page{.events = {}, .through = after, .at_end = after >= end(shard)};
  if (page.at_end) return page;
  const auto kinds = event_kinds::of(of.wanted);
  const auto from = shards_[shard.value]->kinds.skip(after, kinds);
  page.through = after = from.after;
  page.at_end = after >= end(shard);
  if (page.at_end) return page;
  if (auto recent = shards_[shard.value]->recent.read(after, size_bytes_max, kinds)) {
    BV_TRY(append_from_memory(page, shard, *std::move(recent), of, kinds));
  } else {
    BV_TRY(read_stored(page, shard, from.next, size_bytes_max, of));
  }
  // A cursor may stand inside a record.
  std::erase_if(page.events, [&](const borrowed_event& e) { return e.offset <= after; });
  page.at_end = page.through >= end(shard);
  return page;
}

/// `kinds`: those of the selection.
result<void> committed_log::append_from_memory(borrowed_page& page, storage::shard_id shard,
                                               std::vector<committed_batch> batches, const selection& of,
                                               const event_kinds& kinds) {
  prepare_to_read(page, batches, kinds);
  for (auto& batch : batches) {
    if (!batch.kinds.may_share(kinds)) {
      page.through = batch.last_offset;
      continue;
    }
    BV_TRY(append_recent(page, batch, shard, of));
  }
  if (!page.events.empty()) page.owners.push_back(std::make_shared<std::vector<committed_batch>>(std::move(batches)));
  return {};
}

/// `next`: the batch that holds the event behind the page's end; 0 if that is not known.
result<void> committed_log::read_stored(borrowed_page& page, storage::shard_id shard, storage::log_index next,
                                        std::size_t size_bytes_max, const selection& of) {
  const auto after = page.through;
  const storage::event_offset committed{shards_[shard.value]->stored_end};
  if (next.value == 0) {
    BV_ASSIGN(next, locate(shard, after));
  }
  // Batches of remembered rejections hold no events: read on until the cursor moves.
  while (page.through == after) {
    BV_ASSIGN(auto stored, store_.log->read(shard, next, size_bytes_max));
    const auto first = next;
    const auto entries = std::make_shared<std::vector<storage::log_entry>>(std::move(stored));
    page.owners.push_back(entries);
    for (const auto& entry : *entries) {
      BV_ASSIGN(const auto batch, storage::batch_reader::open(entry.data));
      if (batch.first_offset() > committed) break;  // durable is not committed
      committed_batch seen{entry.index, batch.first_offset(), storage::event_offset{batch.next_offset().value - 1}};
      BV_TRY(append_batch(page, batch, shard, of, &seen.kinds));
      shards_[shard.value]->kinds.learn(seen);
      next = entry.index.next();
    }
    // The offsets of a replica that continued another history can have a gap.
    if (next == first)
      return failure(error_kind::internal, "journal_corrupt",
                     "the events after offset " + std::to_string(after.value) + " are missing; run `bv admin check`",
                     "shard " + std::to_string(shard.value));
    if (page.events.empty()) page.owners.clear();
  }
  remember(shard, {page.through, next});
  return {};
}

result<std::vector<logged_event>> committed_log::held_history(const entity_key& entity, std::uint64_t after_version,
                                                              std::size_t count_max) {
  const auto shard = shard_of(entity, shards_.size());
  BV_ASSIGN(const auto row, storage::find_unexpired(*store_.derived, shard, entity));
  if (!row || row->version <= after_version) return std::vector<logged_event>{};
  const auto through = after_version + std::min<std::uint64_t>(count_max, row->version - after_version);
  BV_ASSIGN(const auto waypoint, store_.derived->waypoint_at(shard, entity, through));
  // Where the waypoint's records are dropped, only the way from the end tells from where on they are kept.
  for (const auto from : {waypoint, row->last}) {
    if (from.value == 0) continue;
    BV_ASSIGN(auto found, walk_back(entity, from, after_version, through));
    if (found) return *std::move(found);
  }
  return failure(kept_from(entity, row->version + 1));
}

result<std::optional<std::vector<logged_event>>> committed_log::walk_back(const entity_key& entity,
                                                                          storage::log_index from, std::uint64_t after,
                                                                          std::uint64_t through) {
  const auto shard = shard_of(entity, shards_.size());
  std::vector<logged_event> found;
  storage::record_view record;
  std::vector<storage::event_view> events;
  std::optional<std::uint64_t> oldest;  // the version before the first record that was seen
  for (std::size_t batches = 0; from.value != 0 && (!oldest || *oldest > after); ++batches) {
    if (batches == history_batches_max)
      return failure(error_kind::too_large, "history_too_long",
                     "the history of this entity is too long to be read by entity; follow the event log instead");
    BV_ASSIGN(const auto entries, store_.log->read(shard, std::exchange(from, {}), 1));
    if (entries.empty()) break;
    BV_ASSIGN(auto reader, storage::batch_reader::open(entries.front().data));
    bool first = true;
    std::vector<borrowed_event> own;
    for (auto offset = reader.first_offset();; offset.value += events.size()) {
      BV_ASSIGN(const bool more, reader.next(record, events));
      if (!more) break;
      if (record.entity != entity.text()) continue;
      const auto before = record.version - events.size();
      if (std::exchange(first, false)) {
        from = record.previous;
        oldest = before;
      }
      if (record.version > after && before < through) append_events(own, shard, offset, reader, record, events, {});
    }
    BV_TRY(append_copies(found, own));
    if (!first || !reader.knows_retention()) continue;
    if (!oldest) return std::nullopt;
    return failure(kept_from(entity, *oldest + 1));
  }
  std::erase_if(found, [&](const logged_event& e) { return e.version <= after || e.version > through; });
  std::ranges::sort(found, {}, &logged_event::version);
  return found;
}

}  // namespace bv::runtime
