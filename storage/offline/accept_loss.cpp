#include "storage/offline/accept_loss.hpp"

#include <algorithm>
#include <filesystem>

#include "storage/backup/cursors.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/files.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "storage/rocks/files/wal.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {
namespace {

result<void> try_to_open(store_options on_disk) {
  {
    BV_ASSIGN(const auto lock, folder_lock::take(on_disk.folder));
    BV_ASSIGN(const auto survey, check_directory(on_disk));
    BV_ASSIGN(const auto log, log_db::open(on_disk, &survey.required));
    on_disk.shards = log->shards();
  }
  BV_ASSIGN(auto opened, open_rocks_store(on_disk));
  return opened.close();
}

result<void> check_is_damaged_single_node(const loss_options& options) {
  const store_options on_disk{.folder = options.data_dir, .shards = 0, .catches_up = false, .cipher = options.cipher};
  BV_ASSIGN(const auto survey, survey_directory(on_disk));
  if (survey.facts.log_is_replicated || survey.facts.log_is_passive || survey.facts.has_region_record ||
      may_exist(options.data_dir + "/cluster.json"))
    return failure(error_kind::conflict, "detach_required",
                   "this data directory belongs to a cluster or a region, whose other nodes may have the lost events: "
                   "replace this node instead. If no other copy is left, pass --detach",
                   options.data_dir);
  const auto opened = try_to_open(on_disk);
  if (opened) return failure(error_kind::conflict, "nothing_lost", "the log opens without an error", options.data_dir);
  return opened.error().code == "journal_corrupt" ? result<void>{} : opened;
}

/// Without its whole MANIFEST, RocksDB would delete the table files that it does not know.
result<void> check_manifest_is_whole(const loss_options& options, const file_sizes& required) {
  const auto folder = options.data_dir + "/log/";
  BV_TRY(check_log_file(folder + "CURRENT", 1, options.cipher.get()));
  BV_ASSIGN(const auto version, read_log_version(options.data_dir, options.cipher.get()));
  const auto entry = required.find(version.manifest);
  return check_log_file(folder + version.manifest, entry == required.end() ? 1 : entry->second, options.cipher.get());
}

result<void> copy_wal_files(const std::string& log_folder, const std::filesystem::path& target) {
  BV_TRY(make_folder(target));
  std::error_code code;
  for (std::filesystem::directory_iterator entry(log_folder, code), end; !code && entry != end; entry.increment(code))
    if (entry->path().extension() == ".log" &&
        !std::filesystem::copy_file(*entry, target / entry->path().filename(), code))
      break;
  if (code) return failure(error_kind::unavailable, "disk_failed", "cannot copy a file: " + code.message(), target);
  return {};
}

/// As a restore does: no cursor stays ahead of the log, and no event ID is used again.
result<remaining_log> begin_new_epoch(log_db& log, timestamp now) {
  remaining_log remaining;
  std::vector<restored_shard> ends;
  term_number highest;
  for (shard_id shard{0}; shard.value < log.shards(); shard = shard.next()) {
    const auto bounds = log.bounds(shard);
    BV_ASSIGN(const auto state, log.read_hard_state(shard));
    highest = std::max({highest, state.term, bounds.last_term});
    ends.push_back({bounds.last, bounds.last_offset, bounds.last_term});
    remaining.events += bounds.last_offset.value;
    bytes data;
    for (auto index = bounds.last; index >= bounds.first; --index.value) {
      BV_ASSIGN(const auto batch, log.batch_at(shard, index, data));
      remaining.last_write = std::max(remaining.last_write, batch.written_at());
      if (!batch.is_control()) break;
    }
  }
  const auto dropped_from = remaining.last_write + duration{1};
  BV_ASSIGN(auto cursors, log.cursors([&](std::string_view name) { return affects_restore(name, dropped_from); }));
  log.begin();
  for (const auto& [name, shard, offset] : restored_cursors(std::move(cursors), ends, dropped_from))
    offset.value == 0 ? log.erase_cursor(name, shard) : log.put_cursor(name, shard, offset);
  for (shard_id shard{0}; shard.value < log.shards(); shard = shard.next())
    log.put_hard_state(shard, {term_after_restore(highest, now), 0});
  BV_TRY(log.write(true));
  BV_TRY(log.flush());
  return remaining;
}

result<remaining_log> salvage_directory(const loss_options& options) {
  const auto& data_dir = options.data_dir;
  const store_options on_disk{.folder = data_dir, .shards = 0, .cipher = options.cipher};
  BV_ASSIGN(const auto survey, survey_directory(on_disk));
  BV_TRY(check_manifest_is_whole(options, survey.required.files));
  if (const auto intact = log_db::open_in_use(on_disk)) BV_TRY(check_holds_all_shards(**intact, (*intact)->shards()));
  const auto aside = data_dir + "/set-aside-" + std::to_string(options.now.ns);
  BV_TRY(copy_wal_files(data_dir + "/log", aside));
  BV_TRY(mark_log(data_dir, log_mark::salvaging, true));
  BV_TRY(cut_wal_at_loss(data_dir + "/log", {nullptr, options.cipher}, survey.required.files));
  BV_TRY(remove_inventory(data_dir));
  BV_ASSIGN(const auto log, log_db::open(on_disk));
  BV_TRY(check_holds_all_shards(*log, log->shards()));
  BV_ASSIGN(auto remaining, begin_new_epoch(*log, options.now));
  for (const auto* name : {"/derived", "/cluster.json", "/region"})
    if (may_exist(data_dir + name)) BV_TRY(rename_durably(data_dir + name, aside + name));
  BV_TRY(sync_folder(data_dir));
  for (const auto mark : {log_mark::member, log_mark::passive, log_mark::salvaging})
    BV_TRY(mark_log(data_dir, mark, false));
  remaining.set_aside = aside;
  return remaining;
}

}  // namespace

result<remaining_log> accept_loss(const loss_options& options) {
  if (!may_exist(options.data_dir + "/LOCK"))
    return failure(error_kind::invalid, "data_dir_unknown", "this is not the data directory of a node",
                   options.data_dir);
  if (!options.detaches) BV_TRY(check_is_damaged_single_node(options));
  BV_ASSIGN(const auto lock, folder_lock::take(options.data_dir));
  auto remaining = salvage_directory(options);
  if (!remaining && remaining.error().code == "journal_corrupt")
    remaining.error().message += ". The log cannot be used: restore a backup, or start with an empty data directory";
  return remaining;
}

}  // namespace bv::storage
