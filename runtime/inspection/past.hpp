#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "storage/store.hpp"

namespace bv::runtime {

/// What an earlier state of an entity is computed from: the nearest state that is kept, and the events behind it.
struct entity_past {
  std::uint64_t version = 0;   ///< of `state`
  std::optional<bytes> state;  ///< message of the contract's State; nothing: the initial one
  std::vector<bytes> events;   ///< oldest first
};

/// Only an entity's newest snapshot is kept, so what is older is computed from the first event on, or from a state that
/// retention has written into the log. These bound that.
inline constexpr std::size_t past_events_max = 200'000, past_size_bytes_max = std::size_t{128} << 20;

/// A state of version `from` or an earlier one, and the events from there up to the version `through`. Touches the disk.
/// A snapshot is used only if the rules of that `revision` produced it.
/// Errors: `version_unknown`, `offset_dropped`, `history_too_long`.
result<entity_past> read_past(storage::store& store, storage::shard_id shard, const entity_key& who,
                              std::uint64_t revision, std::uint64_t from, std::uint64_t through);

}  // namespace bv::runtime
