#include "storage/encryption/reencrypt.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "base/assert.hpp"
#include "storage/backup/files.hpp"

namespace bv::storage {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t reencrypt_chunk_bytes = std::uint64_t{1} << 20;
/// For the writes of a running node. A small disk keeps a tenth of its size instead.
constexpr std::uintmax_t reencrypt_reserve_bytes = std::uintmax_t{1} << 30;

tl::unexpected<error> reencrypt_failed(const std::string& action, const std::string& path) {
  return failure(error_kind::unavailable, "disk_failed",
                 "cannot " + action + ": " + std::system_category().message(errno), path);
}

bool is_deleted(const std::string& path) { return ::access(path.c_str(), F_OK) != 0 && errno == ENOENT; }

result<void> check_space_for_draft(const fs::path& folder, std::uint64_t size_bytes) {
  std::error_code unknown;
  const auto space = fs::space(folder, unknown);
  const auto needed_bytes = size_bytes + std::min(reencrypt_reserve_bytes, space.capacity / 10);
  if (unknown || space.available >= needed_bytes) return {};
  return failure(error_kind::unavailable, "disk_full",
                 "the next file needs " + std::to_string(needed_bytes) +
                     " free bytes. Free some space, or restart the node to release the files that were replaced, and "
                     "run the command again",
                 folder.string());
}

/// Root may run this for a node that runs as another user.
result<void> copy_attributes(const struct stat& original, const std::string& draft) {
  const std::array<timespec, 2> times{original.st_atim, original.st_mtim};
  if ((::chown(draft.c_str(), original.st_uid, original.st_gid) != 0 && original.st_uid != ::geteuid()) ||
      ::chmod(draft.c_str(), original.st_mode & ALLPERMS) != 0 ||
      ::utimensat(AT_FDCWD, draft.c_str(), times.data(), 0) != 0)
    return reencrypt_failed("keep the file's owner and mode", draft);
  return {};
}

/// The nonce in `head` identifies the version of the file that the draft is a copy of.
result<void> replace_if_unchanged(const std::string& path, const bytes& head, const std::string& draft,
                                  const file_cipher& cipher) {
  const auto lock = cipher.lock_for_replacing();
  if (read_file_head(path) != head) return {};
  // Unlike a rename, an exchange cannot bring back a file that RocksDB has just deleted.
  if (::renameat2(AT_FDCWD, draft.c_str(), AT_FDCWD, path.c_str(), RENAME_EXCHANGE) == 0 || errno == ENOENT) return {};
  // The file system has no exchange. RocksDB deletes an obsolete file again when it finds one.
  if (::rename(draft.c_str(), path.c_str()) == 0) return {};
  return reencrypt_failed("replace the file", path);
}

result<void> reencrypt_file(const keyed_file& file, const std::string& draft, const file_cipher& cipher,
                            pace& throttle) {
  std::ifstream source(file.path, std::ios::binary);
  struct stat original {};
  bytes head(file.key_id.empty() ? 0 : file_cipher::head_size, '\0');
  if (!source.read(head.data(), static_cast<std::streamsize>(head.size())) || ::stat(file.path.c_str(), &original) != 0)
    return reencrypt_failed("read the file", file.path);
  if (file_cipher::key_id_in(head) != file.key_id) return {};
  std::optional<file_cipher::stream> decryption;
  if (!head.empty()) {
    BV_ASSIGN(decryption, cipher.open(head, file.path));
  }
  std::uint64_t offset = 0;
  const auto next_chunk = [&]() -> result<bytes> {
    bytes chunk(std::min(reencrypt_chunk_bytes, file.size_bytes), '\0');
    source.read(chunk.data(), static_cast<std::streamsize>(chunk.size()));
    chunk.resize(static_cast<std::size_t>(source.gcount()));
    if (source.bad() || (decryption && !decryption->apply(offset, chunk.data(), chunk.size())))
      return reencrypt_failed("read the file", file.path);
    offset += chunk.size();
    BV_TRY(throttle.take(chunk.size()));
    return chunk;
  };
  BV_TRY(write_file(draft, &cipher, next_chunk));
  if (head.size() + offset != file.size_bytes)
    return failure(error_kind::unavailable, "disk_failed", "the file changed while it was copied", file.path);
  BV_TRY(copy_attributes(original, draft));
  if (decryption) return replace_if_unchanged(file.path, head, draft, cipher);
  BV_TRY(rename_durably(draft, file.path + encrypted_suffix));
  return ::unlink(file.path.c_str()) == 0 ? result<void>() : reencrypt_failed("remove the file", file.path);
}

}  // namespace

result<std::vector<keyed_file>> list_keyed_files(const std::string& folder) {
  std::vector<keyed_file> files;
  if (is_deleted(folder)) return files;
  std::error_code unlisted, gone;
  for (fs::recursive_directory_iterator entry(folder, unlisted), end; !unlisted && entry != end;
       entry.increment(unlisted)) {
    if (entry->path().filename() == "lost+found") entry.disable_recursion_pending();
    const auto path = entry->path().string();
    const auto size_bytes = entry->file_size(gone);
    if (gone || size_bytes < file_cipher::head_size) continue;
    const auto head = read_file_head(path);
    if (!head && is_deleted(path)) continue;
    if (!head) return failure(error_kind::unavailable, "data_dir_unusable", "cannot read the file", path);
    files.push_back({path, file_cipher::key_id_in(*head), size_bytes});
    if (files.back().key_id.empty() && file_cipher::is_sealed(*head))
      return failure(error_kind::internal, "file_head_damaged", "the header of the encrypted file is damaged", path);
  }
  if (unlisted)
    return failure(error_kind::unavailable, "data_dir_unusable", "cannot list the files: " + unlisted.message(),
                   folder);
  std::ranges::sort(files, {}, &keyed_file::path);
  return files;
}

result<std::uint64_t> reencrypt(std::vector<keyed_file> files, const backup_task& task) {
  BV_ASSERT(task.cipher != nullptr, "re-encryption needs a key");
  const auto keys = task.cipher->key_ids();
  const auto is_draft = [](const keyed_file& file) {
    return fs::path(file.path).filename() == reencryption_draft_name;
  };
  for (const auto& file : files)
    if (is_draft(file)) ::unlink(file.path.c_str());
  std::erase_if(files, [&](const keyed_file& file) {
    const bool is_readable = file.key_id.empty() || std::ranges::count(keys, file.key_id) > 0;
    return is_draft(file) || !is_readable || file.key_id == keys.front();
  });
  std::uint64_t total_bytes = 0;
  for (const auto& file : files) total_bytes += file.size_bytes;
  pace throttle(task);
  throttle.begin("re-encrypt", total_bytes);
  for (const auto& file : files) {
    const auto folder = fs::path(file.path).parent_path();
    const auto draft = (folder / reencryption_draft_name).string();
    ::unlink(draft.c_str());  // one that ends within its header is not listed
    BV_TRY(check_space_for_draft(folder, file.size_bytes));
    const auto replaced = reencrypt_file(file, draft, *task.cipher, throttle);
    // After an exchange the draft is the original, which must stay until the exchange is durable.
    BV_TRY(sync_folder(folder.string()));
    ::unlink(draft.c_str());
    if (!replaced && !is_deleted(file.path)) return failure(replaced.error());
  }
  throttle.end();
  return files.size();
}

}  // namespace bv::storage
