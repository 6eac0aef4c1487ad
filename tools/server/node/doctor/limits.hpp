#pragma once

#include <cstdint>

namespace bv::tools::doctor {

inline constexpr std::int64_t limit_max = 10'000;

/// The thresholds of `bv admin doctor`, each from 1 to `limit_max`.
struct limits {
  std::int64_t backup_hours = 26;  ///< a daily backup may take two hours
  std::int64_t certificate_days = 14;
  std::int64_t disk_days = 14;
};

}  // namespace bv::tools::doctor
