#include "storage/rocks/files/data_folder.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace bv::storage {
namespace {

namespace fs = std::filesystem;

tl::unexpected<error> no_data_folder(const std::string& path, const std::error_code& code) {
  return failure(error_kind::unavailable, "data_dir_unusable",
                 "the data directory cannot be created or written: " + code.message(), path);
}

/// Who may not list the folder above, or has it on a file system that can't do it, was given his own inside it.
bool can_not_be_synced(int why) { return why == EACCES || why == EINVAL || why == EROFS; }

std::error_code sync_above(const std::string& folder, disk* seam) {
  if (seam)
    if (const auto code = seam->on_sync(folder, 0)) return code;
  const int names = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int why = names >= 0 && ::fsync(names) == 0 ? 0 : errno;
  if (names >= 0) ::close(names);
  if (why != 0) return can_not_be_synced(why) ? std::error_code{} : std::error_code{why, std::system_category()};
  if (seam) seam->synced(folder, 0);
  return {};
}

result<void> make_synced_folder(const std::string& path, disk* seam, mode_t mode) {
  std::error_code code;
  const auto whole = fs::absolute(path, code).lexically_normal();
  const auto folder = whole.has_filename() ? whole : whole.parent_path();
  const auto above = folder.parent_path();
  if (code) return no_data_folder(path, code);
  if (above != folder && !fs::exists(above, code)) BV_TRY(make_synced_folder(above.string(), seam, ACCESSPERMS));
  const int why = ::mkdir(folder.c_str(), mode) == 0 ? 0 : errno;
  if (why != 0 && !fs::is_directory(folder, code)) code = {why, std::generic_category()};
  // Also if it was there: whoever made it may have been killed before this.
  if (!code) code = sync_above(above.string(), seam);
  if (code) return no_data_folder(path, code);
  return {};
}

}  // namespace

result<void> make_data_folder(const std::string& path, disk* seam) {
  return make_synced_folder(path, seam, S_IRWXU | S_IRGRP | S_IXGRP);
}

}  // namespace bv::storage
