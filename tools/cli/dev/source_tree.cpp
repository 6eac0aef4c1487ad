#include "tools/cli/dev/source_tree.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <string_view>

namespace bv::tools::dev {
namespace {

namespace fs = std::filesystem;

constexpr int scanned_depth_max = 16;
constexpr std::uintmax_t copied_file_bytes_max = std::uintmax_t{16} << 20;

bool has_suffix(std::string_view name, std::initializer_list<std::string_view> suffixes) {
  return std::ranges::any_of(suffixes, [&](std::string_view suffix) { return name.ends_with(suffix); });
}

bool is_source(const fs::path& path) {
  const auto name = path.filename().string();
  if (name == sdk_file || has_suffix(name, {"_test.lua", ".test.ts"})) return false;
  return name == config_file || name == "package.json" || name == "tsconfig.json" ||
         has_suffix(name, {".lua", ".capnp", ".ts", ".mts", ".cts", ".tsx", ".cedar", ".graphql"});
}

bool is_compiled(const fs::path& path) { return has_suffix(path.native(), {".js", ".mjs", ".cjs", ".map"}); }

fs::path normalized(const fs::path& path) {
  std::error_code ignored;
  return (fs::absolute(path, ignored) / "").lexically_normal().parent_path();
}

bool is_inside(const fs::path& path, const fs::path& directory) {
  return std::ranges::mismatch(directory, path).in1 == directory.end();
}

class file_walk {
 public:
  file_walk(const source_scope& scope, std::function<void(const fs::path&)> visit)
      : scope_(scope), data_dir_(normalized(scope.data_dir)), visit_(std::move(visit)) {}

  /// False if it reached the bound.
  bool run() {
    const auto project = normalized(".");
    walk(project, scanned_depth_max);
    for (const auto& named : scope_.named_files) {
      const auto file = normalized(named);
      if (!is_source(file)) continue;
      visit_(file);
      // Lua modules are below their main file, and contracts usually import their neighbours.
      if (!is_inside(file, project)) walk(file.parent_path(), file.extension() == ".lua" ? scanned_depth_max : 0);
    }
    return entries_ <= scanned_entries_max;
  }

 private:
  void walk(const fs::path& directory, int depth_left) {
    std::error_code problem, ignored;
    std::vector<fs::path> subdirectories;
    for (fs::directory_iterator entry(directory, problem), end; !problem && entry != end; entry.increment(problem)) {
      if (++entries_ > scanned_entries_max) return;
      const auto& path = entry->path();
      if (path.filename().native().starts_with('.') || path.filename() == "node_modules") continue;
      if (!entry->is_directory(ignored))
        visit_(path);
      else if (depth_left > 0 && path != data_dir_)
        subdirectories.push_back(path);
    }
    for (const auto& path : subdirectories) walk(path, depth_left - 1);
  }

  const source_scope& scope_;
  const fs::path data_dir_;
  const std::function<void(const fs::path&)> visit_;
  std::size_t entries_ = 0;
};

}  // namespace

source_stamps scan_sources(const source_scope& scope) {
  source_stamps stamps;
  const auto add = [&](const fs::path& path) {
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) return;
    stamps.files[path.string()] = {static_cast<std::int64_t>(status.st_ino), status.st_size,
                                   status.st_ctim.tv_sec * 1'000'000'000 + status.st_ctim.tv_nsec};
  };
  stamps.is_complete = file_walk(scope, [&](const fs::path& path) {
                         if (is_source(path)) add(path);
                       }).run();
  // npm writes the first at the end of an installation. Other package managers at least create the second.
  for (const char* path : {config_file, "node_modules/.package-lock.json", "node_modules/typescript/package.json"})
    add(normalized(path));
  return stamps;
}

source_snapshot source_snapshot::read(const source_scope& scope) {
  source_snapshot snapshot;
  snapshot.root_ = snapshot.project_ = normalized(".");
  for (const auto& named : scope.named_files)
    while (named.is_relative() && !is_inside(normalized(named), snapshot.root_))
      snapshot.root_ = snapshot.root_.parent_path();
  const auto add = [&](const fs::path& path) {
    std::error_code problem;
    if (!is_inside(path, snapshot.root_) || fs::file_size(path, problem) > copied_file_bytes_max || problem) return;
    std::ostringstream text;
    text << std::ifstream(path, std::ios::binary).rdbuf();
    snapshot.files_[path.lexically_relative(snapshot.root_)] = std::move(text).str();
  };
  file_walk(scope, [&](const fs::path& path) {
    if (is_source(path) || is_compiled(path)) add(path);
  }).run();
  add(normalized(config_file));
  for (const auto& named : scope.named_files)
    if (named.extension() == ".json") add(normalized(named));  // manifests
  return snapshot;
}

result<fs::path> source_snapshot::write(const fs::path& target) const {
  std::error_code problem, ignored;
  std::set<fs::path> directories{fs::path()};
  for (const auto& [path, text] : files_) {
    for (auto parent = path.parent_path(); !parent.empty(); parent = parent.parent_path()) directories.insert(parent);
    fs::create_directories((target / path).parent_path(), ignored);
    std::ofstream file(target / path, std::ios::binary);
    if (!(file << text).flush())
      return failure(error_kind::unavailable, "file_unwritable", "cannot write the file", (target / path).string());
  }
  for (const auto& directory : directories)
    for (fs::directory_iterator entry(root_ / directory, problem), end; !problem && entry != end;
         entry.increment(problem))
      // This fails where there is a copy. The handler creates its socket again.
      if (!entry->is_socket(ignored))
        fs::create_symlink(entry->path(), target / directory / entry->path().filename(), ignored);
  return target / project_.lexically_relative(root_);
}

}  // namespace bv::tools::dev
