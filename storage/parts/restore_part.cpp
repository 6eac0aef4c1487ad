#include "storage/parts/restore_part.hpp"

#include <algorithm>

#include "storage/backup/files.hpp"
#include "storage/coding.hpp"
#include "storage/compaction/block.hpp"
#include "storage/log_rules.hpp"
#include "storage/parts/log_builder.hpp"
#include "storage/rocks/files/folder_lock.hpp"

namespace bv::storage {
namespace {

/// Never 0, because a cursor stores it.
std::uint64_t fingerprint_of_plan(const restore_plan& plan, bool is_drill) {
  bytes all = plan.backup.store;
  put_fixed(all, is_drill);
  for (const auto& end : plan.shards) {
    put_fixed(all, end.last.value);
    put_fixed(all, end.last_term.value);
    put_fixed(all, end.last_offset.value);
  }
  return hash64(all) | 1U;
}

result<void> copy_part_shard(log_db& whole, shard_id shard, log_index last, log_builder& part, pace& progress) {
  for (log_index next{1}; next <= last;) {
    BV_ASSIGN(auto page, whole.read(shard, next, log_page_size_bytes));
    std::erase_if(page, [last](const log_entry& entry) { return entry.index > last; });
    if (page.empty()) return missing_batch(shard, next);
    BV_TRY(progress.take(size_of_entries(page)));
    BV_TRY(part.append(shard, page));
    next = page.back().index.next();
  }
  return {};
}

/// Every part gets the current cursors of all shards, because its node may come to lead any of them.
result<void> copy_part_cursors(log_db& whole, const restore_plan& plan, const restore_options& options,
                               log_builder& part) {
  constexpr std::size_t page_size = 16'384;
  const auto put = [&part](std::vector<stored_cursor> cursors) {
    std::erase_if(cursors, [](const stored_cursor& cursor) { return !is_portable_cursor(cursor.subscription); });
    return part.put_cursors(cursors);
  };
  for (stored_cursor after;;) {
    BV_ASSIGN(auto page, whole.cursors({}, {}, after, page_size));
    if (page.empty()) break;
    after = page.back();
    BV_TRY(put(std::move(page)));
  }
  BV_ASSIGN(auto changed, cursors_after_restore(whole, plan, options.extension.get()));
  return put(std::move(changed));
}

result<void> write_part_log(const std::string& source, const std::string& folder, const restore_plan& plan,
                            const restored_part& wanted, const restore_options& options) {
  store_options opening;
  opening.folder = source;
  opening.shards = static_cast<std::uint16_t>(plan.shards.size());
  opening.cipher = options.task.cipher;
  BV_ASSIGN(const auto whole, log_db::open_to_read(opening));
  opening.folder = folder;
  opening.seam = options.task.seam;
  BV_ASSIGN(const auto part, log_builder::create(opening));
  pace progress(options.task);
  progress.begin("copy", size_of(plan.backup) / wanted.count);
  for (shard_id shard; shard.value < opening.shards; shard = shard.next())
    if (wanted.has(shard)) BV_TRY(copy_part_shard(*whole, shard, plan.shards[shard.value].last, *part, progress));
  BV_TRY(copy_part_cursors(*whole, plan, options, *part));
  progress.end();

  BV_ASSIGN(const auto term, restored_term(*whole, options.now));
  auto& log = part->database();
  log.begin();
  for (shard_id shard; shard.value < opening.shards; shard = shard.next()) log.put_hard_state(shard, {term, 0});
  log.put_cursor(part_number_cursor, {}, event_offset{wanted.number});
  log.put_cursor(part_count_cursor, {}, event_offset{wanted.count});
  log.put_cursor(part_fingerprint_cursor, {}, event_offset{fingerprint_of_plan(plan, options.is_drill)});
  BV_TRY(log.write(true));
  return log.flush();
}

}  // namespace

result<restore_plan> restore_part(const std::string& backup, const std::string& data_dir, std::uint16_t number,
                                  std::uint16_t count, const restore_options& options) {
  if (number == 0 || number > count)
    return failure(error_kind::invalid, "bad_arguments", "the part must be between 1 and the number of nodes",
                   "--part");
  BV_ASSIGN(const auto target, restore_target(data_dir));
  const auto source = options.extension ? options.work_folder : backup;
  BV_ASSIGN(auto plan, plan_restore_in(backup, options, options.extension ? source : ""));
  const auto half_done = target + ".restoring";
  BV_ASSIGN(const auto lock, folder_lock::take(half_done));
  BV_TRY(clear_restore(half_done, plan.backup));
  BV_TRY(write_part_log(source, half_done, plan, {number, count, 0, {}}, options));
  const backup_task untimed;
  pace unlimited(untimed);
  const auto from = source + "/", to = half_done + "/";
  for (const auto& file : plan.backup.beside) BV_TRY(copy_file(from + file.name, to + file.name, file.size, unlimited));
  BV_TRY(finish_restore(half_done, target, plan, options));
  return plan;
}

}  // namespace bv::storage
