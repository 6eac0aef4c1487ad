#include "runtime/partial/feed_tail.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

feed_tail::feed_tail(storage::shard_id shard, std::size_t size_bytes_max, std::uint64_t first_filter_number,
                     std::size_t shard_count)
    : shard_(shard), size_bytes_max_(size_bytes_max), long_lease_ms_(lease_ms * (1 + shard_count / shards_per_lease)) {
  filters_.push_back(std::make_shared<const feed_filter>(feed_filter{.number = first_filter_number / 2 + 1}));
}

void feed_tail::add(frames::feed_part part) {
  stored_part stored{.after = storage::event_offset{part.after},
                     .through = storage::event_offset{part.through},
                     .kinds = event_kinds::from_bytes(part.kinds),
                     .filter = nullptr,
                     .content = nullptr,
                     .size_bytes = sizeof(stored_part)};
  if (!part.events.empty()) {
    const auto content = std::make_shared<payload>(payload{std::move(part.events), {}});
    auto events = take_events(content->data, shard_);
    part.skips = part.skips || !events;
    if (events) content->events = *std::move(events);
    stored.size_bytes += content->data.size() + content->events.size() * sizeof(borrowed_event);
    stored.content = content;
  }
  const std::lock_guard lock(mutex_);
  BV_ASSERT(parts_.empty() || (stored.after <= parts_.back().through && parts_.back().through < stored.through),
            "a part of a feed does not continue the previous one");
  for (const auto& filter : filters_)
    if (filter->number == part.filter_number && !part.skips) stored.filter = filter;
  stored.added_ms = now_ms_;
  size_bytes_ += stored.size_bytes;
  parts_.push_back(std::move(stored));
  while (size_bytes_ > size_bytes_max_ && parts_.size() > 1) drop_oldest();
}

void feed_tail::drop_oldest() {
  size_bytes_ -= parts_.front().size_bytes;
  parts_.pop_front();
}

void feed_tail::clear() {
  const std::lock_guard lock(mutex_);
  while (!parts_.empty()) drop_oldest();
}

void feed_tail::expire(std::uint64_t now_ms) {
  const std::lock_guard lock(mutex_);
  now_ms_ = now_ms;
  while (!parts_.empty() && parts_.front().added_ms + part_age_ms_max < now_ms) drop_oldest();
  bool is_narrower = false;
  std::erase_if(leases_, [&](const lease& reader) {
    const bool has_ended =
        reader.used_ms + (reader.wanted.empty() || reader.is_prompt ? lease_ms : long_lease_ms_) < now_ms;
    is_narrower = is_narrower || (has_ended && reader.is_in_filter());
    return has_ended;
  });
  if (is_narrower) update_filter();
}

std::shared_ptr<const feed_filter> feed_tail::filter() const {
  const std::lock_guard lock(mutex_);
  return filters_.back();
}

void feed_tail::update_filter() {
  feed_filter filter{.number = filters_.back()->number + 1};
  for (const auto& reader : leases_) {
    if (!reader.is_in_filter()) continue;
    filter.add(reader.wanted);
    if (reader.is_prompt) filter.prompt.add(reader.kinds);
  }
  if (filter.encode() == filters_.back()->encode()) return;
  if (filters_.size() == filters_max) filters_.pop_front();
  filters_.push_back(std::make_shared<const feed_filter>(std::move(filter)));
}

feed_tail::lease& feed_tail::lease_of(std::span<const event_interest> wanted) {
  for (auto& reader : leases_)
    if (std::ranges::equal(reader.wanted, wanted)) return reader;
  if (leases_.size() == leases_max) leases_.erase(std::ranges::min_element(leases_, {}, &lease::used_ms));
  return leases_.emplace_back(lease{{wanted.begin(), wanted.end()}, event_kinds::of(wanted)});
}

bool feed_tail::has_wanted_events(const stored_part& part, lease& reader) {
  if (!part.filter) return false;
  if (std::exchange(reader.checked_filter, part.filter->number) != part.filter->number)
    reader.is_included = part.filter->includes(reader.wanted);
  return reader.is_included;
}

std::optional<borrowed_page> feed_tail::read(storage::event_offset after, storage::event_offset end,
                                             std::size_t size_bytes_max, std::span<const event_interest> wanted,
                                             bool is_prompt) {
  const std::lock_guard lock(mutex_);
  if (parts_.empty() || after < parts_.front().after) return std::nullopt;
  auto& reader = lease_of(wanted);
  reader.used_ms = now_ms_;
  borrowed_page page{.events = {}, .through = after};
  std::size_t size_bytes = 0;
  auto part = std::ranges::upper_bound(parts_, after, {}, &stored_part::through);
  for (; part != parts_.end() && part->through <= end && (size_bytes == 0 || size_bytes < size_bytes_max); ++part) {
    if (part->kinds.may_share(reader.kinds)) {
      if (!has_wanted_events(*part, reader) && !mutated("filtered-events-are-absent")) break;
      const auto count = page.events.size();
      for (const auto& event : part->content ? std::span(part->content->events) : std::span<const borrowed_event>()) {
        if (event.offset <= page.through || !runtime::wanted(wanted, event.type, event.ordinal)) continue;
        page.events.push_back(event);
        size_bytes += event.entity.size() + event.payload.size();
      }
      if (page.events.size() > count) page.owners.push_back(part->content);
    }
    page.through = part->through;
  }
  const bool is_miss = page.through == after;
  const bool was_in_filter = reader.is_in_filter(), was_prompt = reader.is_prompt;
  // A prompt reader whose events are in the filter for another reader misses nothing, and still needs its own lease.
  if (is_miss || (is_prompt && !page.events.empty())) reader.misses = std::min(reader.misses + 1, 2U);
  reader.is_prompt = reader.is_prompt || is_prompt;
  if (reader.is_in_filter() && (!was_in_filter || was_prompt != reader.is_prompt)) update_filter();
  if (is_miss) return std::nullopt;
  return page;
}

}  // namespace bv::runtime
