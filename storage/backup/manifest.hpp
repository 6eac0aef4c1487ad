#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/hash.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "storage/stored_cursor.hpp"
#include "storage/types.hpp"

namespace bv::storage {

/// What a backup has of one shard's log.
struct shard_extent {
  log_index first{1};  ///< greater than `last` if there is nothing
  log_index last;
  event_offset first_offset{1};
  event_offset last_offset;
  term_number last_term;
  hash128_value digest;  ///< of the bytes of all its batches, one after the other
  friend bool operator==(const shard_extent&, const shard_extent&) = default;
};

struct backup_file {
  std::string name;  ///< inside the backup's folder: `log/000012.sst`
  std::uint64_t size = 0;
  hash128_value digest;
  friend bool operator==(const backup_file&, const backup_file&) = default;
};

/// A consistent cut of a cluster's log: all batches with a stamp up to a closed time.
struct backup_cut {
  timestamp time;
  std::vector<log_index> last;              ///< by shard
  std::vector<stored_cursor> cursors = {};  ///< of subscriptions, read before the time was closed
  friend bool operator==(const backup_cut&, const backup_cut&) = default;
};

/// What a node compares with its own log before it continues a backup with segments (storage/archive).
struct chain_anchor {
  std::vector<timestamp> stamps;  ///< by shard: of the last batch that has one
  bool is_encrypted = false;
  bool has_head = false;  ///< it was stored in an archive, so a missing head means that segments may be missing too
  friend bool operator==(const chain_anchor&, const chain_anchor&) = default;
};

/// What a backup says of itself, in `manifest.json`, which is written last: a folder without it is no backup. It may
/// have batches beyond `shards`; a restore cuts there.
struct backup_manifest {
  std::string store;  ///< identity of the log that it was made of
  timestamp created_at;
  std::string program;               ///< version of the program that made it
  bool replicated = false;           ///< ends at what the node knew to be committed; other nodes may have known more
  std::vector<shard_extent> shards;  ///< by number
  std::vector<backup_file> files;    ///< by name
  std::vector<backup_file> beside;   ///< what the data folder had beside the log; backups of before have nothing of it
  /// Within `shards`. A single node needs none: its shards share one write-ahead log.
  std::optional<backup_cut> cut;
  std::string region = {};  ///< of the node; empty without regions
  std::uint64_t epoch = 0;  ///< of the node, which may not have written a batch in it yet; 0 from older versions
  std::optional<chain_anchor> chain = {};  ///< nothing from older versions
  std::string cluster = {};                ///< the cluster's ID; empty from a single node and from older versions
  /// Equal for the backups that one node or cluster makes within an epoch. Empty if it is unknown.
  [[nodiscard]] const std::string& log_id() const { return replicated ? cluster : store; }
  /// Whether the way it was made rules out effects without causes.
  [[nodiscard]] bool is_consistent_cut() const;
  friend bool operator==(const backup_manifest&, const backup_manifest&) = default;
};

constexpr const char* manifest_name = "manifest.json";

/// JSON; its last member is a checksum of all before it.
std::string to_json(const backup_manifest& of);

/// Errors: `backup_damaged` (the text is not as it was written),
/// `backup_format_unknown`; the context is `manifest.json`.
result<backup_manifest> parse_manifest(std::string_view text);

/// Reads that of a backup's folder. Errors: as parse_manifest's; `not_a_backup` (kind not_found) if there is none.
result<backup_manifest> read_manifest(const std::string& folder);

/// Whether a file beside the log may have this name, which becomes a path that a restore writes to.
bool is_name_beside(std::string_view name);

/// All bytes of the files.
std::uint64_t size_of(const backup_manifest& of);

}  // namespace bv::storage
