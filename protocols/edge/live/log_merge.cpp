#include "protocols/edge/live/log_merge.hpp"

#include <algorithm>
#include <utility>

#include "runtime/clock.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::edge {

void when_causes_are_here(const event_source& around, std::function<void()> then) {
  constexpr duration patience = std::chrono::milliseconds{250};
  if (!around.cluster || !around.cluster().members) return then();
  around.entities.when_current(runtime::system_clock().now() + patience,
                               [then = std::move(then)](const result<void>&) { then(); });
}

log_merge::log_merge(log_horizon until, runtime::log_cursor& at, const event_filter& filter, page_reader read)
    : until_(std::move(until)), at_(at), filter_(filter), read_(std::move(read)), lanes_(at.offsets.size()) {}

result<void> log_merge::fill(std::uint16_t shard) {
  auto& one = lanes_[shard];
  auto& offset = at_.offsets[shard];
  const auto end = until_.seen.offsets[shard];
  while (!one.ready && !one.dry && !enough_) {
    if (!one.page || one.index == one.page->size()) {
      // The head's pages can be filtered, but a listener that joins later needs the events after the horizon in order.
      const bool wants_all = filter_.interests().empty();
      if (one.page) offset = std::max(offset, wants_all ? std::min(one.page->through(), end) : one.page->through());
      if ((one.dry = offset >= end)) break;
      BV_ASSIGN(one.page, read_(storage::shard_id{shard}, offset));
      one.index = 0;
      enough_ = !one.page;
      continue;
    }
    const auto& event = one.page->at(one.index);
    if (event.offset > end) {
      one.dry = true;
    } else if (event.offset > offset && filter_.wants(event)) {
      one.ready = true;
      one.latest = std::max(one.latest, event.stamp);
    } else {
      offset = std::max(offset, event.offset);
      ++one.index;
    }
  }
  return {};
}

result<std::optional<log_merge::place>> log_merge::next() {
  bool settled = false;
  result<void> deferred;
  first_ = lanes_.size();
  for (std::uint16_t shard = 0; shard < lanes_.size(); ++shard) {
    // The other shards are read too, so that all pages are fetched at once.
    if (auto filled = fill(shard); runtime::is_deferred(filled))
      deferred = std::move(filled);
    else if (!filled)
      return failure(filled.error());
    const auto& one = lanes_[shard];
    if (!one.ready) continue;
    settled = settled || one.page->at(one.index).offset <= until_.settled.offsets[shard];
    if (first_ == lanes_.size() || one.latest < lanes_[first_].latest) first_ = shard;
  }
  if (!deferred && !enough_) return failure(deferred.error());
  if (!settled || enough_) return std::nullopt;
  return place{lanes_[first_].page, lanes_[first_].index};
}

void log_merge::pass() {
  auto& one = lanes_[first_];
  at_.offsets[first_] = one.page->at(one.index).offset;
  ++one.index;
  one.ready = false;
}

}  // namespace bv::edge
