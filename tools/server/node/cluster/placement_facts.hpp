#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/cluster/cluster_status.hpp"

namespace bv::tools {

struct shard_load {
  std::uint64_t log_bytes = 0;  ///< estimated, as stored
  double events_per_s = 0;
};

/// What one node stores. It reaches other nodes as the facts of a survey.
struct placement_facts {
  std::map<std::uint16_t, shard_load> held;
  std::uint64_t data_bytes = 0;                  ///< of the data directory
  std::uint64_t disk_bytes = 0, free_bytes = 0;  ///< of its file system; 0 and 0 if unknown
  unsigned format = 0;                           ///< `[storage] format`

  /// What copies of shards may still use. The rest is kept for the shards that the node has.
  [[nodiscard]] std::uint64_t room_bytes() const;
};

/// JSON. Later versions may add members, but must keep these.
std::string encode_placement(const placement_facts& facts);
/// Nothing for any other text.
std::optional<placement_facts> decode_placement(std::string_view text);

/// A survey, with the facts of the nodes that have reported them.
struct placement_survey {
  runtime::cluster_status cluster;
  std::map<std::uint64_t, placement_facts> nodes = {};  ///< by ID

  /// Null if the node has not reported.
  [[nodiscard]] const placement_facts* facts_of(std::uint64_t node) const;
  /// As its leader has it, or else any holder. Nothing if no node that has reported holds it.
  [[nodiscard]] std::optional<shard_load> load_of(std::size_t shard) const;
};

/// Whether the members' state places a copy of the shard on the node.
bool is_placed_on(const runtime::members::state& state, std::size_t shard, std::uint64_t node);

}  // namespace bv::tools
