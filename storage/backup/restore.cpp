#include "storage/backup/restore.hpp"

#include <algorithm>
#include <filesystem>

#include "storage/backup/causes.hpp"
#include "storage/backup/dropped_records.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/moments.hpp"
#include "storage/backup/restore_point.hpp"
#include "storage/backup/verify.hpp"
#include "storage/rocks/files/folder_lock.hpp"

namespace bv::storage {
namespace {

namespace fs = std::filesystem;

result<void> check_through(const backup_manifest& backup, const std::vector<event_offset>& through) {
  if (through.size() != backup.shards.size())
    return failure(
        error_kind::invalid, "shards_changed",
        "the backup has " + std::to_string(backup.shards.size()) + " shards, not " + std::to_string(through.size()));
  for (std::size_t i = 0; i < through.size(); ++i)
    if (through[i] > backup.shards[i].last_offset)
      return failure(error_kind::invalid, "beyond_backup",
                     "the backup ends at offset " + std::to_string(backup.shards[i].last_offset.value) + ", before " +
                         std::to_string(through[i].value),
                     "shard " + std::to_string(i));
  return {};
}

/// Who asks for a later moment would miss what was written between, and not know.
result<void> check_until(const backup_manifest& backup, timestamp until) {
  if (until <= backup.created_at) return {};
  return failure(error_kind::invalid, "beyond_backup",
                 "the backup was made at " + to_rfc3339(backup.created_at) + ", before " + to_rfc3339(until) +
                     ": use a later backup, or omit --until to restore all of it");
}

/// Finds where each shard is cut while the backup is verified.
class cutter {
 public:
  explicit cutter(const restore_options& options) : options_(options) {}

  void see(shard_id shard, const batch_reader& batch) {
    if (shard.value >= cuts_.size()) cuts_.resize(shard.value + std::size_t{1});
    auto& cut = cuts_[shard.value];
    if (cut.reached) return;
    cut.reached = is_later(shard, batch);
    if (cut.reached && has_earlier_part(shard, batch)) cut.kept.last = cut.kept.last.next();
    if (!cut.reached) cut.kept = {batch.index(), event_offset{batch.next_offset().value - 1}, batch.term()};
  }

  std::vector<restored_shard> shards(const backup_manifest& backup) {
    cuts_.resize(backup.shards.size());
    std::vector<restored_shard> kept;
    for (const auto& cut : cuts_) kept.push_back(cut.kept);
    return kept;
  }

 private:
  bool is_later(shard_id shard, const batch_reader& batch) const {
    if (options_.through && epoch_of(batch.term()) > options_.through_epoch) return true;
    if (options_.through && shard.value < options_.through->size() && batch.event_count() > 0 &&
        batch.next_offset() > (*options_.through)[shard.value].next())
      return true;
    // Control batches have no time of their own: they say 0.
    return options_.until && batch.written_at() > *options_.until;
  }

  /// The shard then ends within the range record, which dropped_records rejects.
  bool has_earlier_part(shard_id shard, const batch_reader& batch) const {
    if (!batch.is_range()) return false;
    if (options_.until && batch.range().first_written_at > *options_.until) return false;
    return !options_.through || (epoch_of(batch.term()) <= options_.through_epoch &&
                                 batch.first_offset() <= options_.through->at(shard.value));
  }

  struct cut {
    bool reached = false;
    restored_shard kept;
  };
  const restore_options& options_;
  std::vector<cut> cuts_;
};

result<void> check_target(const fs::path& data_dir) {
  std::error_code code;
  if (!fs::exists(data_dir, code)) return {};
  if (!fs::is_directory(data_dir, code) || !fs::is_empty(data_dir, code))
    return failure(error_kind::conflict, "data_dir_not_empty",
                   "the data directory is not empty; restore into an empty or new one", data_dir.string());
  // A mount point can't be replaced by a folder that has its name.
  BV_ASSIGN(const bool mounted, is_mount_point(data_dir.string()));
  if (mounted)
    return failure(error_kind::invalid, "data_dir_is_mount_point",
                   "a file system is mounted here; restore into a subdirectory, and use that as data_dir",
                   data_dir.string());
  return {};
}

result<void> copy_files(const std::string& backup, const backup_manifest& of, const std::string& to,
                        const backup_task& task) {
  BV_TRY(make_folder(to + "/log"));
  pace at(task);
  at.begin("copy", size_of(of));
  for (const auto* files : {&of.files, &of.beside})
    for (const auto& file : *files) {
      BV_ASSIGN(const auto copied, copy_file(backup + "/" + file.name, to + "/" + file.name, file.size, at));
      if (copied.digest != file.digest)
        return failure(error_kind::internal, "backup_damaged", "a file of the backup changed while it was restored",
                       file.name);
    }
  return sync_folder(to + "/log");
}

result<void> cut_shards(log_db& log, const restore_plan& plan, timestamp now) {
  BV_ASSIGN(const auto term, restored_term(log, now));
  for (std::uint16_t i = 0; i < log.shards(); ++i) {
    const shard_id shard{i};
    if (plan.shards[i].last < log.bounds(shard).last) log.erase_from(shard, plan.shards[i].last.next());
    log.put_hard_state(shard, {term, 0});
  }
  return {};
}

/// Makes the copied log end where the plan says.
result<void> cut_log(const std::string& folder, const restore_plan& plan, const restore_options& options) {
  store_options how;
  how.folder = folder;
  how.shards = static_cast<std::uint16_t>(plan.shards.size());
  how.seam = options.task.seam;
  how.cipher = options.task.cipher;
  {
    BV_ASSIGN(const auto log, log_db::open(how));
    log->begin();
    BV_ASSIGN(const auto cursors, cursors_after_restore(*log, plan, options.extension.get()));
    for (const auto& [name, shard, offset] : cursors) log->put_cursor(name, shard, offset);
    BV_TRY(cut_shards(*log, plan, options.now));
    BV_TRY(log->write(true));
    BV_TRY(log->flush());
  }
  BV_ASSIGN(const auto log, log_db::open_to_read(how));
  for (std::uint16_t i = 0; i < how.shards; ++i) {
    const auto found = log->bounds(shard_id{i});
    if (found.last != plan.shards[i].last || (found.last.value != 0 && found.last_offset != plan.shards[i].last_offset))
      return failure(error_kind::internal, "restore_failed",
                     "the restored log ends at batch " + std::to_string(found.last.value) + " instead of " +
                         std::to_string(plan.shards[i].last.value),
                     "shard " + std::to_string(i));
  }
  return {};
}

result<void> make_consistent(log_db& log, restore_plan& plan, const restore_options& options);

result<void> check_causes(log_db& log, restore_plan plan, restore_options options) {
  BV_ASSIGN(const auto orphans, find_orphans(log, plan.shards, options));
  if (orphans.empty()) return {};
  const auto requested = plan.events();
  options.policy = cut_policy::latest_consistent;
  BV_TRY(make_consistent(log, plan, options));
  return failure(error_kind::conflict, "backup_inconsistent",
                 "the backup holds an effect without its cause: " + orphans.front().description +
                     ". `bv admin restore --consistent` restores the latest consistent cut, which has " +
                     std::to_string(plan.events()) + " of these " + std::to_string(requested) + " events",
                 "shard " + std::to_string(orphans.front().shard.value));
}

/// Moves the requested ends of the shards back to a consistent cut, as far as the policy allows.
result<void> make_consistent(log_db& log, restore_plan& plan, const restore_options& options) {
  const bool to_cut = plan.backup.cut && options.policy == cut_policy::latest_consistent;
  std::vector<left_out> unwanted;
  for (std::uint16_t i = 0; i < log.shards(); ++i) {
    const auto last = to_cut ? plan.backup.cut->last[i] : plan.backup.shards[i].last;
    BV_ASSIGN(plan.shards[i], ending_at(log, shard_id{i}, std::min(plan.shards[i].last, last)));
    unwanted.push_back({plan.shards[i].last.next(), last});
  }
  // An effect has a later stamp than its cause, so all shards end before the earliest batch that is left out.
  BV_ASSIGN(const auto time, first_left_out(log, unwanted));
  if (time) BV_TRY(cut_before(log, plan.shards, *time));
  // An earlier point is checked in any backup: it may lie among batches that were stamped by plain wall clocks.
  if (options.policy == cut_policy::as_is || (!time && (to_cut || plan.backup.is_consistent_cut()))) return {};
  if (options.policy == cut_policy::check) return check_causes(log, plan, options);
  BV_ASSIGN(plan.shards, latest_consistent_cut(log, plan.shards, options));
  return {};
}

/// Extends a plan that was cut by stamps to the point that the records' wall times give.
result<void> correct_for_clock(log_db& log, restore_plan& plan, const restore_options& options,
                               const restore_point_finder& point) {
  if (const auto stamp = point.later_stamp()) {
    auto ends = plan.shards;
    for (std::size_t i = 0; i < ends.size(); ++i) ends[i].last = plan.backup.shards[i].last;
    BV_TRY(cut_before(log, ends, *stamp + duration{1}));
    if (point.is_ambiguous()) {
      const auto text = [&](const auto& shards) {
        return options.cursor_text ? options.cursor_text(shards) : "CURSOR";
      };
      return failure(error_kind::invalid, "restore_point_ambiguous",
                     "a clock was set back, so the log passes this time twice. If the clock was ahead before that, "
                     "use --through " +
                         text(ends) + "; if it was behind afterwards, use --through " + text(plan.shards));
    }
    plan.shards = std::move(ends);
    plan.clock_warning = "a clock was ahead before this point, so some restored events show a later time";
  }
  if (point.may_omit())
    plan.clock_warning =
        "a clock was wrong, so some events that are left out may have been written before this time. To include "
        "them, use a later time or --through";
  return {};
}

}  // namespace

result<std::vector<stored_cursor>> cursors_after_restore(log_db& log, const restore_plan& plan,
                                                         backup_extension* extension) {
  const auto& backup = extension ? extension->base() : plan.backup;  // the log has its cursors
  const auto& cut = backup.cut;
  BV_ASSIGN(auto dropped_from, first_beyond(log, plan.shards));
  if (backup.replicated) {
    // A node of a cluster may hear of a cursor before it has the batches with the effects.
    const auto end = cut ? cut->time + duration{1} : backup.created_at;
    dropped_from = std::min(dropped_from.value_or(end), end);
  }
  BV_ASSIGN(auto cursors, log.cursors([&](auto name) { return affects_restore(name, dropped_from); }));
  const bool has_whole_cut =
      cut && std::ranges::equal(cut->last, plan.shards, std::less_equal{}, {}, &restored_shard::last);
  std::vector<stored_cursor> confirmed;
  if (extension) {
    BV_ASSIGN(confirmed, extension->confirmed_cursors(log, plan.shards));
  }
  if (confirmed.empty() && has_whole_cut) confirmed = cut->cursors;
  auto limits = plan.shards;
  // Cursors that count batches describe the backup's files, not what an extension has put in their place.
  for (std::size_t i = 0; i < limits.size(); ++i) limits[i].last = std::min(limits[i].last, backup.shards[i].last);
  if (dropped_from && confirmed.empty()) {
    const bool has_history = (cut || !backup.replicated) && cursor_history_covers(cursors, *dropped_from);
    const auto without_history = shards_held_after(cursors, *dropped_from);
    auto earlier = plan.shards;
    if (!has_history || !without_history.empty())
      BV_TRY(cut_before(log, earlier, *dropped_from - subscriptions_set_back));
    for (shard_id shard; shard.value < limits.size(); shard = shard.next())
      if (!has_history || without_history.contains(shard))
        limits[shard.value].last_offset = earlier[shard.value].last_offset;
  }
  return restored_cursors(std::move(cursors), limits, dropped_from, confirmed);
}

result<term_number> restored_term(log_db& log, timestamp now) {
  term_number highest;
  for (std::uint16_t i = 0; i < log.shards(); ++i) {
    BV_ASSIGN(const auto state, log.read_hard_state(shard_id{i}));
    highest = std::max({highest, state.term, log.bounds(shard_id{i}).last_term});
  }
  return term_after_restore(highest, now);
}

result<void> clear_restore(const std::string& folder, const backup_manifest& backup) {
  std::vector<std::string> names{"log", drill_file, primary_region_file};
  for (const auto& file : backup.beside) names.push_back(file.name);
  for (const auto& name : names) {
    std::error_code code;
    fs::remove_all(folder + "/" + name, code);
    if (code)
      return failure(error_kind::unavailable, "disk_failed", "can't remove it: " + code.message(), folder + "/" + name);
  }
  return {};
}

result<restore_plan> plan_restore_in(const std::string& backup, const restore_options& options,
                                     const std::string& copy) {
  const auto& extension = options.extension;
  std::optional<restore_point_finder> point;
  if (options.through || options.until) {
    BV_ASSIGN(const auto manifest, extension ? result<backup_manifest>(extension->extended()) : read_manifest(backup));
    if (options.through) BV_TRY(check_through(manifest, *options.through));
    if (options.until) BV_TRY(check_until(manifest, *options.until));
    if (!options.through) point.emplace(*options.until, manifest.created_at);
  }
  cutter cuts(options);
  restore_plan plan;
  dropped_records dropped;
  bool has_epoch = options.through_epoch == 0;
  const batch_watcher see = [&](shard_id shard, const batch_reader& batch) {
    cuts.see(shard, batch);
    if (point && !batch.is_control()) point->add(shard, batch.written_at(), wall_time_of(batch));
    dropped.see(shard, batch);
    has_epoch = has_epoch || epoch_of(batch.term()) == options.through_epoch;
  };
  BV_ASSIGN(plan.backup, verify_backup(backup, options.task, see));
  if (extension) {
    if (!copy.empty()) BV_TRY(copy_files(backup, plan.backup, copy, options.task));
    BV_TRY(extension->apply(copy, options.task, see));
    plan.backup = extension->extended();
  }
  if (!has_epoch) return failure(foreign_epoch(options.through_epoch));
  plan.shards = cuts.shards(plan.backup);
  if (extension && copy.empty() && plan.backup.is_consistent_cut())
    return dropped.check(plan.shards).map([&] { return plan; });
  store_options how;
  how.folder = copy.empty() ? backup : copy;
  how.shards = static_cast<std::uint16_t>(plan.shards.size());
  how.cipher = options.task.cipher;
  BV_ASSIGN(const auto log, log_db::open_to_read(how));
  if (point) BV_TRY(correct_for_clock(*log, plan, options, *point));
  BV_TRY(make_consistent(*log, plan, options));
  BV_TRY(dropped.check(plan.shards));
  if (options.until && plan.events() == 0 && plan.events_left_out() > 0)
    return failure(
        error_kind::invalid, "before_backup",
        "all events of the backup are later than " + to_rfc3339(*options.until) + ": nothing would be restored");
  return plan;
}

std::uint64_t restore_plan::events() const {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < shards.size(); ++i)
    if (shards[i].last.value != 0) sum += shards[i].last_offset.value - (backup.shards[i].first_offset.value - 1);
  return sum;
}

std::uint64_t restore_plan::events_left_out() const {
  std::uint64_t sum = 0;
  for (const auto& shard : backup.shards) sum += shard.last_offset.value - (shard.first_offset.value - 1);
  return sum - events();
}

result<restore_plan> plan_restore(const std::string& backup, const restore_options& options) {
  return plan_restore_in(backup, options,
                         options.extension && (options.until || options.through) ? options.work_folder : "");
}

result<std::string> restore_target(const std::string& data_dir) {
  std::error_code code;
  auto target = fs::absolute(data_dir, code).lexically_normal();
  if (!target.has_filename()) target = target.parent_path();
  BV_TRY(check_target(target));
  return target.string();
}

result<restore_plan> restore(const std::string& backup, const std::string& data_dir, const restore_options& options) {
  BV_ASSIGN(const auto target, restore_target(data_dir));
  restore_plan plan;
  if (!options.extension) {
    BV_ASSIGN(plan, plan_restore(backup, options));
  }
  const auto half_done = target + ".restoring";
  BV_ASSIGN(const auto lock, folder_lock::take(half_done));
  BV_TRY(clear_restore(half_done, options.extension ? options.extension->base() : plan.backup));
  if (options.extension) {
    auto extended = plan_restore_in(backup, options, half_done);
    if (std::error_code ignored; !extended) fs::remove_all(half_done, ignored);
    BV_ASSIGN(plan, std::move(extended));
  } else {
    BV_TRY(copy_files(backup, plan.backup, half_done, options.task));
  }
  BV_TRY(cut_log(half_done, plan, options));
  return finish_restore(half_done, target, plan, options).map([&] { return std::move(plan); });
}

result<void> finish_restore(const std::string& folder, const std::string& target, const restore_plan& plan,
                            const restore_options& options) {
  if (options.is_drill && std::ranges::count(plan.backup.beside, std::string(drill_file), &backup_file::name) == 0)
    BV_TRY(write_file(folder + "/" + drill_file, drill_file_text, options.task.seam));
  BV_TRY(sync_folder(folder + "/log"));
  BV_TRY(sync_folder(folder));
  return rename_durably(folder, target);
}

}  // namespace bv::storage
