#include "runtime/partial/feed_source.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

feed_source::feed_source(environment around) : around_(std::move(around)) {
  around_.holdings.on_change([this](const event_kinds& kinds) { on_change(kinds); });
}

void feed_source::on_subscribe(node_id from, storage::shard_id shard, frames::subscribe request) {
  has_subscribers_ = true;
  around_.schedule({}, [this, from, shard, request = std::move(request)] { subscribe(from, shard, request); });
}

void feed_source::subscribe(node_id from, storage::shard_id shard, const frames::subscribe& request) {
  auto& receiver = subscribers_[from];
  if (request.ends) {
    receiver.shards.erase(shard);
    return update_watched_shards();
  }
  auto& subscribed = receiver.shards[shard];
  subscribed.after = storage::event_offset{request.after};
  subscribed.needs_response = true;
  subscribed.unchecked_stamp = timestamp{request.after_stamp_ns};
  if (!subscribed.filter || subscribed.filter->number != request.filter_number) {
    auto filter = feed_filter::decode(request.filter_number, request.filter);
    subscribed.filter = filter ? std::make_shared<const feed_filter>(*std::move(filter)) : nullptr;
    update_watched_shards();
  }
  flush(from);  // after the other subscriptions that are waiting, so that one frame responds to all
}

void feed_source::on_link_down(node_id peer) {
  if (!has_subscribers_) return;
  around_.schedule({}, [this, peer] {
    subscribers_.erase(peer);
    update_watched_shards();
  });
}

void feed_source::update_watched_shards() {
  std::vector<bool> is_watched(around_.log.shard_count());
  event_kinds prompt;
  for (const auto& [node, receiver] : subscribers_)
    for (const auto& [shard, subscribed] : receiver.shards) {
      is_watched[shard.value] = true;
      if (subscribed.filter) prompt.add(subscribed.filter->prompt);
    }
  for (storage::shard_id shard{0}; shard.value < is_watched.size(); shard = shard.next())
    around_.holdings[shard].has_subscribers = is_watched[shard.value];
  const std::lock_guard lock(prompt_mutex_);
  prompt_kinds_ = prompt;
  has_prompt_kinds_ = prompt.may_share(event_kinds::all());
}

void feed_source::flush(node_id to) {
  if (!has_subscribers_) return;
  around_.schedule({}, [this, to] {
    const auto receiver = subscribers_.find(to);
    if (receiver == subscribers_.end() || !send_parts(to, receiver->second, false)) return;
    receiver->second.was_flushed = true;
    // The frame may have been dropped.
    if (!is_round_scheduled_.exchange(true)) around_.schedule(around_.interval(), [this] { run_round(false); });
  });
}

void feed_source::on_change(const event_kinds& kinds) {
  if (!is_round_scheduled_.exchange(true)) return around_.schedule({}, [this] { run_round(false); });
  if (!has_prompt_kinds_) return;
  if (const std::lock_guard lock(prompt_mutex_); !kinds.may_share(prompt_kinds_)) return;
  has_prompt_change_ = true;
  if (!is_prompt_round_scheduled_.exchange(true)) around_.schedule({}, [this] { run_round(true); });
}

/// Rounds continue for as long as there is something to send, and the first change after that starts one at once.
void feed_source::run_round(bool is_prompt) {
  if (is_prompt) {
    is_prompt_round_scheduled_ = false;
    if (!has_prompt_change_.exchange(false)) return;
    if (!is_prompt_round_scheduled_.exchange(true)) around_.schedule(prompt_interval, [this] { run_round(true); });
    for (auto& [node, receiver] : subscribers_) send_parts(node, receiver, true);
    return;
  }
  bool is_busy = false;
  for (auto& [node, receiver] : subscribers_)
    if (std::exchange(receiver.was_flushed, false) || send_parts(node, receiver, false)) is_busy = true;
  if (!is_busy) {
    is_round_scheduled_ = false;
    // A change during this round has found it scheduled.
    for (const auto& [node, receiver] : subscribers_)
      for (const auto& [shard, subscribed] : receiver.shards) is_busy = is_busy || has_news(shard, subscribed);
    if (!is_busy || is_round_scheduled_.exchange(true)) return;
  }
  around_.schedule(around_.interval(), [this] { run_round(false); });
}

bool feed_source::has_news(storage::shard_id shard, const subscription& subscribed) const {
  const auto& state = around_.holdings[shard];
  return subscribed.needs_response || !state.serves_reads || state.applied != subscribed.index ||
         state.leader != subscribed.leader;
}

bool feed_source::send_parts(node_id to, subscriber& receiver, bool needs_prompt_events) {
  frames::feed frame{.epoch = around_.log.epoch(), .parts = {}};
  std::size_t size_bytes = 0;
  for (const auto& [shard, subscribed] : receiver.shards) {
    const auto& filter = subscribed.filter;
    if (!has_news(shard, subscribed)) continue;
    if (needs_prompt_events && (!filter || !filter->prompt.may_share(event_kinds::all()))) continue;
    auto part = make_part(shard, subscribed, std::min(part_bytes_max, frame_bytes_max - size_bytes));
    if (needs_prompt_events && !event_kinds::from_bytes(part.kinds).may_share(filter->prompt)) continue;
    size_bytes += part.events.size();
    frame.parts.push_back(std::move(part));
  }
  if (frame.parts.empty()) return false;
  frames::frame message{0, std::move(frame), 0};
  const auto& sent = std::get<frames::feed>(message.content).parts;
  if (!around_.send(to, message)) return true;
  for (const auto& part : sent) {
    const storage::shard_id shard{part.shard};
    auto& subscribed = receiver.shards.at(shard);
    subscribed = {subscribed.filter,
                  storage::event_offset{part.through},
                  part.index,
                  part.leader,
                  false,
                  part.through == part.after ? subscribed.unchecked_stamp : timestamp{}};
    if (!part.held) receiver.shards.erase(shard);
  }
  if (!std::ranges::all_of(sent, &frames::feed_part::held)) update_watched_shards();
  return true;
}

frames::feed_part feed_source::make_part(storage::shard_id shard, const subscription& subscribed,
                                         std::size_t size_bytes_max) {
  const auto& state = around_.holdings[shard];
  frames::feed_part part;
  part.shard = shard.value;
  part.leader = state.leader;
  part.held = state.serves_reads && around_.is_usable();
  if (!part.held) return part;
  // In this order: the events of that index and that stamp are then within the part.
  part.index = state.applied;
  part.stamp_ns = state.stamp_ns;
  part.after = subscribed.after.value;
  part.through = std::max(part.after, around_.log.end(shard).value);
  if (mutated("feed-progress-ahead-of-events") && part.through > part.after + 1 && !subscribed.needs_response)
    --part.through;
  part.filter_number = subscribed.filter ? subscribed.filter->number : 0;
  if (const auto theirs = subscribed.unchecked_stamp; theirs != timestamp{}) {
    const auto own = stamp_at(around_.log, shard, subscribed.after);
    // If this replica does not lead, its own history may be the one that was lost.
    if (own != timestamp{} && own != theirs) part.differs = part.held = around_.log.led_here(shard);
  }
  if (part.through == part.after) return part;
  part.through_stamp_ns = stamp_at(around_.log, shard, storage::event_offset{part.through}).ns;
  part.skips = !subscribed.filter || part.through - part.after > part_events_max ||
               !read_events(part, *subscribed.filter, size_bytes_max);
  if (part.skips) part.events = part.kinds = {};
  return part;
}

bool feed_source::read_events(frames::feed_part& part, const feed_filter& filter, std::size_t size_bytes_max) {
  event_kinds kinds;
  std::size_t scanned_bytes = 0;
  for (storage::event_offset at{part.after}; at.value < part.through;) {
    const auto page = around_.log.borrow(storage::shard_id{part.shard}, at, part_bytes_max, {});
    if (!page || page->through == at) return false;
    for (const auto& event : page->events) {
      if (event.offset.value > part.through) break;
      kinds.add(event_kinds::tag_of(event.type), event.ordinal);
      if (filter.passes(event)) put_event(part.events, event);
      scanned_bytes += event.payload.size();
      if (part.events.size() > size_bytes_max || scanned_bytes > scanned_bytes_max) return false;
    }
    at = page->through;
  }
  part.kinds = kinds.to_bytes();
  return true;
}

}  // namespace bv::runtime
