// The files of a project that `bv dev` watches, and a copy of them from which a previous version can start again.
//
// The files are polled. Unlike inotify, that needs no special cases for editors that save by renaming, for new
// directories, or for directories that a container shares with its host.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace bv::tools::dev {

inline constexpr const char* config_file = "node.toml";
inline constexpr const char* sdk_file = "bv.ts";
inline constexpr std::size_t scanned_entries_max = 10'000;

/// What the config adds to the current directory, and removes from it.
struct source_scope {
  std::vector<std::filesystem::path> named_files;  ///< existing files and directories that the config names
  std::filesystem::path data_dir;
};

struct source_stamps {
  /// By path: the inode, the size and the time of the last change.
  std::map<std::string, std::array<std::int64_t, 3>> files;
  bool is_complete = true;  ///< false: there are more than scanned_entries_max entries
  friend bool operator==(const source_stamps&, const source_stamps&) = default;
};

/// The files whose change needs a reload. Tests, generated files and hidden files are not among them.
source_stamps scan_sources(const source_scope& scope);

/// The contents of the sources and of what was generated from them.
class source_snapshot {
 public:
  static source_snapshot read(const source_scope& scope);

  /// Writes the files into the empty directory `target`, and links all their neighbours, such as the data directory,
  /// so that relative paths keep their meaning. Returns the copy of the project's directory. Error `file_unwritable`.
  [[nodiscard]] result<std::filesystem::path> write(const std::filesystem::path& target) const;

 private:
  std::filesystem::path project_;
  std::filesystem::path root_;  ///< the project, or the ancestor to which the config's relative paths lead
  std::map<std::filesystem::path, std::string> files_;  ///< by path from `root_`
};

}  // namespace bv::tools::dev
