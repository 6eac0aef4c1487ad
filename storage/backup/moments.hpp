#pragma once

#include <optional>
#include <vector>

#include "base/time.hpp"
#include "storage/backup/restore.hpp"
#include "storage/rocks/log_db.hpp"

/// When batches were written. Control batches do not say, and are passed over. Errors: as log_db's reads.
namespace bv::storage {

/// Of the first batch in `from` … `through` that says; nothing if none does.
result<std::optional<timestamp>> first_written(log_db& log, shard_id shard, log_index from, log_index through);

/// By shard, a stretch of its log that is left out; empty if `through` is before `from`.
struct left_out {
  log_index from, through;
};
/// The earliest first_written() of all stretches, one for each shard; nothing if none has any.
result<std::optional<timestamp>> first_left_out(log_db& log, const std::vector<left_out>& stretches);

/// The same for everything that the log holds beyond `ends`.
result<std::optional<timestamp>> first_beyond(log_db& log, const std::vector<restored_shard>& ends);

/// The end of a shard whose last batch is `last`.
result<restored_shard> ending_at(log_db& log, shard_id shard, log_index last);

/// Moves each shard's end back past the batches that were written at `time` or later. Reads only those.
result<void> cut_before(log_db& log, std::vector<restored_shard>& ends, timestamp time);

}  // namespace bv::storage
