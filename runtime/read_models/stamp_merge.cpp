#include "runtime/read_models/stamp_merge.hpp"

#include <algorithm>
#include <queue>

#include "base/mutation.hpp"

namespace bv::runtime {

void stamp_merge::seek(log_cursor cursor) {
  cursor_ = std::move(cursor);
  positions_.assign(cursor_.offsets.size(), {});
}

result<const borrowed_event*> stamp_merge::head(std::uint16_t shard, step& current, std::size_t size_bytes_max) {
  if (!selected_.empty() && !selected_[shard]) return nullptr;
  auto& [page, index] = positions_[shard];
  auto& offset = cursor_.offsets[shard];
  while (true) {
    for (; page && index < page->events.size(); ++index) {
      const auto& event = page->events[index];
      if (event.offset <= offset || !wanted(wanted_, event.type, event.ordinal)) continue;
      offset.value = event.offset.value - 1;
      return &event;
    }
    if (page) {
      offset = page->through;
      if (!page->events.empty()) current.pages.push_back(*std::move(page));  // the events stay where they are
      page.reset();
    }
    if (offset >= ends_.offsets[shard]) return nullptr;
    if (read_bytes_ >= size_bytes_max) {
      current.more = true;
      return nullptr;
    }
    const auto page_bytes =
        std::min(std::max(pages_held * size_bytes_max / positions_.size(), page_bytes_min), size_bytes_max);
    const storage::shard_id id{shard};
    auto read = passes_dropped_ ? log_.borrow_kept(id, offset, page_bytes, wanted_)
                                : log_.borrow(id, offset, page_bytes, wanted_);
    if (!read && is_pending(read.error())) {
      current.is_pending = true;
      return nullptr;
    }
    BV_ASSIGN(page, std::move(read));
    index = 0;
    if (!page->at_end) read_bytes_ += page_bytes;
  }
}

result<stamp_merge::step> stamp_merge::next(timestamp closed, std::size_t size_bytes_max) {
  ends_ = ends_of(log_);
  read_bytes_ = 0;
  step current;
  std::priority_queue<order_key, std::vector<order_key>, std::greater<>> heads;
  const auto push_head = [&](std::uint16_t shard) -> result<void> {
    BV_ASSIGN(const auto* const event, head(shard, current, size_bytes_max));
    if (event) heads.push(key_of(*event));
    return {};
  };
  for (std::size_t i = 0; i < positions_.size(); ++i) BV_TRY(push_head(static_cast<std::uint16_t>(i)));

  for (std::size_t taken_bytes = 0; !current.more && !heads.empty();) {
    // The pending page may have an earlier event. Without a closed time, the order across shards does not matter.
    if (current.is_pending && closed != end_of_time && !mutated("pending-page-is-empty")) break;
    const auto [stamp, shard] = heads.top();
    if (stamp > closed) {
      current.waits_for = stamp;
      break;
    }
    heads.pop();
    const auto& event = positions_[shard].page->events[positions_[shard].index++];
    current.events.push_back(&event);
    BV_TRY(push_head(shard));
    taken_bytes += sizeof(event) + event.payload.size();
    if (taken_bytes >= size_bytes_max && !heads.empty()) current.more = true;
  }
  return current;
}

}  // namespace bv::runtime
