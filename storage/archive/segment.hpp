// A segment is an immutable file with the batches that follow a backup or another segment. It holds batches and not
// database files, so any node with the same log can write the next one.
//
//   "BVSEGMNT"  format u8  header, prefixed with its size  body, compressed with zstd and then encrypted
//
// The header is never encrypted, like a manifest: a node with another key must be able to continue the chain. The
// checksum of the whole file is part of its name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "storage/backup/back_up.hpp"

namespace bv::storage {

/// The end of a prefix of one shard's log. Two logs with the same position have the same batches up to it.
struct shard_position {
  log_index last;
  term_number term;
  event_offset last_offset;
  timestamp stamp;  ///< of the last batch that has one; it distinguishes logs whose other fields are equal
  friend bool operator==(const shard_position&, const shard_position&) = default;
};

/// `NUMBER-UNTIL-CHECKSUM-PARENT.cut`. A list of names is enough to order a chain and to find its gaps.
struct segment_name {
  std::uint64_t number = 0;  ///< 1 follows the base
  timestamp until;           ///< a cut contains every write that was acknowledged before this time
  hash128_value checksum;
  std::uint64_t parent = 0;  ///< the id() of the previous segment, or base_id()
  bool is_cut = true;        ///< false (`.part`): the cut was too large for one segment, and ends in a later one

  [[nodiscard]] std::uint64_t id() const { return checksum.high; }
  [[nodiscard]] std::string text() const;
  static std::optional<segment_name> parse(std::string_view text);
};

/// What the first segment of a backup names as its parent.
std::uint64_t base_id(const backup_manifest& base);

struct segment_header {
  timestamp since;                   ///< the previous cut was still complete at this time
  std::vector<shard_position> ends;  ///< by shard
  hash128_value cursors_digest, beside_digest;
  std::uint64_t beside_number = 0;  ///< of the segment with the current files beside the log; 0: the base has them
};

struct archived_batch {
  shard_id shard;
  bytes data;
};

struct segment_body {
  std::vector<archived_batch> batches;
  bool has_all_cursors = false;  ///< otherwise only those that differ from the previous cut
  std::vector<stored_cursor> cursors;
  std::vector<small_file> beside;  ///< only if the header names this segment
};

/// Returns the file, and sets `name.checksum`. `cipher` may be null.
result<bytes> encode_segment(segment_name& name, const segment_header& header, const segment_body& body,
                             const file_cipher* cipher);

/// Checks the whole file against its name. Errors: `backup_damaged`, `backup_format_unknown`; the context is the name.
result<segment_header> decode_segment_header(const segment_name& name, bytes_view file);
/// Of a file whose header was decoded. Errors: `backup_damaged`, and those of a missing or wrong key.
result<segment_body> decode_segment_body(const segment_name& name, bytes_view file, const file_cipher* cipher);

/// The folder of the segments inside a backup's directory, with a slash.
inline const std::string segments_folder = "segments/";

/// `backup_damaged`, with the segment's path inside the backup as the context.
error damaged_segment(const segment_name& name, const std::string& reason);

}  // namespace bv::storage
