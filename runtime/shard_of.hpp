#pragma once

#include <cstddef>

#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// The shard of an entity: XXH3 of `type/id`.
inline storage::shard_id shard_of(const entity_key& who, std::size_t shard_count) {
  return storage::shard_id{static_cast<std::uint16_t>(hash64(who.type_and_id()) % shard_count)};
}

}  // namespace bv::runtime
