#include "actors/feed/views/timeline_cache.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>

#include "actors/feed/views/keys.hpp"

namespace bv::feed {
namespace {

/// The containers' overhead for a timeline, and for each of its authors.
constexpr std::size_t timeline_overhead_bytes = 320, author_overhead_bytes = 200;

/// Visits the posts that belong in timelines, from the number after `above` to `last`.
template <class Visit>
result<void> for_each_post(const table& all, std::uint64_t above, std::uint64_t last, Visit visit) {
  const key_range range{.prefix = std::string(keys::items), .after = sortable(above)};
  return all.scan<stored::item>(range, last - above, [&](std::string_view, const stored::item& item) {
    if (item.number > last) return false;
    if (item.in_timelines) visit(item);
    return true;
  });
}

void append_post(cached_timeline& timeline, std::uint64_t number, std::size_t depth) {
  if (timeline.numbers.size() == depth) {
    timeline.floor = timeline.numbers.front();
    timeline.numbers.erase(timeline.numbers.begin());
  }
  timeline.numbers.push_back(number);
}

}  // namespace

result<std::uint64_t> timeline_cache::catch_up(const table& all, const timeline_limits& limits) {
  BV_ASSIGN(const auto sequence, row_or_default<stored::ref>(all, keys::sequence));
  const auto last = sequence.number;
  if (last < last_ || last - last_ > limits.backlog_max) *this = {};
  const auto apply = [&](const stored::item& item) {
    push(item.author, item.number, limits.depth);
    last_ = item.number;
  };
  if (!by_recency_.empty()) BV_TRY(for_each_post(all, last_, last, apply));
  last_ = last;
  return last;
}

std::optional<cached_timeline> timeline_cache::find(const std::string& reader, std::uint64_t sources_version) {
  const auto found = by_reader_.find(reader);
  if (found == by_reader_.end()) return std::nullopt;
  const auto position = found->second;
  if (position->timeline.sources_version != sources_version && !mutated("feed-cache-ignores-follows"))
    return std::nullopt;
  by_recency_.splice(by_recency_.begin(), by_recency_, position);
  return position->timeline;
}

result<void> timeline_cache::insert(const table& all, const std::string& reader, cached_timeline timeline,
                                    std::vector<std::string> ordinary_authors, std::uint64_t last,
                                    const timeline_limits& limits) {
  if (last > last_ || last_ - last > limits.backlog_max) return {};
  const auto append = [&](const stored::item& item) {
    if (std::ranges::find(ordinary_authors, item.author) != ordinary_authors.end())
      append_post(timeline, item.number, limits.depth);
  };
  BV_TRY(for_each_post(all, last, last_, append));
  if (const auto old = by_reader_.find(reader); old != by_reader_.end()) evict(old->second);
  timeline.numbers.reserve(limits.depth);
  auto& added = by_recency_.emplace_front(entry{reader, std::move(timeline), std::move(ordinary_authors)});
  by_reader_.emplace(reader, by_recency_.begin());
  for (const auto& id : added.ordinary_authors) by_author_and_reader_.emplace(std::pair(id, reader), &added.timeline);

  added.size_bytes = timeline_overhead_bytes + 2 * reader.size() + limits.depth * sizeof(std::uint64_t);
  for (const auto* authors : {&added.ordinary_authors, &added.timeline.large_authors})
    for (const auto& id : *authors) added.size_bytes += author_overhead_bytes + 2 * id.size() + reader.size();
  size_bytes_ += added.size_bytes;
  while (size_bytes_ > limits.cache_size_bytes_max) evict(std::prev(by_recency_.end()));
  return {};
}

void timeline_cache::push(const std::string& writer, std::uint64_t number, std::size_t depth) {
  for (auto next = by_author_and_reader_.lower_bound({writer, {}});
       next != by_author_and_reader_.end() && next->first.first == writer; ++next)
    append_post(*next->second, number, depth);
}

void timeline_cache::evict(std::list<entry>::iterator victim) {
  for (const auto& id : victim->ordinary_authors) by_author_and_reader_.erase({id, victim->reader});
  by_reader_.erase(victim->reader);
  size_bytes_ -= victim->size_bytes;
  by_recency_.erase(victim);
}

}  // namespace bv::feed
