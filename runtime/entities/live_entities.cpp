#include "runtime/entities/live_entities.hpp"

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

entity* live_entities::find(const entity_key& key) {
  const auto found = entities_.find(key.text());
  return found == entities_.end() ? nullptr : found->second.get();
}

entity& live_entities::insert(std::unique_ptr<entity> made, timestamp now) {
  auto& placed = *made;
  placed.used_at = now;
  placed.by_use = by_use_.insert(by_use_.end(), &placed);
  const bool added = entities_.emplace(placed.key.text(), std::move(made)).second;
  BV_ASSERT(added, "an entity is hosted twice");
  return placed;
}

std::unique_ptr<entity> live_entities::extract(entity& gone) {
  resize(gone, 0);
  by_use_.erase(gone.by_use);
  return std::move(entities_.extract(gone.key.text()).mapped());
}

void live_entities::expire(entity& unused) {
  unused.used_at = {};
  by_use_.splice(by_use_.begin(), by_use_, unused.by_use);
}

void live_entities::clear() {
  by_use_.clear();
  entities_.clear();
  large_sizes_.clear();
  size_bytes_ = 0;
}

void live_entities::resize(entity& who, std::size_t size_bytes) {
  if (who.size_bytes > share_bytes_ / 2) large_sizes_.erase(large_sizes_.find(who.size_bytes));
  if (size_bytes > share_bytes_ / 2) large_sizes_.insert(size_bytes);
  size_bytes_ = size_bytes_ - who.size_bytes + size_bytes;
  who.size_bytes = size_bytes;
}

bool live_entities::exceeds_share() const {
  const auto uncounted_bytes = large_sizes_.empty() ? 0 : *large_sizes_.rbegin() - share_bytes_ / 2;
  return size_bytes_ - uncounted_bytes > share_bytes_ && !mutated("entity-bytes-unbounded");
}

void live_entities::used(entity& by, timestamp now) {
  by.used_at = now;
  by_use_.splice(by_use_.end(), by_use_, by.by_use);
}

}  // namespace bv::runtime
