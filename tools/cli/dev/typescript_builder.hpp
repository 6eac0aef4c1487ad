#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "tools/cli/dev/dev_project.hpp"
#include "tools/cli/dev/observed_process.hpp"

namespace bv::tools::dev {

/// Builds the handler in the current directory. The compiler stays in memory, so later builds check only what changed.
class typescript_builder {
 public:
  explicit typescript_builder(std::string config = config_file) : config_(std::move(config)) {}

  /// Writes the SDK, the JavaScript files and the manifest, and returns the path of the main module.
  /// `scratch_dir` takes temporary files. Errors: as run_step().
  result<std::string> build(const typescript_handler& handler, const source_stamps& stamps,
                            const std::string& scratch_dir);

 private:
  result<void> write_sdk(source_stamps stamps, const std::string& scratch_dir);
  result<std::string> compile();

  const std::string config_;
  std::unique_ptr<observed_process> compiler_;
  std::optional<source_stamps> sdk_inputs_;  ///< of the SDK that was written last
};

}  // namespace bv::tools::dev
