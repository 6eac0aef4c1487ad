// Subscription cursors across a restore.
//
// A cursor says that the effects of all events up to it are committed. If a restore drops such an effect and keeps the
// cursor, the effect is lost. The effect may come any time after its event, so the log alone cannot tell how far back
// the cursor must go. Each node therefore keeps a cursor history: before a cursor first moves in an interval of the
// hybrid clock, its value is saved under that interval. A restore to time T takes the first value that was saved in
// T's interval or later. The events after it are handled again, as after a crash.
// storage/cursors/history_thinner.hpp merges old intervals.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "storage/journal.hpp"
#include "storage/stored_cursor.hpp"

namespace bv::storage {

/// Writes subscription cursors and their history. The journal must outlive it. Threads: any.
class cursor_writer {
 public:
  /// `now` is at least the stamp of every batch that this node has heard of.
  cursor_writer(journal& log, std::function<timestamp()> now);

  void write(const std::string& subscription, shard_id shard, event_offset offset);

 private:
  journal& log_;
  const std::function<timestamp()> now_;
  std::mutex mutex_;
  std::map<std::string, std::map<shard_id, std::int64_t>> saved_interval_;
};

/// Records that the node holds the shard from `now` on, and so has no history of its cursors for earlier times.
void note_shard_held(journal& log, shard_id shard, timestamp now);
/// Records in the shard when this node's history began, for a copy of the shard's cursors alone.
result<void> note_history_start(journal& log, shard_id shard);

/// False for the cursors that describe one node's files.
bool is_portable_cursor(std::string_view name);

/// Where a shard ends after a restore. Batches are restored whole, so it may end before the requested point.
struct restored_shard {
  log_index last;
  event_offset last_offset;
  term_number last_term;
  friend bool operator==(const restored_shard&, const restored_shard&) = default;
};

/// Whether `cursors` contain a history that began before `time`. Releases without a cursor history wrote none.
bool cursor_history_covers(const std::vector<stored_cursor>& cursors, timestamp time);

/// The shards whose history in `cursors` began after `time`, because the node did not hold them then.
std::set<shard_id> shards_held_after(const std::vector<stored_cursor>& cursors, timestamp time);

/// False for history entries that restored_cursors() neither uses nor changes, so that they need not be loaded.
bool affects_restore(std::string_view cursor_name, std::optional<timestamp> dropped_from);

/// The cursors of a journal with the values that they have after a restore. An offset of 0 means "erase". Pure.
///
/// `dropped_from`: batches with this stamp or a later one may be missing; nothing if no batch is missing.
/// `confirmed`: cursors that were read before that time was closed. They need not go back further.
std::vector<stored_cursor> restored_cursors(std::vector<stored_cursor> cursors, const std::vector<restored_shard>& ends,
                                            std::optional<timestamp> dropped_from,
                                            const std::vector<stored_cursor>& confirmed = {});

}  // namespace bv::storage
