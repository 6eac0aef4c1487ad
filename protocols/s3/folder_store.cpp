#include "protocols/s3/folder_store.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <limits>

#include "protocols/edge/ids.hpp"
#include "storage/backup/files.hpp"

namespace bv::s3 {
namespace {

constexpr std::size_t draft_suffix_size_bytes = 4;
constexpr mode_t archive_file_mode = 0640, archive_folder_mode = 0750;

tl::unexpected<error> folder_failure(const char* doing, const std::string& path, int number = errno) {
  const bool is_full = number == ENOSPC || number == EDQUOT;
  return failure(error_kind::unavailable, is_full ? "disk_full" : "disk_failed",
                 std::string("cannot ") + doing + ": " + std::generic_category().message(number), path);
}

result<void> append_durably(const std::string& path, bytes_view content, int flags) {
  const int file = ::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | flags, archive_file_mode);
  if (file < 0) return folder_failure("write a file of the backup", path);
  while (!content.empty()) {
    const auto written = ::write(file, content.data(), content.size());
    if (written < 0 && errno != EINTR) break;
    if (written > 0) content.remove_prefix(static_cast<std::size_t>(written));
  }
  const int problem = content.empty() && ::fdatasync(file) == 0 ? 0 : errno;
  ::close(file);
  if (problem != 0) return folder_failure("write a file of the backup", path, problem);
  return {};
}

}  // namespace

result<std::string> folder_store::path_of(const std::string& key) const {
  if (std::error_code code; !std::filesystem::is_directory(root_, code))
    return failure(error_kind::unavailable, "disk_failed",
                   "the backup directory is missing or not accessible; create it, or mount its file system", root_);
  return root_ + "/" + key;
}

result<void> folder_store::put(const std::string& key, bytes_view content) {
  BV_ASSIGN(const auto upload, start_upload(key));
  auto outcome = append_durably(upload.id, content, 0).and_then([&] { return complete_upload(upload, {}, 0); });
  if (!outcome) static_cast<void>(abort_upload(upload));
  return outcome;
}

result<bytes> folder_store::get(const std::string& key) {
  return get_range(key, 0, std::numeric_limits<std::uint64_t>::max());
}

result<bytes> folder_store::get_range(const std::string& key, std::uint64_t offset, std::uint64_t size_bytes) {
  BV_ASSIGN(const auto path, path_of(key));
  std::ifstream input(path, std::ios::binary | std::ios::ate);
  if (!input && (errno == ENOENT || errno == ENOTDIR))
    return failure(error_kind::not_found, "disk_failed", "a file of the backup is missing", path);
  if (!input) return folder_failure("read a file of the backup", path);
  if (std::error_code code; std::filesystem::is_directory(path, code))
    return folder_failure("read a file of the backup", path, EISDIR);
  const auto file_size = static_cast<std::uint64_t>(input.tellg());
  bytes content(std::min(size_bytes, file_size - std::min(offset, file_size)), '\0');
  input.seekg(static_cast<std::streamoff>(offset));
  if (!input.read(content.data(), static_cast<std::streamsize>(content.size())))
    return folder_failure("read a file of the backup", path);
  return content;
}

result<void> folder_store::remove(const std::string& key) {
  BV_ASSIGN(const auto path, path_of(key));
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return folder_failure("delete a file of the backup", path);
  for (auto folder = std::filesystem::path(key).parent_path(); !folder.empty(); folder = folder.parent_path())
    if (::rmdir((root_ / folder).c_str()) != 0) break;
  return {};
}

result<std::vector<stored_object>> folder_store::list_objects(const std::string& prefix) {
  BV_ASSIGN(const auto path, path_of(prefix));
  std::vector<stored_object> objects;
  std::error_code code;
  for (std::filesystem::recursive_directory_iterator entry(path, code), end; !code && entry != end;
       entry.increment(code)) {
    struct stat status {};
    if (::lstat(entry->path().c_str(), &status) != 0 || S_ISDIR(status.st_mode)) continue;
    objects.push_back({entry->path().string().substr(root_.size() + 1), static_cast<std::uint64_t>(status.st_size),
                       timestamp{} + std::chrono::seconds{status.st_mtime}});
  }
  if (code && code != std::errc::no_such_file_or_directory) return folder_failure("list backups", path, code.value());
  return objects;
}

result<std::vector<std::string>> folder_store::list_folders(const std::string& prefix) {
  BV_ASSIGN(const auto path, path_of(prefix));
  std::vector<std::string> names;
  std::error_code code, ignored;
  for (std::filesystem::directory_iterator entry(path, code), end; !code && entry != end; entry.increment(code))
    if (entry->is_directory(ignored)) names.push_back(entry->path().filename().string());
  if (code) return folder_failure("list backups", path, code.value());
  return names;
}

result<multipart_upload> folder_store::start_upload(const std::string& key) {
  BV_ASSIGN(const auto path, path_of(key));
  std::filesystem::path folder = root_;
  for (const auto& name : std::filesystem::path(key).parent_path()) {
    const auto parent = std::exchange(folder, folder / name);
    if (::mkdir(folder.c_str(), archive_folder_mode) == 0)
      BV_TRY(storage::sync_folder(parent.string()));
    else if (errno != EEXIST)
      return folder_failure("create a directory of the backup", folder.string());
  }
  multipart_upload upload{key, path + ".draft" + edge::random_hex(draft_suffix_size_bytes)};
  BV_TRY(append_durably(upload.id, {}, O_CREAT | O_EXCL));
  return upload;
}

result<std::string> folder_store::put_part(const multipart_upload& upload, std::size_t, bytes_view content) {
  return append_durably(upload.id, content, 0).map([] { return std::string(); });
}

result<void> folder_store::complete_upload(const multipart_upload& upload, const std::vector<std::string>&,
                                           std::uint64_t) {
  return storage::rename_durably(upload.id, root_ + "/" + upload.key);
}

result<void> folder_store::abort_upload(const multipart_upload& upload) {
  return remove(upload.id.substr(root_.size() + 1));
}

result<std::vector<multipart_upload>> folder_store::list_uploads(const std::string&) {
  return std::vector<multipart_upload>();
}

}  // namespace bv::s3
