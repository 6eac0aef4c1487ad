#include "actors/runtime/read_models/page_cache.hpp"

#include <algorithm>
#include <utility>

namespace bv::runtime {
namespace {

std::vector<event_interest> combined_interests(std::span<const std::shared_ptr<const projection>> read_models) {
  std::vector<event_interest> combined;
  for (const auto& read_model : read_models) {
    const auto interests = read_model->interests();
    if (interests.empty()) return {};  // all events
    // One interest per type, because each event and each read goes through the list.
    for (const auto& interest : interests) {
      const auto same_type = std::ranges::find(combined, interest.type, &event_interest::type);
      if (same_type == combined.end())
        combined.push_back(interest);
      else if (same_type->ordinals.empty() || interest.ordinals.empty())
        same_type->ordinals.clear();
      else
        same_type->ordinals.insert(same_type->ordinals.end(), interest.ordinals.begin(), interest.ordinals.end());
    }
  }
  return combined;
}

page_cache::shared_page with_kinds(event_page page) {
  event_kinds kinds;
  for (const auto& event : page.events) kinds.add(event_kinds::tag_of(event.entity.type()), event.ordinal);
  return std::make_shared<const filtered_page>(filtered_page{std::move(page), kinds});
}

std::size_t memory_of(const event_page& page) {
  auto size_bytes = sizeof(page) + page.events.capacity() * sizeof(logged_event);
  for (const auto& event : page.events) size_bytes += event.payload.size();
  return size_bytes;
}

}  // namespace

page_cache::page_cache(event_log& log, std::span<const std::shared_ptr<const projection>> read_models)
    : log_(log), interests_(combined_interests(read_models)), shards_(log.shard_count()) {}

result<page_cache::shared_page> page_cache::read(storage::shard_id shard, storage::event_offset after,
                                                 std::size_t size_bytes_max, std::span<const event_interest> wanted,
                                                 bool passes_dropped) {
  if (auto page = read_shared(shard, after, size_bytes_max)) return page;
  BV_ASSIGN(auto page, passes_dropped ? log_.read_kept(shard, after, size_bytes_max, wanted)
                                      : log_.read(shard, after, size_bytes_max, wanted));
  return with_kinds(std::move(page));
}

page_cache::shared_page page_cache::read_shared(storage::shard_id shard, storage::event_offset after,
                                                std::size_t size_bytes_max) {
  auto& cached = shards_[shard.value];
  const std::lock_guard lock(cached.mutex);
  if (after < cached.after) return nullptr;
  const auto found = std::ranges::upper_bound(cached.pages, after, {}, &event_page::through);
  if (found != cached.pages.end()) return *found;
  if (after.value + events_behind_max < log_.end(shard).value) return nullptr;

  auto page = log_.read(shard, after, size_bytes_max, interests_);
  if (!page) return nullptr;  // the error may concern only another read model's events
  if (cached.pages.empty() || cached.pages.back()->through != after) {
    cached.pages.clear();
    cached.size_bytes = 0;
    cached.after = after;
  }
  auto shared = cached.pages.emplace_back(with_kinds(*std::move(page)));
  cached.size_bytes += memory_of(*shared);
  while (cached.size_bytes > cached_bytes_max / shards_.size() && cached.pages.size() > 1) {
    cached.size_bytes -= memory_of(*cached.pages.front());
    cached.after = cached.pages.front()->through;
    cached.pages.pop_front();
  }
  return shared;
}

}  // namespace bv::runtime
