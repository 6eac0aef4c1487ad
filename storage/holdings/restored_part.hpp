#pragma once

#include <cstdint>
#include <string>

#include "base/result.hpp"
#include "storage/types.hpp"

namespace bv::storage {

class journal;

/// One node's share of a restore onto several nodes (ADR 0067). The nodes of all parts found the cluster together.
struct restored_part {
  std::uint16_t number = 0;       ///< from 1
  std::uint16_t count = 0;        ///< 0: the log is not a part
  std::uint64_t fingerprint = 0;  ///< of the backup and the restore point; the same in all parts
  term_number term;               ///< starts this part's restore epoch; the cluster uses the greatest

  [[nodiscard]] bool has(shard_id shard) const { return shard.value % count + 1 == number; }
  /// As `2/5`.
  [[nodiscard]] std::string text() const { return std::to_string(number) + "/" + std::to_string(count); }
  friend bool operator==(const restored_part&, const restored_part&) = default;
};

/// Cursors of shard 0, until the node belongs to a cluster.
inline constexpr const char* part_number_cursor = "replication/part/number";
inline constexpr const char* part_count_cursor = "replication/part/count";
inline constexpr const char* part_fingerprint_cursor = "replication/part/fingerprint";

result<restored_part> read_restored_part(journal& log);

/// Error `restored_part` if the log is a part, and so lacks shards.
result<void> check_not_a_part(journal& log);

/// Raises every shard's term to the one that the cluster's founders agreed on. Afterwards the log is no longer a part.
/// Durable when it returns. No effect on any other log.
result<void> complete_restored_part(journal& log, std::uint16_t shard_count, term_number term);

}  // namespace bv::storage
