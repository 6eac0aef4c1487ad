#include "actors/domains/feed/views/timeline.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include "actors/domains/feed/views/keys.hpp"

namespace bv::feed {
namespace {

/// Above the number of follows or mutes that the rules allow.
constexpr std::size_t contacts_max = 10'000;

struct source {
  std::string id;
  stored::counts counts;
};

/// The caller, and everyone they follow and have not muted.
result<std::vector<std::string>> authors_of_caller(const table& all) {
  std::set<std::string, std::less<>> muted;
  BV_TRY(all.scan<stored::ref>({keys::muted(all.principal())}, contacts_max, [&](std::string_view id, stored::ref) {
    muted.emplace(id);
    return true;
  }));
  std::vector<std::string> ids{std::string(all.principal())};
  BV_TRY(all.scan<stored::ref>({keys::following(all.principal())}, contacts_max, [&](std::string_view id, stored::ref) {
    if (!muted.contains(id)) ids.emplace_back(id);
    return true;
  }));
  return ids;
}

result<std::vector<source>> load_sources(const table& all, const std::vector<std::string>& ids) {
  std::vector<source> sources;
  sources.reserve(ids.size());
  for (const auto& id : ids) {
    BV_ASSIGN(const auto counts, row_or_default<stored::counts>(all, keys::counts(id)));
    sources.push_back({id, counts});
  }
  return sources;
}

/// Fan-out on read: merges the authors' lists into `best`, which has at most `range.count` numbers. Authors are visited
/// by their newest post, so the lists of those who have posted nothing recent enough are never opened.
result<std::vector<std::uint64_t>> merge(const table& all, std::vector<source> sources, const number_range& range,
                                         std::set<std::uint64_t> best = {}) {
  const auto take = [&](std::string_view, stored::ref post) {
    if (post.number <= range.above || post.number >= range.below) return false;
    best.insert(post.number);
    if (best.size() <= range.count) return true;
    return best.extract(range.newest ? best.begin() : std::prev(best.end())).value() != post.number;
  };
  std::ranges::sort(sources, std::greater{}, [](const source& writer) { return writer.counts.newest; });
  const auto start = sortable(range.newest ? range.below : range.above);
  for (const auto& writer : sources) {
    const bool full = range.newest && best.size() == range.count;
    if (writer.counts.newest <= (full ? *best.begin() : range.above)) break;
    BV_TRY(all.scan<stored::ref>({keys::authored(writer.id), range.newest, start}, range.count, take));
  }
  return std::vector(best.begin(), best.end());
}

}  // namespace

result<timeline> timeline::open(const table& all, node_cache<timeline_cache>& cache, const timeline_limits& limits) {
  // The version is read after `last`, so it covers every follow that preceded those posts. It is read before the
  // follows: if they change in between, the next request builds the timeline again.
  BV_ASSIGN(const auto last, cache.with([&](timeline_cache& timelines) { return timelines.catch_up(all, limits); }));
  const std::string reader(all.principal());
  BV_ASSIGN(const auto own, row_or_default<stored::counts>(all, keys::counts(reader)));
  auto cached = cache.with([&](timeline_cache& timelines) { return timelines.find(reader, own.sources_version); });
  if (cached) return timeline(all, *std::move(cached), last);

  BV_ASSIGN(const auto ids, authors_of_caller(all));
  BV_ASSIGN(auto sources, load_sources(all, ids));
  cached_timeline built{own.sources_version};
  std::vector<std::string> ordinary;
  const auto is_large = [&](const source& writer) { return writer.counts.followers > limits.ordinary_followers_max; };
  for (const auto& writer : sources) (is_large(writer) ? built.large_authors : ordinary).push_back(writer.id);
  std::erase_if(sources, is_large);
  BV_ASSIGN(built.numbers, merge(all, std::move(sources), {.below = last + 1, .count = limits.depth}));
  if (built.numbers.size() == limits.depth) built.floor = built.numbers.front() - 1;
  const auto insert = [&](timeline_cache& timelines) {
    return timelines.insert(all, reader, built, std::move(ordinary), last, limits);
  };
  BV_TRY(cache.with(insert));
  return timeline(all, std::move(built), last);
}

result<std::vector<std::uint64_t>> timeline::read(number_range range) const {
  range.below = std::min(range.below, last_ + 1);
  auto first = std::ranges::upper_bound(cached_.numbers, range.above);
  auto end = std::max(first, std::ranges::lower_bound(cached_.numbers, range.below));
  const auto count = static_cast<std::ptrdiff_t>(range.count);
  const bool enough = end - first >= count;
  if (range.above >= cached_.floor || (range.newest && enough)) {
    if (enough) range.newest ? first = end - count : end = first + count;
    BV_ASSIGN(auto large, load_sources(*all_, cached_.large_authors));
    return merge(*all_, std::move(large), range, {first, end});
  }
  BV_ASSIGN(const auto ids, authors_of_caller(*all_));
  BV_ASSIGN(auto sources, load_sources(*all_, ids));
  return merge(*all_, std::move(sources), range);
}

}  // namespace bv::feed
