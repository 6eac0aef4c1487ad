#pragma once

#include <span>

#include "runtime/order/stamp_tracker.hpp"
#include "storage/batch.hpp"
#include "storage/store.hpp"

/// What has to be read from the journal to work with stamps.
namespace bv::runtime {

/// At a start: sets the clock past the stamp_bound and the end of each log, and tells the tracker what is committed.
/// A batch that cannot be read is left to the shard, which reports or repairs it.
void load_stamps(stamp_tracker& stamps, storage::store& store);

/// Makes every later start stamp past `time`, although no batch may have that stamp. Each shard has a floor.
void note_stamp_floor(storage::journal& journal, timestamp time, storage::shard_id shard = {});

/// Of the shard's last batch with records; 0 if there is none, or it cannot be read.
timestamp newest_stamp(storage::journal& journal, storage::shard_id shard);

/// The wall time of the batch with the greatest stamp; 0 if there is none, or it cannot be read.
timestamp last_write_time(storage::journal& journal, std::uint16_t shard_count);

/// The time from which a batch's age counts: its stamp, unless a wrong clock has left that in the future. Then it is the
/// wall time of its records or, if that is in the future too, of a later batch. Without one, it is the stamp again.
timestamp aging_since(storage::journal& journal, storage::shard_id shard, const storage::batch_reader& batch,
                      timestamp now);

/// The cut at the closed time. If there is none, or the journal cannot be read, what is committed, marked as not causal.
/// The shards in `skipped`, which ascend, end at what is committed; the caller must move those ends back.
log_cut read_closed_cut(const stamp_tracker& stamps, storage::journal& journal,
                        std::span<const storage::shard_id> skipped = {});

}  // namespace bv::runtime
