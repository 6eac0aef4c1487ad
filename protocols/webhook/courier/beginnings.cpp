#include "protocols/webhook/courier/beginnings.hpp"

#include <algorithm>
#include <charconv>

namespace bv::webhook {
namespace {

void combine(runtime::log_cursor& one, const runtime::log_cursor& other, auto choose) {
  std::ranges::transform(one.offsets, other.offsets, one.offsets.begin(), choose);
}

/// Before the first missed event of each shard; at `end` where there is none.
runtime::log_cursor before_missed(const endpoint::state& of, runtime::log_cursor end) {
  for (const auto& one : of.missed) {
    std::size_t shard = 0;
    std::uint64_t offset = 1;
    const auto* const last = one.id.data() + one.id.size();
    if (const auto* const dash = std::from_chars(one.id.data(), last, shard).ptr; dash != last)
      std::from_chars(dash + 1, last, offset);
    if (shard < end.offsets.size())
      end.offsets[shard] = std::min(end.offsets[shard], storage::event_offset{offset - 1});
  }
  return end;
}

}  // namespace

result<endpoint::progress> live_progress(const mailbag& bag, const endpoint::state& of) {
  if (!of.live.cursor.empty()) return of.live;
  BV_ASSIGN(const auto begin, bag.cursor_at(of.created_at, mailbag::dropped::before));
  return endpoint::progress{to_text(begin)};
}

result<endpoint::progress> replay_progress(const mailbag& bag, const endpoint::state& of,
                                           const runtime::log_cursor& live) {
  if (!of.replayed.cursor.empty()) return of.replayed;
  const auto& wish = *of.replay;
  runtime::log_cursor begin{std::vector<storage::event_offset>(live.offsets.size())}, end = live;
  if (!wish.after.value_or("").empty()) {
    // The door has checked it. One that has come another way replays nothing, and does not stop what is live.
    begin.offsets = runtime::resume_cursor(bag.log(), *wish.after).value_or(live).offsets;
  }
  if (wish.only_missed) combine(begin, before_missed(of, end), std::ranges::max);
  if (wish.since != timestamp{}) {
    BV_ASSIGN(const auto since, bag.cursor_at(wish.since, mailbag::dropped::behind));
    combine(begin, since, std::ranges::max);
  }
  if (wish.before != timestamp{}) {
    BV_ASSIGN(const auto before, bag.cursor_at(wish.before, mailbag::dropped::behind));
    combine(end, before, std::ranges::min);
  }
  return endpoint::progress{to_text(begin), to_text(end)};
}

}  // namespace bv::webhook
