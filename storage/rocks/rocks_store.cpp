// Opening order: the lock, the directory's identity and files, the log, then the derived data.
#include <algorithm>
#include <filesystem>

#include "storage/coding.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/holdings/restored_part.hpp"
#include "storage/replay.hpp"
#include "storage/rocks/derived_db.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "storage/rocks/log_db.hpp"
#include "storage/rocks/rocks_derived.hpp"
#include "storage/rocks/rocks_journal.hpp"
#include "storage/rocks/rocks_tables.hpp"
#include "storage/rocks/status.hpp"
#include "storage/store.hpp"

namespace bv::storage {
namespace {

/// How often a long replay says where it is.
constexpr std::uint64_t progress_every_batches = 100'000;
/// What a start replayed is flushed if it was that much. Else a node that is killed again and again before it has
/// written enough to flush would replay all that its earlier lives wrote, and more at each start.
constexpr std::uint64_t batches_before_flush = 1'000;

std::string derived_folder(const store_options& options) { return options.folder + "/derived"; }

void note(const store_options& options, const std::string& line) {
  if (options.on_note) options.on_note(line);
}

/// How often the database was opened, counted across rebuilds.
result<std::uint64_t> read_generation(derived_db& derived) {
  std::string value;
  const auto status = derived.db().Get({}, "g", &value);
  if (status.IsNotFound()) return std::uint64_t{0};
  BV_TRY(checked(status, "can't read the derived store"));
  return decoder(value).fixed<std::uint64_t>();
}

result<void> write_generation(derived_db& derived, std::uint64_t generation) {
  bytes value;
  put_fixed(value, generation);
  rocksdb::WriteOptions durably;
  durably.sync = true;
  return checked(derived.db().Put(durably, "g", value), "can't write the derived store");
}

std::string temporary_derived_folder(const store_options& options) { return options.folder + "/derived.tmp"; }

result<std::shared_ptr<derived_db>> open_temporary_derived(const store_options& options) {
  const auto folder = temporary_derived_folder(options);
  BV_ASSIGN(auto db, derived_db::open(folder, options));
  return std::shared_ptr<derived_db>(db.release(), [folder](derived_db* closing) {
    delete closing;
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  });
}

/// Opens the derived database if it belongs to this log and is not ahead of it; else starts a new one.
result<std::shared_ptr<derived_db>> open_derived(const store_options& options, log_db& log,
                                                 std::uint64_t generation_min) {
  std::error_code ignored;
  std::filesystem::remove_all(temporary_derived_folder(options), ignored);
  if (options.only_reads && (may_exist(options.folder + "/cluster.json") || may_exist(options.folder + "/region")))
    return open_temporary_derived(options);
  BV_ASSIGN(const auto log_identity, log.identity());
  const auto folder = derived_folder(options);
  if (!may_exist(folder + "/CURRENT")) std::filesystem::remove_all(folder, ignored);  // the other files are useless
  BV_ASSIGN(std::shared_ptr<derived_db> db, derived_db::open(folder, options));
  BV_ASSIGN(const auto origin, db->origin());
  std::string reason;
  if (!origin.empty() && origin != log_identity) reason = "it belongs to another log";
  for (std::uint16_t i = 0; i < options.shards && reason.empty(); ++i) {
    const auto mark = db->ahead_through(shard_id{i});
    const auto last = log.bounds(shard_id{i}).last;
    if (mark <= last) continue;
    BV_ASSIGN(const auto fed, log.read_cursor(feed_cursor, shard_id{i}));
    if (fed.value != 0) {  // the node stopped in the middle of a drop
      BV_TRY(db->drop_shard(shard_id{i}));
      continue;
    }
    // With "os" a power cut may take the end of the log; with "fsync" nothing may.
    if (options.durable == durability::fsync)
      return failure(error_kind::internal, "journal_corrupt",
                     "the log ends at batch " + std::to_string(last.value) + ", but batch " +
                         std::to_string(mark.value) + " was committed: acknowledged batches are missing",
                     "shard " + std::to_string(i));
    reason = "it is ahead of the log, whose end was lost";
  }
  // A replay cannot update an old copy, because retention and erasure may have rewritten the log since.
  BV_ASSIGN(const auto generation, read_generation(*db));
  if (reason.empty() && !origin.empty() && generation < generation_min) reason = "it is an old copy";
  if (reason.empty()) reason = options.rebuild_reason;
  if (!reason.empty()) {
    note(options, "derived: " + folder + " is removed: " + reason);
    db.reset();
    std::error_code code;
    std::filesystem::remove_all(folder, code);
    if (code)
      return failure(error_kind::unavailable, "data_dir_unusable", "can't remove it: " + code.message(), folder);
    BV_ASSIGN(db, derived_db::open(folder, options));
  }
  if (origin != log_identity || !reason.empty()) BV_TRY(db->set_origin(log_identity));
  const auto next_generation = std::max(generation, generation_min) + 1;
  BV_TRY(write_generation(*db, next_generation));
  log.tracker().set_derived_generation(next_generation);
  return db;
}

/// Applies to `derived` what the log holds beyond its marks.
result<void> catch_up(const store_options& options, journal& log, rocks_derived& derived) {
  std::uint64_t missing = 0, done = 0, told = 0;
  for (std::uint16_t i = 0; i < options.shards; ++i) {
    missing += log.bounds(shard_id{i}).last.value - derived.durable_through(shard_id{i}).value;
  }
  if (missing >= progress_every_batches)
    note(options, "derived: replaying " + std::to_string(missing) + " batches of the log");
  for (std::uint16_t i = 0; i < options.shards; ++i) {
    const shard_id shard{i};
    auto at = derived.durable_through(shard);
    BV_TRY(replay_log(log, shard, at, [&](log_index through, std::vector<entity_update> updates) -> result<void> {
      // Into memory: the start need not wait until it is written.
      derived.apply(shard, through, std::move(updates));
      done += through.value - at.value;
      at = through;
      if (done - told >= progress_every_batches) {
        told = done;
        note(options, "derived: replayed " + std::to_string(done) + " of " + std::to_string(missing) + " batches");
      }
      return {};
    }));
  }
  if (told != 0) note(options, "derived: replayed all " + std::to_string(done) + " batches");
  if (done >= batches_before_flush) derived.flush_soon();
  return {};
}

result<store> open_checked_store(const store_options& options, folder_lock lock, directory_survey survey) {
  BV_ASSIGN(auto log, log_db::open(options, &survey.required));
  if (options.opener && !survey.facts.member) {  // earlier releases did not mark a member's log
    BV_ASSIGN(survey.facts.log_is_replicated, log->has_votes());
    BV_TRY(check_opening(survey.facts, *options.opener));
    BV_TRY(check_holds_all_shards(*log, log->shards()));
  }
  auto opened_log =
      std::make_unique<rocks_journal>(std::move(log), std::make_shared<folder_lock>(std::move(lock)), options);
  auto& journal = *opened_log;
  if (options.catches_up) BV_TRY(check_not_a_part(journal));
  BV_ASSIGN(auto db, open_derived(options, journal.database(), survey.required.derived_generation));
  auto derived = std::make_unique<rocks_derived>(db, options.shards, [&journal] { return journal.written_bytes(); });
  db->set_hooks({[&journal] { return journal.sync(); }, [&journal](const error& why) { journal.fail(why); }});
  if (options.catches_up) BV_TRY(catch_up(options, journal, *derived));
  auto tables = make_rocks_tables(db);
  if (options.on_files_lost)
    journal.watch_files([report = options.on_files_lost](error problem) {
      problem.kind = error_kind::unavailable;
      problem.message +=
          ". If the files are back in place, restart the node. Otherwise replace it if it has peers, or restore a "
          "backup";
      report(problem);
      return problem;
    });
  return store(std::move(opened_log), std::move(derived), std::move(tables));
}

}  // namespace

result<store> open_rocks_store(const store_options& options) {
  BV_TRY(check_not_backup(options.folder));
  BV_ASSIGN(auto lock, folder_lock::take(options.folder));
  BV_ASSIGN(const auto survey, check_directory(options));
  auto opened = open_checked_store(options, std::move(lock), survey);
  if (!opened) return failure(with_loss_remedy(opened.error(), survey.facts));
  return opened;
}

}  // namespace bv::storage
