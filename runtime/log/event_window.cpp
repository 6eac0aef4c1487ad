#include "runtime/log/event_window.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

void event_window::begin(storage::event_offset cursor) {
  cursor_ = read_until_ = cursor;
  entries_.clear();
  ++lead_;
}

void event_window::add(event_page page) {
  for (auto& event : page.events) entries_.push_back({.event = std::move(event)});
  read_until_ = page.through;
}

void event_window::hand_over(const std::function<void(entry&)>& give) {
  const auto end = entries_.begin() + static_cast<std::ptrdiff_t>(std::min(rules_.under_way_max, entries_.size()));
  for (auto next = entries_.begin(); next != end; ++next) {
    if (next->given) continue;
    const auto holds_back = [&](const entry& earlier) {
      return !earlier.done && earlier.event.entity == next->event.entity;
    };
    if (!rules_.one_by_one || std::none_of(entries_.begin(), next, holds_back)) give(*next);
  }
}

event_window::entry* event_window::find(const place& at) {
  // Where order matters, what an earlier lead was told late says nothing about the event that is under way again.
  if (rules_.one_by_one && at.lead != lead_) return nullptr;
  const auto found = std::ranges::find(entries_, at.offset, [](const entry& one) { return one.event.offset; });
  return found == entries_.end() ? nullptr : &*found;
}

bool event_window::advance() {
  const auto before = cursor_;
  while (!entries_.empty() && entries_.front().done) {
    cursor_ = entries_.front().event.offset;
    entries_.pop_front();
  }
  if (entries_.empty() || mutated("subscription-skips-unfinished")) cursor_ = read_until_;
  return cursor_ != before;
}

}  // namespace bv::runtime
