#include "actors/feed/views/timeline.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include "actors/feed/views/keys.hpp"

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

/// Fan-out on read: merges the authors' lists into at most `range.count` numbers. Authors are visited
/// by their newest post, so the lists of those who have posted nothing recent enough are never opened.
result<std::vector<std::uint64_t>> merge(const table& all, std::vector<source> sources, const number_range& range) {
  std::set<std::uint64_t> best;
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

/// Builds the timeline of these authors up to the number `last`, and caches it under `name`.
result<cached_timeline> build_timeline(const table& all, node_cache<home_cache>& cache, const std::string& name,
                                       cached_timeline built, std::vector<source> sources, std::uint64_t last,
                                       const timeline_limits& limits) {
  std::vector<std::string> ids(sources.size());
  std::ranges::transform(sources, ids.begin(), &source::id);
  BV_ASSIGN(built.numbers, merge(all, std::move(sources), {.below = last + 1, .count = limits.depth}));
  if (built.numbers.size() == limits.depth) built.floor = built.numbers.front() - 1;
  const auto insert = [&](home_cache& data) {
    return data.timelines.insert(all, name, built, std::move(ids), last, limits);
  };
  BV_TRY(cache.with(insert));
  return built;
}

result<cached_timeline> timeline_of_caller(const table& all, node_cache<home_cache>& cache, std::uint64_t last,
                                           const timeline_limits& limits) {
  // The version is read after `last`, so it covers every follow that preceded those posts. It is read before the
  // follows: if they change in between, the next request builds the timeline again.
  const std::string reader(all.principal());
  BV_ASSIGN(const auto own, row_or_default<stored::counts>(all, keys::counts(reader)));
  auto cached = cache.with([&](home_cache& data) { return data.timelines.find(reader, own.sources_version); });
  if (cached) return *std::move(cached);

  BV_ASSIGN(const auto ids, authors_of_caller(all));
  BV_ASSIGN(auto sources, load_sources(all, ids));
  cached_timeline built{own.sources_version};
  const auto is_large = [&](const source& writer) { return writer.counts.followers > limits.ordinary_followers_max; };
  for (const auto& writer : sources)
    if (is_large(writer)) built.large_authors.push_back(writer.id);
  std::erase_if(sources, is_large);
  return build_timeline(all, cache, reader, std::move(built), std::move(sources), last, limits);
}

/// One author's posts, cached under a name that no reader can have.
result<cached_timeline> timeline_of_author(const table& all, node_cache<home_cache>& cache, const std::string& id,
                                           std::uint64_t last, const timeline_limits& limits) {
  const auto name = keys::authored(id);
  auto cached = cache.with([&](home_cache& data) { return data.timelines.find(name, 0); });
  if (cached) return *std::move(cached);
  BV_ASSIGN(auto sources, load_sources(all, {id}));
  return build_timeline(all, cache, name, {}, std::move(sources), last, limits);
}

/// Keeps the newest `depth` numbers of the range that both timelines cover.
void merge_timeline(cached_timeline& into, const cached_timeline& other, std::size_t depth) {
  auto& numbers = into.numbers;
  const auto middle = numbers.insert(numbers.end(), other.numbers.begin(), other.numbers.end());
  std::ranges::inplace_merge(numbers, middle);
  into.floor = std::max({into.floor, other.floor, numbers.size() > depth ? numbers[numbers.size() - depth - 1] : 0});
  numbers.erase(numbers.begin(), std::ranges::upper_bound(numbers, into.floor));
}

}  // namespace

result<timeline> timeline::open(const table& all, node_cache<home_cache>& cache, const timeline_limits& limits) {
  BV_ASSIGN(const auto last, cache.with([&](home_cache& data) { return data.timelines.catch_up(all, limits); }));
  BV_ASSIGN(auto merged, timeline_of_caller(all, cache, last, limits));
  for (const auto& id : merged.large_authors) {
    BV_ASSIGN(const auto posts, timeline_of_author(all, cache, id, last, limits));
    merge_timeline(merged, posts, limits.depth);
  }
  return timeline(all, std::move(merged), last);
}

bool timeline::is_cached(std::uint64_t number) const { return std::ranges::binary_search(cached_.numbers, number); }

result<std::vector<std::uint64_t>> timeline::read(number_range range) const {
  range.below = std::min(range.below, last_ + 1);
  auto first = std::ranges::upper_bound(cached_.numbers, range.above);
  auto end = std::max(first, std::ranges::lower_bound(cached_.numbers, range.below));
  const auto count = static_cast<std::ptrdiff_t>(range.count);
  const bool enough = end - first >= count;
  if (range.above >= cached_.floor || (range.newest && enough)) {
    if (enough) range.newest ? first = end - count : end = first + count;
    return std::vector(first, end);
  }
  BV_ASSIGN(const auto ids, authors_of_caller(*all_));
  BV_ASSIGN(auto sources, load_sources(*all_, ids));
  return merge(*all_, std::move(sources), range);
}

}  // namespace bv::feed
