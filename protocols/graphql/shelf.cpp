#include "protocols/graphql/shelf.hpp"

#include <utility>

namespace bv::graphql {

shelf::kept shelf::find(std::string_view key) {
  kept found;
  {
    const std::lock_guard lock(guard_);
    if (const auto young = young_.find(key); young != young_.end()) return young->second;
    if (const auto old = old_.find(key); old != old_.end()) found = old->second;
  }
  if (found) keep(key, found);
  return found;
}

void shelf::keep(std::string_view key, kept one) {
  const auto size = key.size() + 2 * one->text.size() + (one->tokens + 8) * sizeof(selection);
  if (size > generation_bytes_max / 8) return;
  generation dropped;  // destroyed outside the lock
  const std::lock_guard lock(guard_);
  if (young_bytes_ + size > generation_bytes_max) {
    dropped = std::exchange(old_, std::exchange(young_, {}));
    young_bytes_ = 0;
  }
  if (young_.emplace(key, std::move(one)).second) young_bytes_ += size;
}

}  // namespace bv::graphql
