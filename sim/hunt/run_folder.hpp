#pragma once

#include <string>

#include "base/result.hpp"

namespace bv::sim {

/// A new folder for a run's files, which is gone with it.
class run_folder {
 public:
  /// Within `parent`; empty: where temporary files go.
  explicit run_folder(const std::string& parent);
  ~run_folder();
  run_folder(const run_folder&) = delete;
  run_folder& operator=(const run_folder&) = delete;
  /// Empty if there is none to be had.
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// The error of a run that needs a folder and got none.
error no_folder_in(const std::string& parent);

}  // namespace bv::sim
