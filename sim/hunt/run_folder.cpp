#include "sim/hunt/run_folder.hpp"

#include <stdlib.h>

#include <filesystem>
#include <system_error>

namespace bv::sim {

run_folder::run_folder(const std::string& parent) {
  std::error_code missing;
  const auto where = parent.empty() ? std::filesystem::temp_directory_path(missing) : std::filesystem::path(parent);
  if (missing) return;
  path_ = (where / "bv-sim-XXXXXX").string();
  if (!::mkdtemp(path_.data())) path_.clear();
}

run_folder::~run_folder() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

error no_folder_in(const std::string& parent) {
  return {error_kind::internal, "no_folder", "cannot create a directory for the run's files",
          parent.empty() ? "TMPDIR" : parent};
}

}  // namespace bv::sim
