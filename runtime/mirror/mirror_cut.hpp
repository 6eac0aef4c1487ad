#pragma once

#include <optional>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "runtime/log/log_cut.hpp"
#include "storage/stored_cursor.hpp"

namespace bv::storage {
class journal;
}

namespace bv::runtime {

class durable_cell;

/// Identifies a batch. Two logs with the same position have the same history up to it. All zero: an empty log.
struct log_position {
  storage::log_index index;
  storage::term_number term;
  timestamp stamp;  ///< 0 for a control batch
  friend bool operator==(const log_position&, const log_position&) = default;
};

/// Blocks on the disk. Errors: those of the journal; `journal_corrupt` if there is no such batch.
result<log_position> read_position(storage::journal& journal, storage::shard_id shard, storage::log_index index);

/// A cut with subscription cursors that are safe for it: it contains the effects of all events that they have passed.
/// Cursors that are safe for a cut are also safe for every later one.
struct mirror_cut {
  log_cut cut;
  std::vector<storage::stored_cursor> cursors = {};
  /// Of each shard's last batch in the cut. Only mirror::applied_with_cursors() sets them, for a promotion.
  std::vector<storage::term_number> terms = {};
};

/// Whether `outer` has every batch of `inner`. Times are not compared. False if the shard counts differ.
bool contains(const log_cut& outer, const log_cut& inner);

/// A checksummed form for cells and frames.
bytes encode_cut(const mirror_cut& value);
/// Error: `mirror_cut_corrupt`.
result<mirror_cut> decode_cut(bytes_view data);

/// The cut that a mirror has stored in its cell. Nothing if the log is not a mirror's.
result<std::optional<mirror_cut>> read_stored_cut(durable_cell& cell);

}  // namespace bv::runtime
