#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"

/// The file `usage-history` of the data directory: one line for each six hours of the last week. If it is missing,
/// malformed or unwritable, growth is only known for a shorter period, or not at all.
namespace bv::tools {

struct usage_snapshot {
  timestamp time;
  std::map<std::string, std::uint64_t> figures;  ///< by a name without white space
};

/// The oldest snapshot from the week before `now`.
std::optional<usage_snapshot> read_usage_baseline(const std::string& data_dir, timestamp now);
/// Adds the snapshot and removes those older than a week, unless the last one is less than six hours old.
void record_usage(const std::string& data_dir, const usage_snapshot& snapshot);
void forget_usage(const std::string& data_dir);

}  // namespace bv::tools
