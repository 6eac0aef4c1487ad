#pragma once

#include <memory>
#include <string>

#include "tools/cli/dev/dev_project.hpp"
#include "tools/cli/dev/observed_process.hpp"

namespace bv::tools::dev {

/// Builds the handler in the current directory. The compiler stays in memory, so later builds check only what changed.
class typescript_builder {
 public:
  /// Writes the SDK, the JavaScript files and the manifest, and returns the path of the main module.
  /// `scratch_dir` takes temporary files. Errors: as run_step().
  result<std::string> build(const typescript_handler& handler, const source_stamps& stamps,
                            const std::string& scratch_dir);

 private:
  result<void> write_sdk(source_stamps stamps, const std::string& scratch_dir);
  result<std::string> compile();

  std::unique_ptr<observed_process> compiler_;
  source_stamps sdk_inputs_;  ///< of the SDK that was written last
};

}  // namespace bv::tools::dev
