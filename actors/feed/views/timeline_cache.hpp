// Fan-out on write, in memory. The cache keeps the newest post numbers of recent readers, and appends each new post
// once to the timelines of its author's cached followers. Large authors are left out: each has one cached list,
// which is merged in when a page is read.
//
// An author counts as large or ordinary per timeline, when that timeline is built. Both ways give the same posts, so
// nothing has to move when an author crosses the threshold.
#pragma once

#include <bitvelocity/rows.hpp>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace bv::feed {

struct timeline_limits {
  std::size_t cache_size_bytes_max = std::size_t{128} << 20U;
  /// Post numbers per timeline. Older posts are read from the authors' lists.
  std::size_t depth = 256;
  /// An author with more followers is large.
  std::uint32_t ordinary_followers_max = 10'000;
  /// A cache that is more posts behind than this starts again empty.
  std::uint64_t backlog_max = 2000;
  /// Ranking scores, of 16 bytes each.
  std::size_t scores_max = std::size_t{1} << 18U;
};

inline constexpr timeline_limits default_timeline_limits{};

struct cached_timeline {
  std::uint64_t sources_version = 0;
  /// Ascending: the number of every ordinary author's post above `floor`.
  std::vector<std::uint64_t> numbers = {};
  std::uint64_t floor = 0;
  std::vector<std::string> large_authors = {};
};

/// Evicts the least recently read timeline first. Not thread-safe.
class timeline_cache {
 public:
  /// Applies the posts that the read model has received since the last call, and returns the last number.
  result<std::uint64_t> catch_up(const table& all, const timeline_limits& limits);

  /// Returns nothing if the timeline is absent, or was built before the reader's follows or mutes changed.
  std::optional<cached_timeline> find(const std::string& reader, std::uint64_t sources_version);

  /// Adds a timeline with the posts up to the number `last`. Appends the posts that the cache has applied since.
  result<void> insert(const table& all, const std::string& reader, cached_timeline timeline,
                      std::vector<std::string> ordinary_authors, std::uint64_t last, const timeline_limits& limits);

  /// An estimate of the memory in use.
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }

 private:
  struct entry {
    std::string reader;
    cached_timeline timeline;
    std::vector<std::string> ordinary_authors;
    std::size_t size_bytes = 0;
  };

  void push(const std::string& writer, std::uint64_t number, std::size_t depth);
  void evict(std::list<entry>::iterator victim);

  std::uint64_t last_ = 0;
  std::size_t size_bytes_ = 0;
  std::list<entry> by_recency_;
  std::map<std::string, std::list<entry>::iterator> by_reader_;
  std::map<std::pair<std::string, std::string>, cached_timeline*> by_author_and_reader_;
};

}  // namespace bv::feed
