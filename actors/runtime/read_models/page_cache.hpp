#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/runtime/log/projection.hpp"

namespace bv::runtime {

/// A page with a filter, by which a read model skips it without looking at each event.
struct filtered_page : event_page {
  event_kinds kinds;
};

/// Parses the end of the log once for all read models of a node. A read model that is far behind reads for itself, which
/// lets it skip what only the others want. Threads: any.
class page_cache {
 public:
  using shared_page = std::shared_ptr<const filtered_page>;

  page_cache(event_log& log, std::span<const std::shared_ptr<const projection>> read_models);

  event_log& log() { return log_; }

  /// As event_log::read(), but the page may also hold events up to `after`, and events that are not wanted. With
  /// `passes_dropped`, as event_log::read_kept().
  result<shared_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                           std::span<const event_interest> wanted, bool passes_dropped = false);

 private:
  /// Of all shards together.
  static constexpr std::size_t cached_bytes_max = std::size_t{2} << 20;
  /// Further from the end of its shard, a read model is unlikely to share a page with another.
  static constexpr std::uint64_t events_behind_max = 4096;

  /// Consecutive pages.
  struct shard_pages {
    std::mutex mutex;
    storage::event_offset after;
    std::deque<shared_page> pages;
    std::size_t size_bytes = 0;
  };

  /// Null if the caller has to read for itself.
  shared_page read_shared(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max);

  event_log& log_;
  std::vector<event_interest> interests_;  ///< of all read models
  std::vector<shard_pages> shards_;
};

}  // namespace bv::runtime
