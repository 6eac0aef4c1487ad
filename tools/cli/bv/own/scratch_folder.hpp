#pragma once

#include <unistd.h>

#include <filesystem>
#include <string>

namespace bv::tools {

/// A folder of this process's own, removed with all that is in it.
class scratch_folder {
 public:
  /// `parent` empty: the current folder.
  explicit scratch_folder(const std::filesystem::path& parent)
      : path_(std::filesystem::absolute(parent / ("bv-bench-" + std::to_string(::getpid())))) {
    std::filesystem::create_directories(path_);
  }
  ~scratch_folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  [[nodiscard]] std::string path() const { return path_.string(); }

 private:
  std::filesystem::path path_;
};

}  // namespace bv::tools
