// A chain is a backup, its base, with the segments that continue it. Each segment names its parent, and nothing is
// overwritten, so two nodes that upload at once need no lock: they create two branches of one log, and either restores.
//
//   base <- 1 <- 2 <- 3 <- 4     the chain is the longest branch
//                  ^- 3'
//
// The head is the only file that is replaced. It names the last segment and the time until which nothing followed it.
// An idle node therefore adds no files, and the loss of the last segments is detected. An archive stores
// the first head before the base's manifest, so the loss of the head is detected too.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/archive/segment.hpp"

namespace bv::storage {

/// Inside a backup's directory.
inline const std::string chain_head_file = segments_folder + "head";

struct chain_head {
  std::optional<segment_name> segment;  ///< nothing: the base
  timestamp until;
  std::uint64_t events = 0;      ///< all that the log ever had
  std::uint64_t size_bytes = 0;  ///< of all segments

  [[nodiscard]] std::string text() const;
  /// Nothing if the text is damaged.
  static std::optional<chain_head> parse(std::string_view text);
};

/// Whether the backup is damaged without a head.
inline bool needs_head(const backup_manifest& base) { return base.chain && base.chain->has_head; }

struct listed_file {
  std::string name;  ///< inside `segments_folder`
  std::uint64_t size_bytes = 0;
};

struct stored_segment {
  segment_name name;
  std::uint64_t size_bytes = 0;
};

struct segment_chain {
  std::vector<stored_segment> segments;  ///< in order; the last one is a cut
  timestamp until;                       ///< they contain every write that was acknowledged before this time
  std::optional<error> gap = {};         ///< a file is missing or damaged, so the chain once went further

  [[nodiscard]] std::uint64_t size_bytes() const;
};

/// Finds the chain among the files of `segments_folder`, and ignores all others. Read the head before listing them.
segment_chain find_chain(const backup_manifest& base, const std::optional<bytes>& head,
                         const std::vector<listed_file>& files);

/// The beginning of the chain that a restore to `until` needs; all of it without a time.
/// Errors: the chain's gap, if the restore needs what follows it; `beyond_backup`.
result<segment_chain> chain_until(segment_chain chain, const backup_manifest& base, std::optional<timestamp> until);

}  // namespace bv::storage
