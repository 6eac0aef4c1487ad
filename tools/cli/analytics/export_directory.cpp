#include "tools/cli/analytics/export_directory.hpp"

#include <dirent.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <vector>

#include "storage/backup/files.hpp"

namespace bv::tools {
namespace {

constexpr const char* export_draft = ".draft";
constexpr const char* export_committed = ".committed";
constexpr std::uint64_t export_state_bytes_max = std::uint64_t{64} << 20;

tl::unexpected<error> unusable_export(const std::filesystem::path& path, const std::error_code& code) {
  const bool is_full = code == std::errc::no_space_on_device;
  return failure(error_kind::unavailable, is_full ? "disk_full" : "file_unwritable",
                 "the export directory cannot be used: " + code.message(), path.string());
}

result<std::vector<std::string>> export_entries(const std::filesystem::path& directory) {
  std::vector<std::string> names;
  std::error_code code;
  for (std::filesystem::directory_iterator entry(directory, code), end; !code && entry != end; entry.increment(code))
    names.push_back(entry->path().filename().string());
  if (code) return unusable_export(directory, code);
  return names;
}

result<void> remove_export_tree(const std::filesystem::path& path) {
  std::error_code code;
  std::filesystem::remove_all(path, code);
  if (code) return unusable_export(path, code);
  return {};
}

result<void> write_export_draft(const std::filesystem::path& draft, const std::map<std::string, std::string>& files) {
  BV_TRY(storage::make_folder(draft));
  for (const auto& [path, content] : files) {
    auto name = path;
    std::ranges::replace(name, '/', ',');
    BV_TRY(storage::write_file(draft / name, content, nullptr));
  }
  return storage::sync_folder(draft);
}

result<void> publish_export_file(const std::filesystem::path& root, const std::string& name) {
  auto path = name;
  std::ranges::replace(path, ',', '/');
  auto parent = root;
  for (const auto& part : std::filesystem::path(path).parent_path()) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(parent / part, ignored)) {
      BV_TRY(storage::make_folder(parent / part));
      BV_TRY(storage::sync_folder(parent));
    }
    parent /= part;
  }
  return storage::rename_durably(root / export_committed / name, root / path);
}

result<void> publish_export_files(const std::filesystem::path& root) {
  BV_ASSIGN(const auto names, export_entries(root / export_committed));
  for (const bool in_subdirectory : {true, false})
    for (const auto& name : names)
      if ((name.find(',') != std::string::npos) == in_subdirectory) BV_TRY(publish_export_file(root, name));
  return remove_export_tree(root / export_committed);
}

}  // namespace

result<export_directory> export_directory::open(const std::string& path) {
  const std::filesystem::path root(path);
  std::error_code code;
  std::filesystem::create_directories(root, code);
  if (code) return unusable_export(root, code);
  DIR* const handle = ::opendir(path.c_str());
  if (!handle) return unusable_export(root, {errno, std::system_category()});
  std::shared_ptr<void> lock(handle, [](DIR* opened) { ::closedir(opened); });
  if (::flock(::dirfd(handle), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return unusable_export(root, {errno, std::system_category()});
    return failure(error_kind::unavailable, "export_locked",
                   "another export is writing to this directory; wait until it has finished", path);
  }
  BV_ASSIGN(auto names, export_entries(root));
  const auto take = [&](const char* name) { return std::erase(names, name) > 0; };
  const bool has_state = take(export_state_file), has_draft = take(export_draft), has_commit = take(export_committed);
  take("lost+found");
  if (!has_state && !has_commit && !names.empty())
    return failure(error_kind::invalid, "folder_not_empty",
                   "the directory has files, but no export.json; choose an empty or new directory", path);
  if (has_draft) BV_TRY(remove_export_tree(root / export_draft));
  if (has_commit) BV_TRY(publish_export_files(root));
  return export_directory(path, std::move(lock));
}

result<std::optional<std::string>> export_directory::read_state() const {
  const auto file = std::filesystem::path(path_) / export_state_file;
  std::error_code code;
  if (!std::filesystem::exists(file, code) && !code) return std::optional<std::string>();
  BV_ASSIGN(auto text, storage::read_small_file(file, export_state_bytes_max));
  return std::optional(std::move(text));
}

bool export_directory::has_files(const std::string& subdirectory, std::string_view extension) const {
  std::error_code code;
  for (std::filesystem::recursive_directory_iterator entry(path_ + "/" + subdirectory, code), end;
       !code && entry != end; entry.increment(code))
    if (entry->path().native().ends_with(extension)) return true;
  // A subdirectory that cannot be read must not pass for an empty one.
  return code && code != std::errc::no_such_file_or_directory;
}

result<void> export_directory::commit(const std::map<std::string, std::string>& files) const {
  const std::filesystem::path root(path_);
  if (auto written = write_export_draft(root / export_draft, files); !written) {
    std::error_code ignored;
    std::filesystem::remove_all(root / export_draft, ignored);  // the disk may be full, and shared with a node
    return written;
  }
  BV_TRY(storage::rename_durably(root / export_draft, root / export_committed));
  return publish_export_files(root);
}

}  // namespace bv::tools
