// A directory whose files change together, although a process can be killed between any two renames.
//
//   1. Write and sync all files in `.draft`, with `,` for each `/` in their paths.
//   2. Rename `.draft` to `.committed`. This is the commit.
//   3. Move each file to its place, and remove `.committed`.
//
// The next process removes `.draft` and repeats step 3. Readers therefore see only whole files that will stay.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace bv::tools {

/// Its presence marks a directory as an export.
inline constexpr const char* export_state_file = "export.json";

/// Holds a lock on the directory. The kernel releases it if the process dies.
class export_directory {
 public:
  /// Creates the directory if needed, and completes an interrupted commit.
  /// Errors: `export_locked`, `folder_not_empty`, and those of commit().
  static result<export_directory> open(const std::string& path);

  /// The text of export_state_file; nothing before the first commit.
  [[nodiscard]] result<std::optional<std::string>> read_state() const;
  /// Whether a subdirectory has a file with this extension, at any depth.
  [[nodiscard]] bool has_files(const std::string& subdirectory, std::string_view extension) const;

  /// Writes all files or none. The keys are relative paths without commas. Files in subdirectories appear first.
  /// Errors: `disk_full`, `disk_failed`, `file_unwritable`; the next open() then completes or discards the commit.
  [[nodiscard]] result<void> commit(const std::map<std::string, std::string>& files) const;

 private:
  export_directory(std::string path, std::shared_ptr<void> lock) : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;
  std::shared_ptr<void> lock_;
};

}  // namespace bv::tools
