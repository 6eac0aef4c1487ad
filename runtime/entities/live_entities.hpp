#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <set>
#include <string_view>
#include <unordered_map>

#include "base/entity_key.hpp"
#include "runtime/entities/entity.hpp"

namespace bv::runtime {

/// The entities of one shard that are in memory, with their sizes and the order in which they were last used.
class live_entities {
 public:
  /// `share_bytes`: the shard's part of the node's memory budget.
  explicit live_entities(std::size_t share_bytes) : share_bytes_(share_bytes) {}

  [[nodiscard]] entity* find(const entity_key& key);
  /// Takes the entity in as the most recently used one; there must be none with its key.
  entity& insert(std::unique_ptr<entity> made, timestamp now);
  /// Removes the entity and hands it over.
  std::unique_ptr<entity> extract(entity& gone);
  void clear();

  void used(entity& by, timestamp now);
  /// Makes it the longest unused one, so that it is passivated next.
  void expire(entity& unused);

  /// Sets the size of an entity that is in memory. It is inserted with size 0.
  void resize(entity& who, std::size_t size_bytes);
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  [[nodiscard]] std::size_t share_bytes() const { return share_bytes_; }
  /// The largest entity counts with half of the share at most. Otherwise one that exceeds the share would be loaded
  /// again for each request, and would evict all others each time.
  [[nodiscard]] bool exceeds_share() const;

  /// Longest unused first.
  [[nodiscard]] const std::list<entity*>& by_use() const { return by_use_; }
  [[nodiscard]] std::size_t size() const { return entities_.size(); }

 private:
  std::unordered_map<std::string_view, std::unique_ptr<entity>> entities_;  ///< by the text of its own key
  std::list<entity*> by_use_;
  const std::size_t share_bytes_;
  std::size_t size_bytes_ = 0;
  std::multiset<std::size_t> large_sizes_;  ///< those above half of the share
};

}  // namespace bv::runtime
