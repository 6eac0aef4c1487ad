// In this order: names for all files of one moment while the journal keeps them; then,
// at leisure, their checksums and a look at every batch; the manifest last. What the
// journal's writer notices is one flush of a memtable, as it has every 64 MiB anyway.
#include "storage/backup/back_up.hpp"

#include <algorithm>
#include <filesystem>

#include "base/assert.hpp"
#include "storage/backup/dropped_records.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/walk.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/files/wal.hpp"
#include "storage/rocks/rocks_journal.hpp"

namespace bv::storage {
namespace {

namespace fs = std::filesystem;

class backup {
 public:
  backup(log_db& log, const std::string& folder, const backup_options& options)
      : log_(log), folder_(folder), options_(options), at_(options.task) {}

  result<backup_manifest> make(std::uint16_t shards) {
    BV_TRY(make_folder(files_folder()));
    BV_TRY(log_.with_files([this](const auto& files) { return take(files); }));
    BV_TRY(repair_wal(files_folder(), {options_.task.seam, log_.access_to_files().cipher}, {}));
    BV_TRY(summarize());
    BV_TRY(walk(shards));
    BV_ASSIGN(made_.store, log_.identity());
    return publish_backup(folder_, std::move(made_), options_);
  }

 private:
  [[nodiscard]] std::string files_folder() const { return folder_ + "/log"; }

  /// Names or copies for the files of this moment. Copies of what never changes are summed up on the way.
  result<void> take(const std::vector<live_file>& files) {
    std::uint64_t total = 0;
    for (const auto& file : files) total += file.size;
    at_.begin("copy", total);
    for (const auto& file : files) {
      const auto to = files_folder() + "/" + file.name;
      backup_file entry{"log/" + file.name, 0, {}};
      if (!file.contents.empty()) {
        BV_TRY(write_file(to, file.contents, options_.task.seam));
      } else {
        BV_ASSIGN(const bool linked, link(file, to));
        if (!linked) BV_TRY(copy(file, to, entry));
      }
      made_.files.push_back(std::move(entry));
    }
    std::ranges::sort(made_.files, {}, &backup_file::name);
    return {};
  }

  result<bool> link(const live_file& file, const std::string& to) const {
    if (!file.immutable) return false;
    return link_file(file.path, to, options_.task.seam);
  }

  result<void> copy(const live_file& file, const std::string& to, backup_file& entry) {
    BV_ASSIGN(const auto sum, copy_file(file.path, to, file.size, at_));
    if (file.immutable) entry = {entry.name, sum.size, sum.digest};
    return {};
  }

  /// Of links, and of the write-ahead log, whose torn tail is cut by now.
  result<void> summarize() {
    for (auto& file : made_.files) {
      if (file.size != 0) continue;
      BV_ASSIGN(const auto sum, digest_file(folder_ + "/" + file.name, at_));
      file.size = sum.size;
      file.digest = sum.digest;
    }
    at_.end();
    return {};
  }

  result<void> walk(std::uint16_t shards) {
    store_options how;
    how.folder = folder_;
    how.shards = shards;
    how.cipher = log_.access_to_files().cipher;
    BV_ASSIGN(const auto copied, log_db::open_to_read(how));
    at_.begin("check", size_of(made_));
    made_.chain = chain_anchor{{}, how.cipher != nullptr};
    dropped_records dropped;
    std::vector<restored_shard> ends;
    for (std::uint16_t i = 0; i < shards; ++i) {
      BV_ASSIGN(const auto fed, copied->read_cursor(feed_cursor, shard_id{i}));
      if (fed.value != 0)
        return failure(error_kind::unavailable, "shard_not_held",
                       "this node's files lack a shard, which only its replicas have; make the backup again",
                       "shard " + std::to_string(i));
      const auto through = options_.through.empty() ? copied->bounds(shard_id{i}).last : options_.through.at(i);
      auto& stamp = made_.chain->stamps.emplace_back();
      BV_ASSIGN(const auto extent, walk_shard(*copied, shard_id{i}, through, at_, [&](const batch_reader& batch) {
                  dropped.see(shard_id{i}, batch);
                  if (!batch.is_control()) stamp = batch.written_at();
                }));
      if (options_.cut && extent.last < options_.cut->last.at(i)) return missing_batch(shard_id{i}, extent.last.next());
      ends.push_back({extent.last, extent.last_offset, extent.last_term});
      made_.shards.push_back(extent);
    }
    at_.end();
    if (dropped.check(ends)) return {};
    return failure(error_kind::unavailable, "events_dropped",
                   "retention dropped events while the backup started; make the backup again");
  }

  log_db& log_;
  const std::string& folder_;
  const backup_options& options_;
  pace at_;
  backup_manifest made_;
};

/// Makes the folder if need be; `made` says whether.
result<void> prepare(const std::string& folder, bool& made) {
  std::error_code code;
  made = fs::create_directories(folder, code);
  if (!code && !fs::is_empty(folder, code))
    return failure(error_kind::conflict, "backup_folder_not_empty",
                   "the backup directory is not empty; choose an empty or new one", folder);
  if (code)
    return failure(error_kind::unavailable, "disk_failed", "cannot create the backup directory: " + code.message(),
                   folder);
  return {};
}

}  // namespace

std::vector<backup_file> summaries_of(const std::vector<small_file>& files) {
  std::vector<backup_file> summaries;
  for (const auto& file : files) summaries.push_back({file.name, file.content.size(), hash128(file.content)});
  return summaries;
}

result<void> check_outside_data_dir(const std::string& folder, const std::string& data_dir) {
  std::error_code code;
  const auto inner = fs::weakly_canonical(folder, code), outer = fs::weakly_canonical(data_dir, code);
  const auto [end, unused] = std::mismatch(outer.begin(), outer.end(), inner.begin(), inner.end());
  if (end != outer.end()) return {};
  return failure(error_kind::invalid, "backup_inside_data_dir",
                 "the backup directory must be outside the data directory", folder);
}

result<backup_manifest> back_up(const store& running, const std::string& folder, const backup_options& options) {
  auto* const journal = dynamic_cast<rocks_journal*>(running.log.get());
  if (!journal)
    return failure(error_kind::invalid, "backup_unsupported", "only a store on real files can be backed up");
  auto& log = journal->database();
  BV_ASSERT(options.through.empty() || options.through.size() == log.shards(), "a backup needs a limit for each shard");
  for (std::uint16_t i = 0; i < log.shards(); ++i)
    if (log.bounds(shard_id{i}).first > log_index{1})
      return failure(error_kind::invalid, "beginning_dropped",
                     "retention dropped the beginning of the log; the derived store cannot be rebuilt",
                     "shard " + std::to_string(i));
  return in_backup_folder(folder, options.beside, [&] { return backup(log, folder, options).make(log.shards()); });
}

result<backup_manifest> in_backup_folder(const std::string& folder, const std::vector<small_file>& beside,
                                         const std::function<result<backup_manifest>()>& make) {
  bool made = false;
  BV_TRY(prepare(folder, made));
  auto outcome = make();
  if (outcome) return outcome;
  std::error_code ignored;
  fs::remove_all(folder + "/log", ignored);
  fs::remove_all(folder + "/" + backup_work_folder, ignored);
  fs::remove(folder + "/" + manifest_name + ".part", ignored);
  for (const auto& file : beside) fs::remove(folder + "/" + file.name, ignored);
  if (made) fs::remove(folder, ignored);
  return outcome;
}

result<backup_manifest> publish_backup(const std::string& folder, backup_manifest made, const backup_options& options) {
  made.created_at = options.created_at;
  made.program = options.program;
  made.replicated = !options.through.empty();
  made.cut = options.cut;
  made.region = options.region;
  made.epoch = options.epoch;
  made.cluster = options.cluster;
  made.beside = summaries_of(options.beside);
  for (const auto& file : options.beside) BV_TRY(write_file(folder + "/" + file.name, file.content, options.task.seam));
  BV_TRY(sync_folder(folder + "/log"));
  const auto path = folder + "/" + manifest_name;
  BV_TRY(write_file(path + ".part", to_json(made), options.task.seam));
  BV_TRY(rename_durably(path + ".part", path));
  const auto parent = fs::path(folder).parent_path().string();
  BV_TRY(sync_folder(parent.empty() ? "." : parent));
  return made;
}

}  // namespace bv::storage
