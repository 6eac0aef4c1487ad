#include "protocols/s3/archive.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <system_error>

#include "base/schema/validation.hpp"
#include "storage/backup/digest_stream.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/manifest.hpp"
#include "storage/backup/pace.hpp"

namespace bv::s3 {
namespace {

std::vector<storage::backup_file> files_in(const storage::backup_manifest& manifest) {
  auto files = manifest.files;
  files.insert(files.end(), manifest.beside.begin(), manifest.beside.end());
  return files;
}

stored_backup complete_backup(const std::string& name, const storage::backup_manifest& manifest) {
  stored_backup backup{name, backup_state::complete, manifest.created_at, storage::size_of(manifest)};
  backup.epoch = manifest.epoch;
  backup.region = manifest.region;
  backup.log_id = manifest.log_id();
  for (const auto& shard : manifest.shards) {
    backup.events += shard.last_offset.value;
    backup.epoch = std::max(backup.epoch, storage::epoch_of(shard.last_term));
  }
  return backup;
}

stored_backup unavailable_backup(const std::string& name, const error& problem) {
  auto time_text = name.substr(0, name.find('-'));
  time_text.insert(13, ":").insert(11, ":").insert(6, "-").insert(4, "-");  // 20261121T080000 becomes RFC 3339
  return {.name = name,
          .state = backup_state::unavailable,
          .time = parse_rfc3339(time_text).value_or(timestamp{}),
          .problem = problem};
}

tl::unexpected<error> damaged_backup_file(const char* reason, const std::string& file) {
  return failure(error_kind::internal, "backup_damaged", std::string("a file of the backup ") + reason, file);
}

tl::unexpected<error> download_write_failure(const std::string& path) {
  const int number = errno;
  return failure(error_kind::unavailable, number == ENOSPC ? "disk_full" : "disk_failed",
                 "cannot write the download: " + std::generic_category().message(number), path);
}

/// Creates the folders, and deletes all but the regular files that the manifest lists. A stray write-ahead log of another
/// backup would otherwise be opened with this one.
result<void> prepare_download_folder(const std::string& folder, const std::vector<storage::backup_file>& files) {
  namespace fs = std::filesystem;
  std::set<fs::path> wanted;
  for (const auto& file : files) wanted.insert(fs::path(folder) / file.name);
  std::set<fs::path> directories{folder, fs::path(folder) / "log"};
  for (const auto& path : wanted) directories.insert(path.parent_path());
  for (const auto& directory : directories) {
    std::error_code code;
    if (!fs::exists(directory, code)) BV_TRY(storage::make_folder(directory.string()));
    for (fs::directory_iterator entry(directory, code), end; !code && entry != end; entry.increment(code)) {
      const auto& path = entry->path();
      const auto status = entry->symlink_status(code);
      const bool is_kept =
          directories.contains(path) ? fs::is_directory(status) : fs::is_regular_file(status) && wanted.contains(path);
      if (!is_kept) fs::remove_all(path, code);
      if (code) break;
    }
    if (code)
      return failure(error_kind::unavailable, "disk_failed", "cannot clear an earlier download: " + code.message(),
                     directory.string());
  }
  return {};
}

/// Adds the first `size_bytes` of a file to the digest.
result<void> digest_prefix(const std::string& path, std::uint64_t size_bytes, storage::digest_stream& digest,
                           storage::pace& pace) {
  constexpr std::uint64_t piece_size_bytes = std::uint64_t{1} << 20;
  std::ifstream input(path, std::ios::binary);
  bytes piece;
  for (std::uint64_t offset = 0; offset < size_bytes; offset += piece.size()) {
    piece.resize(std::min(piece_size_bytes, size_bytes - offset));
    if (!input.read(piece.data(), static_cast<std::streamsize>(piece.size())))
      return failure(error_kind::unavailable, "disk_failed", "cannot read an earlier download", path);
    digest.add(piece);
    BV_TRY(pace.take(piece.size()));
  }
  return {};
}

/// Reads a file piece by piece, and returns the last piece only if the whole file matches its checksum.
class checked_file_reader {
 public:
  checked_file_reader(const std::string& path, const storage::backup_file& file, storage::pace& pace)
      : input_(path, std::ios::binary), file_(file), pace_(pace), remaining_bytes_(file.size) {}

  [[nodiscard]] std::uint64_t size_bytes() const { return file_.size; }
  [[nodiscard]] bool is_at_end() const { return remaining_bytes_ == 0; }

  result<bytes> next(std::uint64_t size_bytes_max) {
    bytes piece(std::min(remaining_bytes_, size_bytes_max), '\0');
    BV_TRY(pace_.take(piece.size()));
    if (!input_.read(piece.data(), static_cast<std::streamsize>(piece.size())))
      return failure(error_kind::unavailable, "disk_failed", "cannot read a file of the backup", file_.name);
    digest_.add(piece);
    remaining_bytes_ -= piece.size();
    if (is_at_end() && digest_.value() != file_.digest)
      return damaged_backup_file("does not match its checksum", file_.name);
    return piece;
  }

 private:
  std::ifstream input_;
  const storage::backup_file& file_;
  storage::pace& pace_;
  storage::digest_stream digest_;
  std::uint64_t remaining_bytes_;
};

result<void> upload_in_parts(object_store& target, const multipart_upload& upload, checked_file_reader& reader,
                             std::uint64_t part_size_bytes) {
  std::vector<std::string> etags;
  while (!reader.is_at_end()) {
    BV_ASSIGN(const auto part, reader.next(part_size_bytes));
    BV_ASSIGN(auto etag, target.put_part(upload, etags.size() + 1, part));
    etags.push_back(std::move(etag));
  }
  return target.complete_upload(upload, etags, reader.size_bytes());
}

}  // namespace

std::string backup_name(timestamp time, std::string_view suffix) {
  auto name = to_basic_time(time);
  const auto milliseconds = std::to_string(1000 + time.ns / 1'000'000 % 1000).substr(1);
  return name.insert(name.size() - 1, "." + milliseconds).append("-").append(suffix);
}

bool is_backup_name(std::string_view name) {
  static const schema::pattern valid(R"([0-9]{8}T[0-9]{6}\.[0-9]{3}Z-[0-9a-f]{8})");
  return valid.matches(name);
}

archive::archive(std::unique_ptr<object_store> store, const std::string& prefix, std::uint64_t part_size_bytes)
    : store_(std::move(store)), prefix_(prefix.empty() ? "" : prefix + "/"), part_size_bytes_(part_size_bytes) {}

std::string archive::key_of(const std::string& name, const std::string& file) const {
  return prefix_ + name + "/" + file;
}

result<std::vector<std::string>> archive::names() {
  BV_ASSIGN(auto folders, store_->list_folders(prefix_));
  std::erase_if(folders, [](const std::string& name) { return !is_backup_name(name); });
  // Retention counts backups, so a name that two pages repeat must not count twice.
  std::ranges::sort(folders);
  folders.erase(std::unique(folders.begin(), folders.end()), folders.end());
  return folders;
}

result<stored_backup> archive::read_summary(const std::string& name) {
  const auto text = store_->get(key_of(name, storage::manifest_name));
  if (!text && text.error().kind == error_kind::not_found) return stored_backup{name, backup_state::incomplete};
  if (!text && text.error().code.starts_with("s3_")) return unavailable_backup(name, text.error());
  if (!text) return failure(text.error());
  const auto manifest = storage::parse_manifest(*text);
  return manifest ? complete_backup(name, *manifest) : stored_backup{name, backup_state::unreadable};
}

result<std::vector<stored_backup>> archive::list() {
  BV_ASSIGN(const auto all_names, names());
  std::vector<stored_backup> backups;
  for (const auto& name : all_names) {
    BV_ASSIGN(auto backup, read_summary(name));
    if (backup.state == backup_state::complete)
      if (const auto added = add_head(backup); !added) backup = unavailable_backup(name, added.error());
    if (backup.state != backup_state::complete) {
      // This fails too if the whole storage is unavailable, and not only this backup.
      BV_ASSIGN(const auto objects, store_->list_objects(key_of(name, "")));
      // Servers that store objects in directories still list a directory whose objects were deleted.
      if (objects.empty()) continue;
      for (const auto& object : objects) {
        backup.size_bytes += object.size_bytes;
        if (!backup.problem) backup.time = std::max(backup.time, object.modified_at);
      }
    }
    backups.push_back(std::move(backup));
  }
  return backups;
}

result<std::optional<stored_backup>> archive::newest(timestamp now, std::uint64_t epoch_min,
                                                     const std::function<bool(const stored_backup&)>& is_ignored) {
  BV_ASSIGN(const auto all_names, names());
  bool is_before_epoch = false;  // the epoch of an unavailable backup is taken to be that of the next readable one
  for (auto name = all_names.rbegin(); name != all_names.rend(); ++name) {
    BV_ASSIGN(auto backup, read_summary(*name));
    if (backup.state == backup_state::incomplete || (is_ignored && is_ignored(backup))) continue;
    if (backup.state == backup_state::complete) is_before_epoch = backup.epoch < epoch_min;
    if (is_before_epoch && backup.state != backup_state::unreadable) continue;
    if (*name > backup_name(now + clock_skew_max, ""))
      return failure(error_kind::conflict, "backup_in_future",
                     "the newest backup is dated in the future; this machine's clock or the uploader's was wrong",
                     key_of(*name, ""));
    return std::optional(std::move(backup));
  }
  return std::optional<stored_backup>();
}

result<void> archive::upload_file(const std::string& path, const std::string& key, const storage::backup_file& file,
                                  storage::pace& pace) {
  if (file.size <= part_size_bytes_) {
    BV_ASSIGN(const auto content, checked_file_reader(path, file, pace).next(part_size_bytes_));
    return store_->put(key, content);
  }
  for (unsigned uploads = 1;; ++uploads) {
    checked_file_reader reader(path, file, pace);
    BV_ASSIGN(const auto multipart, store_->start_upload(key));
    auto outcome =
        upload_in_parts(*store_, multipart, reader, std::max(part_size_bytes_, file.size / upload_parts_max + 1));
    if (outcome) return outcome;
    static_cast<void>(store_->abort_upload(multipart));  // if this fails too, prune() aborts it
    if (outcome.error().code != "s3_object_missing" || uploads == file_uploads_max) return outcome;
  }
}

result<void> archive::upload_files(const std::string& folder, const std::string& name,
                                   const storage::backup_manifest& manifest, const storage::backup_task& task) {
  auto files = files_in(manifest);
  // A server that rejects a large request may close the connection before its reason can be read.
  std::ranges::sort(files, {}, &storage::backup_file::size);
  const auto directory = folder + "/";
  storage::pace pace(task);
  pace.begin("upload", storage::size_of(manifest));
  for (const auto& file : files)
    if (const auto key = key_of(name, file.name); uploaded_early_.erase(key) == 0)
      BV_TRY(upload_file(directory + file.name, key, file, pace));
  pace.end();

  // A lifecycle rule or an operator may have deleted an object during a long upload.
  BV_ASSIGN(const auto objects, store_->list_objects(key_of(name, "")));
  std::map<std::string, std::uint64_t> sizes;
  for (const auto& object : objects) sizes[object.key] = object.size_bytes;
  for (const auto& file : files)
    if (const auto stored = sizes.find(key_of(name, file.name)); stored == sizes.end() || stored->second != file.size)
      return damaged_backup_file("is missing from the bucket, or has another size there", file.name);
  return {};
}

result<void> archive::upload_early(const std::string& folder, const std::string& name, const storage::backup_file& file,
                                   const storage::backup_task& task) {
  storage::pace pace(task);
  pace.begin("upload", file.size);
  const auto& key = *uploaded_early_.insert(key_of(name, file.name)).first;
  return upload_file(folder + "/" + file.name, key, file, pace);
}

result<stored_backup> archive::upload(const std::string& folder, const std::string& name,
                                      const storage::backup_task& task,
                                      const std::function<result<void>()>& before_manifest) {
  BV_ASSIGN(auto manifest, storage::read_manifest(folder));
  if (manifest.chain) manifest.chain->has_head = true;
  auto backup = complete_backup(name, manifest);
  auto uploaded = upload_files(folder, name, manifest, task);
  if (uploaded && manifest.chain) uploaded = put_head(name, {std::nullopt, backup.time, backup.events});
  if (uploaded && before_manifest) uploaded = before_manifest();
  if (!uploaded) {
    static_cast<void>(remove(name));  // if this fails too, prune() deletes it
    return failure(uploaded.error());
  }
  // The files stay if this fails: a request that timed out can still take effect, and its manifest needs them.
  BV_TRY(store_->put(key_of(name, storage::manifest_name), storage::to_json(manifest)));
  return backup;
}

result<bool> archive::download_from(std::uint64_t offset, const std::string& key, const std::string& path,
                                    const storage::backup_file& file, storage::pace& pace) {
  storage::digest_stream digest;
  BV_TRY(digest_prefix(path, offset, digest, pace));
  std::ofstream output(path, std::ios::binary | (offset == 0 ? std::ios::trunc : std::ios::app));
  if (!output) return download_write_failure(path);
  for (; offset < file.size; offset += part_size_bytes_) {
    const auto piece_size = std::min(part_size_bytes_, file.size - offset);
    const auto piece = store_->get_range(key, offset, piece_size);
    if (!piece && piece.error().kind == error_kind::not_found) return damaged_backup_file("is missing", key);
    if (!piece) return failure(piece.error());
    if (piece->size() != piece_size) return damaged_backup_file("is truncated", key);
    if (!output.write(piece->data(), static_cast<std::streamsize>(piece_size)).flush())
      return download_write_failure(path);
    digest.add(*piece);
    BV_TRY(pace.take(piece_size));
  }
  return digest.value() == file.digest;
}

result<void> archive::download_file(const std::string& key, const std::string& path, const storage::backup_file& file,
                                    storage::pace& pace) {
  std::error_code missing;
  const std::uint64_t kept_bytes = std::filesystem::file_size(path, missing);
  if (!missing && kept_bytes > 0 && kept_bytes <= file.size) {
    // The kept bytes can be damaged by a crash, or be those of another backup.
    BV_ASSIGN(const bool is_intact, download_from(kept_bytes, key, path, file, pace));
    if (is_intact) return {};
  }
  BV_ASSIGN(const bool is_intact, download_from(0, key, path, file, pace));
  if (!is_intact) return damaged_backup_file("does not match its checksum", key);
  return {};
}

result<void> archive::download(const std::string& name, const std::string& folder, const storage::backup_task& task,
                               std::optional<timestamp> until) {
  const auto text = store_->get(key_of(name, storage::manifest_name));
  if (!text && text.error().kind == error_kind::not_found)
    return failure(error_kind::not_found, "not_a_backup",
                   "there is no manifest.json: the backup does not exist, or its upload did not finish",
                   key_of(name, ""));
  if (!text) return failure(text.error());
  // The parser rejects file names that lead out of the directory.
  BV_ASSIGN(const auto manifest, storage::parse_manifest(*text));
  const auto directory = folder + "/";
  BV_ASSIGN(auto whole, read_chain(name, manifest));
  BV_ASSIGN(const auto chain, storage::chain_until(std::move(whole), manifest, until));
  auto files = files_in(manifest);
  storage::chain_head head{std::nullopt, chain.until};
  for (const auto& [segment, size_bytes] : chain.segments) {
    files.push_back({storage::segments_folder + segment.text(), size_bytes, segment.checksum});
    head.segment = segment;
  }
  BV_TRY(prepare_download_folder(folder, files));
  storage::pace pace(task);
  pace.begin("download", storage::size_of(manifest) + chain.size_bytes());
  for (const auto& file : files) BV_TRY(download_file(key_of(name, file.name), directory + file.name, file, pace));
  pace.end();
  if (storage::needs_head(manifest) || chain.until != manifest.created_at) {
    if (!head.segment) BV_TRY(storage::make_folder(directory + storage::segments_folder));
    BV_TRY(storage::write_file(directory + storage::chain_head_file, head.text(), nullptr));
  }
  return storage::write_file(directory + storage::manifest_name, *text, nullptr);
}

result<void> archive::remove(const std::string& name) {
  BV_TRY(store_->remove(key_of(name, storage::manifest_name)));
  BV_ASSIGN(const auto objects, store_->list_objects(key_of(name, "")));
  for (const auto& object : objects) BV_TRY(store_->remove(object.key));
  return {};
}

result<void> archive::prune(const retention_policy& policy, timestamp now, const prune_listener& listener) {
  if (policy.keep == 0) return {};
  BV_ASSIGN(const auto backups, list());
  for (const auto& backup : backups)
    if (backup.state == backup_state::unavailable && listener.on_unavailable) listener.on_unavailable(backup);
  const auto foreign = std::find_if(backups.rbegin(), backups.rend(),
                                    [&](const stored_backup& backup) { return is_of_another_log(backup, policy); });
  if (foreign != backups.rend() && listener.on_another_log) listener.on_another_log(*foreign);
  result<void> outcome;
  for (const auto& name : expired_backups(backups, policy, now)) {
    auto removed = remove(name);
    if (removed && listener.on_deleted) listener.on_deleted(name);
    if (!removed && removed.error().code != "s3_denied") return removed;
    if (outcome) outcome = std::move(removed);
  }

  BV_ASSIGN(const auto uploads, store_->list_uploads(prefix_));
  for (const auto& multipart : uploads) {
    const auto path = multipart.key.substr(prefix_.size());
    const auto name = path.substr(0, path.find('/'));
    // Not every server reports when an upload started, but the backup's name has that time too.
    if (is_backup_name(name) && name < backup_name(now - upload_abandoned_after, "") &&
        now - multipart.started_at > upload_abandoned_after)
      BV_TRY(store_->abort_upload(multipart));
  }
  return outcome;
}

}  // namespace bv::s3
