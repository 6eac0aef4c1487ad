// Makes the segments that continue a chain from a running node's log.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <vector>

#include "storage/archive/chain.hpp"
#include "storage/parts/shard_reader.hpp"

namespace bv::storage {

/// A consistent cut that the source's log has, with everything else that a restore to it needs.
struct archive_cut {
  timestamp time;                      ///< it contains every write that was acknowledged before this time
  std::vector<log_index> last;         ///< by shard
  std::vector<stored_cursor> cursors;  ///< read before the cut was taken
  std::vector<small_file> beside;
  std::uint64_t epoch = 0;
};

/// A node's log. The node must outlive it. Threads: any; the functions block.
struct log_source {
  std::shared_ptr<shard_reader> log;
  std::shared_ptr<const file_cipher> cipher;  ///< null without encryption at rest
  std::function<result<archive_cut>(const std::stop_token&)> take_cut;
  /// Records that a backup outside `[backup] url` reaches this time.
  std::function<void(timestamp)> record_backup = [](timestamp) {};
  std::string log_id = {};  ///< backup_manifest::log_id() of its backups
  bool has_region = false;
};

/// What backup_manifest::store says in a backup of this store. Empty if the store has no files.
std::string store_identity(const store& running);

/// The durable cursors that mean the same on every node. The others describe one node's files, so a restore keeps those
/// of the base. Error `backup_unsupported` if the store has no files.
result<std::vector<stored_cursor>> portable_cursors(const store& running);

/// Where the next segment attaches.
struct chain_end {
  chain_head head;
  std::uint64_t id = 0;  ///< of the last segment, which need not be a cut, or of the base
  std::uint64_t number = 0;
  segment_header header;
  std::optional<std::vector<stored_cursor>> cursors = {};  ///< sorted; known if this process wrote the last cut
};

/// Error `backup_chain_ended` if the backup is of a version that cannot be continued.
result<chain_end> end_of_base(const backup_manifest& base);
/// `last_segment` is the content of that file. Errors: those of decode_segment_header().
result<chain_end> end_of_chain(const segment_chain& chain, bytes_view last_segment);

/// Whether the chain is a prefix of the log. Call it after taking a cut, so that the log has all that is committed.
/// Errors: those of the journal; `backup_chain_ended` if retention has dropped the batches that would show it.
result<bool> is_prefix_of(const chain_end& end, shard_reader& log);

/// A larger cut is split. It bounds the memory of an upload, and of a restore.
inline constexpr std::size_t segment_batches_size_bytes_max = std::size_t{8} << 20;

struct new_segment {
  segment_name name;
  bytes file;
  chain_end end;  ///< once the file is stored
};

/// The next segment towards `cut`, or nothing if the chain contains the cut.
/// Errors: those of the journal; `backup_chain_ended` if retention has dropped records that the chain lacks.
result<std::optional<new_segment>> next_segment(const log_source& source, const chain_end& end, const archive_cut& cut,
                                                std::size_t size_bytes_max = segment_batches_size_bytes_max);

/// `backup_chain_ended`: only a new base can continue the archive.
tl::unexpected<error> chain_ended(std::string reason);

}  // namespace bv::storage
