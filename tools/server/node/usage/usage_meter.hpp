#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "protocols/admin/operation.hpp"
#include "protocols/edge/metrics.hpp"
#include "runtime/clock.hpp"
#include "tools/server/node/usage/usage_report.hpp"

namespace bv::tools {

/// Measures what uses a node's disk, and keeps the history from which growth is computed. It has no thread of its own.
/// Threads: any. Measurements block, and run one at a time.
class usage_meter {
 public:
  /// `store` and `time` must outlive it.
  usage_meter(storage::store& store, std::uint16_t shards, std::string data_dir,
              std::vector<runtime::retention_rule> rules, const runtime::clock& time);

  /// As usage_report(). It reuses a measurement that is younger than `age_max`. Errors: those of measure_store().
  result<boost::json::object> report(duration age_max);
  /// The report as text, for clients that poll: its measurement may be a minute old.
  result<std::string> recent_report();
  /// Call it every few minutes. It measures once an hour, unless the log is unchanged, and records the history.
  void update();
  /// Adds the figures of the last measurement, if there is one. Does not block.
  void add_metrics(edge::metrics& page) const;

 private:
  [[nodiscard]] std::vector<storage::log_span> whole_log() const;
  [[nodiscard]] storage::log_sample sample(std::span<const storage::log_span> spans) const;
  [[nodiscard]] std::shared_ptr<const usage_measurement> latest() const;
  [[nodiscard]] bool is_younger(const usage_measurement* measurement, duration age_max) const;
  result<void> measure();

  storage::store& store_;
  const std::uint16_t shards_;
  const std::string data_dir_;
  const std::vector<runtime::retention_rule> rules_;
  const runtime::clock& time_;

  std::mutex measuring_;  ///< also guards `baseline_` and the history file
  std::optional<usage_baseline> baseline_;
  mutable std::mutex latest_mutex_;
  std::shared_ptr<const usage_measurement> latest_;
};

/// `usage` returns the report of a new measurement. `meter` must outlive the operation.
std::unique_ptr<admin::operation> make_usage_operation(usage_meter& meter);

}  // namespace bv::tools
