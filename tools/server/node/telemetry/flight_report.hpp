#pragma once

#include <boost/json/fwd.hpp>
#include <vector>

#include "runtime/flight_recorder.hpp"

namespace bv::tools {

/// A report lists so many entries, and so stays inside what an operation may answer.
inline constexpr std::size_t flight_entries_max = 2'000;

/// Entries of the flight recorder, in the order in which they began, as they are told:
///
///     {"from": RFC 3339, "kinds": [{"kind", "count", "total_us", "longest_us", "size_bytes"}],
///      "entries": [{"kind", "at_us", "took_us", "shard", "about", "size_bytes", "shorter"}], "left_out": N}
///
/// `at_us` counts from `from`, the beginning of the first. `kinds` sums all up. Listed are elections and the databases'
/// own work, and of the others those that took `at_least`; if that is too many, the longest.
boost::json::object flight_report(std::vector<runtime::flight_entry> entries, duration at_least);

}  // namespace bv::tools
