#pragma once

#include "actors/runtime/order/stamp_tracker.hpp"
#include "storage/store.hpp"

/// What has to be read from the journal to work with stamps.
namespace bv::runtime {

/// At a start: sets the clock past the end of each log, and tells the tracker what is committed. A batch that cannot be
/// read is left to the shard, which reports or repairs it.
void load_stamps(stamp_tracker& stamps, storage::store& store);

/// The cut at the closed time. If there is none, or the journal cannot be read, what is committed, marked as not causal.
log_cut read_closed_cut(const stamp_tracker& stamps, storage::journal& journal);

}  // namespace bv::runtime
