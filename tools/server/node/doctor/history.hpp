#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

/// What the doctor remembers across restarts, in two small files of the data directory. A file that is missing,
/// malformed or unwritable only means that less is known.
namespace bv::tools::doctor {

/// Writes the file `last-backup`.
void record_backup(const std::string& data_dir, timestamp created_at);
/// 0 if none is recorded.
timestamp read_last_backup(const std::string& data_dir);

struct disk_sample {
  timestamp time;
  std::int64_t used_bytes = 0;  ///< of the whole file system, because other files fill it too
};

/// The samples in the file `disk-history` from the week before `now`, oldest first.
std::vector<disk_sample> read_disk_history(const std::string& data_dir, timestamp now);
/// Adds a sample, unless the last one is less than an hour old.
void record_disk_use(const std::string& data_dir, timestamp now);
void forget_disk_use(const std::string& data_dir);

/// The median slope of all pairs of samples (Theil-Sen), which a compaction or a temporary file barely changes.
/// Nothing with fewer than seven samples. Their times must ascend.
std::optional<std::int64_t> growth_bytes_per_day(const std::vector<disk_sample>& samples);

}  // namespace bv::tools::doctor
