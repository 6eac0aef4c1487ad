#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "runtime/replication/consensus.hpp"
#include "storage/journal.hpp"

/// What a group reads of the journal when it starts: only what may not be committed. How far the log is
/// known to be committed, and where the configuration is that counted there, are cursors of the journal:
/// they are written with other commits' fsyncs, so they may be older than the truth, and then more is read.
namespace bv::replication {

/// The journal's cursor that holds how far a shard's log is known to be committed, as an index.
inline constexpr std::string_view committed_cursor = "replication/committed";

struct log_start {
  start_point point;
  std::vector<entry> tail;  ///< the entries after point.committed
  storage::event_offset next_offset{1};
  bool bare = false;  ///< the log does not say who belongs to the group
};

/// Errors: as the journal's; `configuration_dropped` if retention took the entry that names the servers.
result<log_start> read_log_start(storage::journal& log, storage::shard_id shard);

/// As of a log that nobody but this server can have written to since: all that there is counts as committed,
/// and nothing of it is read but its end. Its configurations are of groups that there are no more.
result<log_start> read_log_end(storage::journal& log, storage::shard_id shard);

/// Whether the configuration that the log was last noted to have names `who`. Errors: as the journal's.
result<bool> names(storage::journal& log, storage::shard_id shard, server_id who);

/// Notes what is committed. `of` is the newest configuration at or before `committed`, or nothing if it is the same as
/// in the caller's previous call.
void note_committed(storage::journal& log, storage::shard_id shard, std::optional<storage::log_index> of,
                    storage::log_index committed);

/// Notes, before a log is dropped, a committed index at which the group did not have this server.
void note_exclusion(storage::journal& log, storage::shard_id shard, storage::log_index index);
/// 0 if none was noted.
result<storage::log_index> read_exclusion(storage::journal& log, storage::shard_id shard);

/// A log that several founders have, as the followers of a region do at its promotion.
struct common_history {
  storage::log_index last;    ///< the founding configuration follows it
  storage::term_number term;  ///< of that entry
};

/// Notes that the group is to be founded on `history`, of which this log has all or a prefix. All of it counts as
/// committed, and the servers that it names are forgotten.
void note_common_history(storage::journal& log, storage::shard_id shard, const common_history& history);

/// Nothing if none was noted, or the log was restored since.
result<std::optional<common_history>> read_common_history(storage::journal& log, storage::shard_id shard);

}  // namespace bv::replication
