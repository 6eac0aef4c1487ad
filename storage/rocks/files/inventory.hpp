// RocksDB opens without an error if a write-ahead log (WAL) is missing, or if a WAL or the MANIFEST is cut short. The file
// `inventory`, beside `log/`, therefore records how much of each of them is durable.
//
// It is overwritten after every commit, without an fsync. Sizes only grow, so the older version that a power failure
// may leave is still true. Only the removal of an entry is synced, before RocksDB deletes that file.
//
// A release that does not know the inventory leaves it outdated. That is recognized by the MANIFEST, of which RocksDB
// starts a new one each time it opens.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "storage/file_cipher.hpp"

namespace bv::storage {

/// By file name. Sizes exclude the header of an encrypted file.
using file_sizes = std::map<std::string, std::uint64_t>;

struct inventory {
  std::uint64_t log_id = 0;
  std::uint64_t derived_generation = 0;  ///< a `derived/` with a lower one is an old copy
  file_sizes files = {};
  friend bool operator==(const inventory&, const inventory&) = default;
};

inline constexpr std::size_t inventory_size_bytes = 4096;

std::string inventory_path(const std::string& data_dir);
/// At most inventory_size_bytes. The oldest WALs are omitted if they do not fit.
bytes encode_inventory(const inventory& content);
/// Nothing if the file is missing or torn.
std::optional<inventory> read_inventory(const std::string& data_dir);

inline bool is_wal_name(std::string_view name) { return name.ends_with(".log"); }
inline bool is_manifest_name(std::string_view name) { return name.starts_with("MANIFEST-"); }
/// The number that RocksDB has given a WAL or a MANIFEST.
std::uint64_t file_number_of(std::string_view name);

struct log_version {
  std::uint64_t id = 0;       ///< the hash of IDENTITY; 0 without that file
  std::string manifest = {};  ///< the name in CURRENT; empty without that file
};
/// Errors: `data_dir_unusable`, and those of file_cipher::unseal().
result<log_version> read_log_version(const std::string& data_dir, const file_cipher* cipher);

/// False only if the path is known not to exist, so that an unreadable directory is not reported as a loss.
bool may_exist(const std::string& path);

/// Error `journal_corrupt` if the file is missing, has less content than `size_bytes`, or was emptied and written again.
result<void> check_log_file(const std::string& path, std::uint64_t size_bytes, const file_cipher* cipher);

}  // namespace bv::storage
