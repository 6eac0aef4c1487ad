#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// What a data folder tells before a node opens it.
struct found_folder {
  /// The last run was killed, or crashed: when it last wrote something.
  std::optional<timestamp> killed_after;
  /// No node has used it, and yet it is not empty: names of what lies there, some of them.
  std::vector<std::string> strangers;
};
found_folder look_at_folder(const std::string& data_dir);

/// The file `running` in the data folder: there as long as a node runs on it, so that the next start knows if
/// this run was killed. Older programs pass it over, and backups don't have it.
class run_marker {
 public:
  /// For whoever has the folder to himself. Tells `log` what was found there before.
  run_marker(const std::string& data_dir, const found_folder& before, logger& log);
  /// The run has ended by itself, well or not.
  ~run_marker();
  run_marker(const run_marker&) = delete;
  run_marker& operator=(const run_marker&) = delete;

 private:
  const std::string file_;
};

}  // namespace bv::tools
