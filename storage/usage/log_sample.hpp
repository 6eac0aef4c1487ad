#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "storage/journal.hpp"

namespace bv::storage {

/// The batches of one shard with an index above `after`, up to and including `last`.
struct log_span {
  shard_id shard;
  log_index after, last;
};

/// A sample ends at the first limit that it reaches.
struct sample_limits {
  std::uint64_t reads_max = 8192;
  std::uint64_t size_bytes_max = std::uint64_t{128} << 20;
  std::function<bool()> is_cancelled = [] { return false; };  ///< asked after each read
};

/// What a part of the log holds, in bytes before compression.
struct log_sample {
  /// By aggregate type: its records, and their share of the batches' headers.
  std::map<std::string, std::uint64_t> type_bytes;
  std::uint64_t other_bytes = 0;  ///< entries of replication, and what remains of expired records
  std::uint64_t reads = 0;
  std::uint64_t failed_reads = 0;  ///< their batches count as empty
  bool is_estimate = false;        ///< not every batch was read, and the figures are scaled up
};

/// As journal::read() with a size limit of one byte.
using batch_source = std::function<result<std::vector<log_entry>>(shard_id, log_index)>;

/// Reads all batches of `spans` if the limits allow it, and otherwise an evenly spread sample. Blocks.
log_sample sample_log(const batch_source& read, std::span<const log_span> spans, const sample_limits& limits = {});

}  // namespace bv::storage
