// Messages are sent from the pages that they were read in, and the cursor stays before the first that is unsettled. If
// the sink keeps order, that takes no lookup and no allocation per event.
//
// When a message fails, its entity is *held*: a range of versions replaces its messages, and the cursor moves on. Later
// events of the entity only widen the range. When the retry is due, the range is sent from the entity's history, one
// event at a time.
//
// The stored state is therefore a cursor and at most a hundred ranges, however many events wait. A cursor that is too
// old, as after a crash, repeats events but sends none before its predecessor.
#include "protocols/connector/delivery/lane.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/partial/shard_calls.hpp"

namespace bv::connector {
namespace {

constexpr std::size_t pages_at_once_max = 8;
/// How far other entities can get ahead of one whose messages are sent one at a time.
constexpr std::size_t unordered_read_ahead_bytes = std::size_t{1} << 20;
/// One unsettled message keeps its whole page in memory, so pages have their own limit: this multiple of the read-ahead.
constexpr std::size_t page_bytes_factor = 4;
constexpr std::uint64_t history_at_once_max = 64;
constexpr duration delay_after_trouble = std::chrono::seconds{5};
constexpr duration deferral_pause_max = std::chrono::seconds{1};

/// The previous event is settled, so this one gets all its attempts, and the first of them now.
void continue_at(model::retry& stored, std::uint64_t version) {
  if (version == stored.version) return;
  stored.version = version;
  stored.failures = 0;
  stored.next_at = {};
}

bool is_used_up(const model::retry& stored) { return stored.version > stored.last_version; }

bool is_with_sink(const lane_message& entry) {
  return entry.state == message_state::in_flight || entry.state == message_state::superseded;
}

bool holds_cursor(const lane_message& entry) {
  if (is_with_sink(entry) && mutated("connector-cursor-moves-on-send")) return false;
  return entry.state != message_state::settled;
}

bool is_unsent(const lane_message& entry) {
  if (mutated("connector-position-passes-unsent")) return false;
  return entry.state != message_state::settled && !is_with_sink(entry);
}

}  // namespace

lane::lane(const event_source& source, lane_position position, sink_limits limits, read_findings& findings,
           event_source::filter accepts)
    : source_(&source),
      findings_(&findings),
      accepts_(std::move(accepts)),
      limits_(limits),
      read_{std::move(position.cursor.offsets)},
      end_(std::move(position.end)),
      pages_(read_.offsets.size()) {
  for (const auto& stored : position.retries) held_.emplace(stored.entity, held_entity{stored});
}

bool lane::has_room() const {
  const auto read_ahead_bytes = limits_.keeps_order ? limits_.window_bytes : unordered_read_ahead_bytes;
  return unsettled_bytes_ < read_ahead_bytes && page_bytes_ < page_bytes_factor * read_ahead_bytes &&
         (!limits_.keeps_order || ready_.size() < limits_.window_messages);
}

void lane::read(timestamp now) {
  if (rewind_due_ && in_flight_ == 0) drop_pages();
  has_more_ = false;
  std::size_t pages = 0;
  for (std::size_t seen = 0; seen < pages_.size() && has_room() && !rewind_due_ && now >= reads_at_; ++seen) {
    if (pages == pages_at_once_max) return void(has_more_ = true);
    const storage::shard_id shard{next_shard_};
    next_shard_ = static_cast<std::uint16_t>((next_shard_ + 1u) % pages_.size());
    auto& offset = read_.offsets[shard.value];
    const auto until = end_ ? end_->offsets[shard.value].value : UINT64_MAX;
    // The end can be before the cursor, if another node has delivered events that this one does not have yet.
    if (offset.value >= std::min(until, source_->log().end(shard).value)) continue;
    auto page = runtime::without_waiting([&] { return source_->page(shard, offset, accepts_); });
    if (runtime::is_deferred(page)) {
      // In a backlog the shard keeps its turn. Others would use up the room, and its page would expire unread.
      if (defer(shard, now) >= runtime::deferred_read_delay || !was_full_) continue;
      return void(next_shard_ = shard.value);
    }
    if (!page) {
      findings_->trouble = page.error();
      reads_at_ = now + delay_after_trouble;
      return;
    }
    deferrals_.erase(shard);
    offset.value = std::min((*page)->through, until);
    add_page(shard, *std::move(page), until);
    ++pages;
    if (offset.value < std::min(until, source_->log().end(shard).value)) has_more_ = true;
  }
  was_full_ = !has_room();
  if (was_full_) has_more_ = false;
}

/// Returns for how long the shard's reads have been deferred. A fetch that fails is repeated, so only that time shows
/// that a shard is unavailable. A pause in which the lane had no room does not count.
duration lane::defer(storage::shard_id shard, timestamp now) {
  repeats_at_ = now + runtime::deferred_read_delay;
  auto& known = deferrals_.try_emplace(shard, deferral{now, now, now}).first->second;
  if (now - std::exchange(known.latest, now) > deferral_pause_max) known = {now, now, now};
  if (now - known.reported >= delay_after_trouble) {
    known.reported = now;
    findings_->trouble = runtime::shard_unavailable(shard);
  }
  return now - known.first;
}

void lane::add_page(storage::shard_id shard, std::unique_ptr<message_page> page, std::uint64_t until) {
  if (findings_->loss.empty()) findings_->loss = std::move(page->loss);
  findings_->skipped_held_events |= page->skips_held_events;
  for (auto& entry : page->messages) {
    entry.page = page.get();
    if (entry.offset.value <= until && enqueue(entry))
      ++page->unsettled;
    else
      entry.state = message_state::settled;
  }
  if (page->unsettled == 0) return;
  page_bytes_ += page->text.size();
  pages_[shard.value].push_back(std::move(page));
}

/// False if its entity is held.
bool lane::enqueue(lane_message& entry) {
  if (const auto held = held_.find(entry.entity); held != held_.end() && !mutated("connector-sends-past-failure")) {
    auto& last = held->second.stored.last_version;
    last = std::max(last, entry.version);
    return false;
  }
  unsettled_bytes_ += entry.body.size();
  if (!limits_.keeps_order) {
    auto& queue = by_entity_[std::string(entry.entity)];
    queue.push_back(&entry);
    if (queue.size() > 1) return true;
  }
  ready_.push_back(&entry);
  return true;
}

/// May free the message.
void lane::settle(lane_message& entry) {
  if (is_with_sink(entry)) --in_flight_;
  entry.state = message_state::settled;
  unsettled_bytes_ -= entry.body.size();
  auto* const page = entry.page;
  --page->unsettled;
  if (page->unsettled > 0) return;
  page_bytes_ -= page->text.size();
  auto& pages = pages_[entry.shard.value];
  pages.erase(std::ranges::find_if(pages, [page](const auto& owned) { return owned.get() == page; }));
}

lane_message* lane::next_new() {
  // Without order, each message in flight may fail and then needs a place among the held entities.
  const auto reserved = limits_.keeps_order ? 0 : in_flight_;
  if (ready_.empty() || rewind_due_ || held_.size() + reserved >= retries_max) return nullptr;
  auto* const entry = ready_.front();
  ready_.pop_front();
  entry->state = message_state::in_flight;
  ++in_flight_;
  return entry;
}

lane_message* lane::next_retry(timestamp now) {
  for (auto at = held_.begin(); at != held_.end();
       at = is_used_up(at->second.stored) ? held_.erase(at) : std::next(at)) {
    auto& entity = at->second;
    if (entity.in_flight || (now < entity.stored.next_at && !entity.hurried)) continue;
    if (!entity.page) refill(entity, now);
    if (!entity.page) continue;
    auto& entry = entity.page->messages[entity.next];
    continue_at(entity.stored, entry.version);
    entity.stored.offset = entry.offset.value;
    entity.in_flight = true;
    entity.hurried = now < entity.stored.next_at;
    return &entry;
  }
  return nullptr;
}

void lane::refill(held_entity& entity, timestamp now) {
  auto& stored = entity.stored;
  const auto count = stored.failures > 0 ? 1 : std::min(stored.last_version - stored.version + 1, history_at_once_max);
  auto read =
      runtime::without_waiting([&] { return source_->history(stored.entity, stored.version, count, accepts_); });
  if (!read && runtime::is_pending(read.error())) return void(repeats_at_ = now + runtime::deferred_read_delay);
  if (!read) {
    findings_->trouble = read.error();
    stored.next_at = std::max(stored.next_at, now + delay_after_trouble);
    entity.hurried = false;
    return;
  }
  auto& page = *read;
  if (findings_->loss.empty()) findings_->loss = std::move(page->loss);
  if (page->messages.empty()) {
    continue_at(stored, page->through + 1);
    findings_->retries_changed = has_more_ = true;
    return;
  }
  entity.page = std::move(page);
  entity.next = 0;
}

void lane::pass_held(held_map::iterator entity) {
  auto& held = entity->second;
  continue_at(held.stored, held.stored.version + 1);
  ++held.next;
  if (held.page && held.next == held.page->messages.size()) held.page.reset();
  held.in_flight = held.hurried = false;
  if (is_used_up(held.stored)) held_.erase(entity);
}

void lane::pass(lane_message& sent) {
  if (!sent.page) return pass_held(held_.find(sent.entity));
  if (!limits_.keeps_order) {
    const auto queue = by_entity_.find(sent.entity);
    queue->second.pop_front();
    queue->second.empty() ? void(by_entity_.erase(queue)) : ready_.push_back(queue->second.front());
  }
  settle(sent);
}

void lane::put_back(lane_message& sent) {
  --in_flight_;
  sent.state = message_state::returned;
  rewind_due_ = true;
}

lane::held_map::iterator lane::hold(lane_message& failed) {
  model::retry stored{.entity = std::string(failed.entity), .shard = failed.shard.value};
  std::vector<lane_message*> unsettled;
  for (const auto& page : pages_[failed.shard.value])
    for (auto& entry : page->messages)
      if (entry.state != message_state::settled && entry.entity == stored.entity) unsettled.push_back(&entry);
  stored.version = unsettled.front()->version;
  stored.offset = unsettled.front()->offset.value;
  stored.last_version = unsettled.back()->version;
  std::erase_if(ready_, [&](const lane_message* entry) { return entry->entity == stored.entity; });
  by_entity_.erase(stored.entity);
  for (auto* const entry : unsettled) {
    if (is_with_sink(*entry) && entry != &failed)
      entry->state = message_state::superseded;
    else
      settle(*entry);
  }
  return held_.emplace(stored.entity, held_entity{stored}).first;
}

bool lane::fail(lane_message& sent, timestamp now, duration delay_min, runtime::random_source& random) {
  if (sent.state == message_state::superseded) {
    settle(sent);
    return true;
  }
  if (sent.page && is_full()) {
    put_back(sent);
    return true;
  }
  const auto held = sent.page ? hold(sent) : held_.find(sent.entity);
  auto& entity = held->second;
  if (!entity.hurried) {
    ++entity.stored.failures;
    const auto delay = retry_delay(entity.stored.failures, random);
    if (!delay) {
      pass_held(held);
      return false;
    }
    entity.stored.next_at = now + *delay;
  }
  entity.stored.next_at = std::max(entity.stored.next_at, now + delay_min);
  entity.page.reset();  // the next attempt must not carry the data of a person who is erased in the meantime
  entity.in_flight = entity.hurried = false;
  return true;
}

void lane::drop_pages() {
  read_ = cursor();
  ready_.clear();
  by_entity_.clear();
  for (auto& pages : pages_) pages.clear();
  in_flight_ = unsettled_bytes_ = page_bytes_ = 0;
  rewind_due_ = false;
}

void lane::seek(const runtime::log_cursor& cursor) {
  drop_pages();
  read_.offsets = cursor.offsets;
}

void lane::extend(const runtime::log_cursor& end) {
  std::ranges::transform(end_->offsets, end.offsets, end_->offsets.begin(), std::ranges::max);
}

void lane::rewind() {
  // The oldest message in flight may have caused the failure. If it is sent first, nothing is repeated before it fails again.
  const lane_message* oldest = nullptr;
  for (const auto& pages : pages_)
    for (const auto& page : pages)
      for (const auto& entry : page->messages)
        if (is_with_sink(entry) && (!oldest || entry.time < oldest->time)) oldest = &entry;
  if (oldest) next_shard_ = oldest->shard.value;
  drop_pages();
  for (auto& [name, entity] : held_) {
    entity.page.reset();
    entity.in_flight = false;
  }
}

void lane::hurry_all() {
  for (auto& [name, entity] : held_) entity.hurried |= !entity.in_flight;
}

void lane::hurry_one() {
  auto chosen = held_.upper_bound(hurried_last_);
  if (chosen == held_.end()) chosen = held_.begin();
  hurried_last_ = chosen->first;
  chosen->second.hurried |= !chosen->second.in_flight;
}

bool lane::has_ended() const {
  return end_ && page_bytes_ == 0 && held_.empty() &&
         std::ranges::equal(read_.offsets, end_->offsets, std::ranges::greater_equal{});
}

std::optional<timestamp> lane::wakes_at(timestamp now) const {
  if (has_more_) return now;
  auto first = reads_at_ > now ? std::optional(reads_at_) : std::nullopt;
  if (repeats_at_ > now) keep_earliest(first, repeats_at_);
  for (const auto& [name, entity] : held_)
    if (entity.stored.next_at > now) keep_earliest(first, entity.stored.next_at);
  return first;
}

runtime::log_cursor lane::cursor() const { return cursor_before(holds_cursor); }

runtime::log_cursor lane::sent_cursor() const { return cursor_before(is_unsent); }

runtime::log_cursor lane::cursor_before(bool (*holds)(const lane_message&)) const {
  auto settled = read_;
  for (std::size_t shard = 0; shard < pages_.size(); ++shard)
    for (const auto& page : pages_[shard]) {
      const auto first = std::ranges::find_if(page->messages, holds);
      if (first == page->messages.end()) continue;
      settled.offsets[shard].value = first->offset.value - 1;
      break;
    }
  return settled;
}

model::progress lane::progress(std::uint64_t epoch) const {
  model::progress current{to_text(runtime::log_cursor{cursor().offsets, epoch}),
                          end_ ? to_text(runtime::log_cursor{end_->offsets, epoch}) : ""};
  current.retries.reserve(held_.size());
  for (const auto& [name, entity] : held_) current.retries.push_back(entity.stored);
  return current;
}

}  // namespace bv::connector
