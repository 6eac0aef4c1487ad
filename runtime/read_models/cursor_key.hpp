#pragma once

#include <string>

#include "base/bytes.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// The key under which a read model's table stores its position in a shard, as a decimal offset. The rows include every
/// event up to that offset, and may include later ones. Keys that start with a zero byte are the runtime's.
inline bytes cursor_key(storage::shard_id shard) { return bytes(1, '\0') + "cursor/" + std::to_string(shard.value); }

}  // namespace bv::runtime
