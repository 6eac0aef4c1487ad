#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "runtime/log/retention_rule.hpp"
#include "storage/usage/log_sample.hpp"
#include "storage/usage/store_sizes.hpp"
#include "tools/server/node/usage/usage_history.hpp"

namespace bv::tools {

/// What a node's data directory holds at one time.
struct usage_measurement {
  timestamp time;
  std::map<std::string, std::uint64_t> folder_bytes;  ///< as measure_folder()
  /// The same parts by the length of their files. Growth uses these, because RocksDB allocates space in advance.
  std::map<std::string, std::uint64_t> written_bytes;
  std::vector<storage::log_span> spans;  ///< the whole log
  storage::log_sample log;
  storage::store_sizes files;

  /// The sum of each read model's tables. It has two during a rebuild.
  [[nodiscard]] std::map<std::string, std::uint64_t> read_model_bytes() const;
  [[nodiscard]] usage_snapshot snapshot() const;
  /// The batches that were appended after `earlier`.
  [[nodiscard]] std::vector<storage::log_span> spans_since(const usage_snapshot& earlier) const;
};

/// The start of the period over which growth is reported.
struct usage_baseline {
  usage_snapshot snapshot;
  /// A sample of the batches since then, if the measurement is an estimate. The difference between two estimates of a
  /// large log would be mostly their error.
  std::optional<storage::log_sample> appended = {};
};

/// Of the file system that holds the data directory.
struct file_system_usage {
  std::uint64_t size_bytes = 0, free_bytes = 0;
  std::optional<std::int64_t> growth_bytes_per_day = {};  ///< with all other files on it
};

/// The response of `GET /api/bv/usage`; docs/operating/disk.md describes it.
boost::json::object usage_report(const usage_measurement& now, const std::optional<usage_baseline>& baseline,
                                 const file_system_usage& disk, std::span<const runtime::retention_rule> rules);

}  // namespace bv::tools
