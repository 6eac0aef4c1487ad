// A range record replaces consecutive batches of one term whose records have all been dropped (ADR 0060). Its size does
// not depend on their number. It keeps their first and last index, offset and stamp, the last event of each type, and the
// digest of the log at its end.
//
// Nodes merge at different times. A replica whose log ends within another's range appends that record unchanged, so a
// range may overlap the entries before it. A reader takes the first entry that ends at or after the index that it wants.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "storage/batch.hpp"
#include "storage/journal.hpp"

namespace bv::storage {

/// Whether `data` is a range record, or a batch whose records have all been dropped.
bool is_expired(bytes_view data);

bool is_range_record(bytes_view data);

/// Whether `data` is sealed for `index`, and can be appended to a log that ends at `last`.
bool can_append(log_index last, log_index index, bytes_view data);

/// The digest of a log that ends with `entry`, given the digest before it.
std::uint64_t digest_after(std::uint64_t before, const batch_reader& entry);

/// Merges each run of expired entries that ends at or before `through`. `entries` are consecutive and verified, and
/// `digest` is that of the log before them.
std::vector<log_entry> merge_expired(std::vector<log_entry> entries, std::uint64_t digest, log_index through);

/// `stored` with `fresh` in their places. Both ascend and are verified. A fresh range removes the entries within it, and
/// a fresh entry within a stored range is ignored.
std::vector<log_entry> splice_entries(std::vector<log_entry> stored, std::span<const log_entry> fresh);

}  // namespace bv::storage
