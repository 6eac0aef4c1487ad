#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "storage/journal.hpp"

namespace bv::storage {

/// Consecutive entries of a log that are stored under the index of the last one.
struct log_block {
  std::vector<log_entry> entries;
  bool is_compressed = false;  ///< otherwise it is one entry, stored as it is
  std::uint64_t digest = 0;    ///< if compressed: of the log up to its last entry

  [[nodiscard]] log_index last() const { return entries.back().index; }
  /// The first entry that ends at or after `index`, which is at most last().
  [[nodiscard]] std::vector<log_entry>::const_iterator find(log_index index) const;
};

/// A read of one batch decompresses about this much.
inline constexpr std::size_t block_size_bytes = std::size_t{32} << 10;

std::size_t size_of_entries(std::span<const log_entry> entries);

/// The stored form of a block. `entries` are verified, and `digest` is that of the log up to the last one.
bytes compress_block(std::span<const log_entry> entries, std::uint64_t digest);

bool is_compressed_block(bytes_view stored);

/// The digest of a compressed block that is intact, and has at least `size_bytes_min` of entries.
std::optional<std::uint64_t> digest_of_block(bytes_view stored, std::size_t size_bytes_min);

/// Verifies every entry. Errors as batch_reader's.
result<log_block> decompress_block(bytes_view stored);

/// Recently decompressed blocks. They are found by their checksum, so a rewrite of the log invalidates none.
/// Threads: any.
class block_cache {
 public:
  /// As decompress_block().
  result<std::shared_ptr<const log_block>> decompress(bytes_view stored);

 private:
  struct slot {
    std::uint64_t checksum = 0;
    std::shared_ptr<const log_block> block;
  };
  std::mutex mutex_;
  std::array<slot, 256> slots_;
};

}  // namespace bv::storage
