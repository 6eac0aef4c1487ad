#pragma once

#include <string>

#include "storage/types.hpp"

namespace bv::storage {

/// A named position in a shard, as the journal keeps it.
struct stored_cursor {
  std::string subscription;
  shard_id shard;
  event_offset offset;
  friend bool operator==(const stored_cursor&, const stored_cursor&) = default;
};

}  // namespace bv::storage
