#pragma once

#include <cstddef>
#include <string_view>

#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// The shard of the entity `type/id`: XXH3 of its placement key if it has one, and otherwise of that text.
inline storage::shard_id shard_of_address(std::string_view type_and_id, std::size_t shard_count) {
  const auto key = placement_key_of(type_and_id);
  return storage::shard_id{static_cast<std::uint16_t>(hash64(key.empty() ? type_and_id : key) % shard_count)};
}

inline storage::shard_id shard_of(const entity_key& who, std::size_t shard_count) {
  return shard_of_address(who.type_and_id(), shard_count);
}

}  // namespace bv::runtime
