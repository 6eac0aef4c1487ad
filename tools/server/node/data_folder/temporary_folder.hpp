#pragma once

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <utility>

#include "base/result.hpp"

namespace bv::tools {

/// A folder that goes with its owner.
class temporary_folder {
 public:
  static result<temporary_folder> make(const std::string& prefix) {
    std::error_code none;
    std::string name = (std::filesystem::temp_directory_path(none) / (prefix + "-XXXXXX")).string();
    if (!mkdtemp(name.data()))
      return failure(error_kind::unavailable, "folder_unusable",
                     std::string("cannot create a directory: ") + std::strerror(errno), name);
    return temporary_folder(std::move(name));
  }
  temporary_folder(temporary_folder&& from) noexcept : path_(std::exchange(from.path_, {})) {}
  ~temporary_folder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  explicit temporary_folder(std::string path) : path_(std::move(path)) {}
  std::string path_;
};

}  // namespace bv::tools
