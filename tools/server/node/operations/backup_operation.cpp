#include "tools/server/node/operations/backup_operation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <filesystem>
#include <future>
#include <set>
#include <thread>

#include "base/version.hpp"
#include "runtime/cluster/membership.hpp"
#include "runtime/integrity/log_integrity.hpp"
#include "runtime/log/deployments.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/mirror/mirror.hpp"
#include "runtime/mirror/replica_calls.hpp"
#include "runtime/node/node.hpp"
#include "storage/archive/capture.hpp"
#include "storage/backup/back_up.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/restore.hpp"
#include "tools/server/node/data_folder/app_record.hpp"
#include "tools/server/node/data_folder/contract_rollback.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"
#include "tools/server/node/doctor/history.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::int64_t rate_mb_max = 1'000'000;
constexpr std::uint64_t mb = 1'000'000;

struct wanted {
  std::string to;
  std::uint64_t bytes_per_s_max = 0;
  bool as_is = false;
};

result<wanted> read_arguments(const json::object& arguments) {
  wanted read;
  for (const auto& [key, value] : arguments) {
    if (key == "to" && value.is_string()) {
      read.to = value.as_string();
    } else if (key == "rate_mb" && value.is_int64() && value.as_int64() >= 1 && value.as_int64() <= rate_mb_max) {
      read.bytes_per_s_max = static_cast<std::uint64_t>(value.as_int64()) * mb;
    } else if (key == "as_is" && value.is_bool()) {
      read.as_is = value.as_bool();
    } else {
      return bad_arguments(
          "a backup takes \"to\", a directory, \"rate_mb\", 1 to 1000000, and \"as_is\", true or false",
          std::string(key));
    }
  }
  if (!fs::path(read.to).is_absolute()) return bad_arguments("the backup directory must be an absolute path", "to");
  return read;
}

tl::unexpected<error> backup_cancelled() {
  return failure(error_kind::unavailable, "cancelled", "the backup was cancelled");
}

/// Calls `start` with a handler and blocks until that is called. Errors: the handler's; `cancelled`.
template <class T, class Start>
result<T> wait_unless_stopped(const std::stop_token& stop, const Start& start) {
  constexpr std::chrono::milliseconds poll_interval{100};
  // The answer may come when nobody waits for it any more.
  const auto promise = std::make_shared<std::promise<result<T>>>();
  auto answer = promise->get_future();
  start([promise](result<T> outcome) { promise->set_value(std::move(outcome)); });
  while (answer.wait_for(poll_interval) != std::future_status::ready)
    if (stop.stop_requested()) return backup_cancelled();
  return answer.get();
}

std::vector<storage::shard_id> shards_not_held(const replicated_log& replicated) {
  std::vector<storage::shard_id> shards;
  for (storage::shard_id shard; replicated.source && shard.value < replicated.shards; shard = shard.next())
    if (!replicated.source->holds(shard)) shards.push_back(shard);
  return shards;
}

std::unique_ptr<storage::shard_reader> reader_of(const storage::store& store, const replicated_log& replicated) {
  if (!replicated.calls) return std::make_unique<storage::journal_reader>(*store.log);
  return runtime::replica_calls::make_reader(*replicated.calls, *store.log, *replicated.source);
}

result<void> end_at_mirrored_cut(runtime::mirror_cut applied, storage::backup_options& backup) {
  if (!applied.cut.causal)
    return failure(error_kind::unavailable, "region_catching_up",
                   "this node has not received a complete cut from the primary region yet");
  // These are no offsets, and a restore takes them from the log.
  std::erase_if(applied.cursors,
                [](const auto& cursor) { return cursor.subscription.starts_with(runtime::deployment_cursor_prefix); });
  backup.through = applied.cut.last;
  backup.cut = {applied.cut.time, std::move(applied.cut.last), std::move(applied.cursors)};
  return {};
}

result<void> end_at_closed_time(const replicated_log& replicated, storage::journal& log,
                                storage::backup_options& backup, const std::stop_token& stop) {
  BV_TRY(wait_unless_stopped<void>(stop, [&](auto done) { replicated.level(level_in, std::move(done)); }));
  // Cursors first: the effects that they stand for are acknowledged, so the cut includes them.
  const auto names = replicated.subscriptions();
  const auto elsewhere = shards_not_held(replicated);
  std::vector<storage::stored_cursor> cursors;
  if (!elsewhere.empty()) {
    const auto read = [&](auto done) {
      runtime::replica_calls::read_cursors(*replicated.calls, names, elsewhere, done);
    };
    BV_ASSIGN(cursors, wait_unless_stopped<std::vector<storage::stored_cursor>>(stop, read));
  }
  for (const auto& name : names)
    for (storage::shard_id shard; shard.value < replicated.shards; shard = shard.next()) {
      if (std::ranges::binary_search(elsewhere, shard)) continue;
      BV_ASSIGN(const auto offset, log.read_cursor(name, shard));
      cursors.push_back({name, shard, offset});
    }
  BV_ASSIGN(const auto cut, wait_unless_stopped<runtime::log_cut>(stop, replicated.close_time));
  backup.through = cut.last;
  backup.cut.reset();
  if (cut.causal) backup.cut = {cut.time, cut.last, std::move(cursors)};
  return {};
}

/// A batch is committed once a majority has it, which need not include this node's disk.
result<void> wait_until_durable(const storage::journal& log, const replicated_log* replicated,
                                const std::vector<storage::log_index>& last, const std::stop_token& stop) {
  const auto* const source = replicated ? replicated->source : nullptr;
  const auto deadline = std::chrono::steady_clock::now() + level_in;
  for (storage::shard_id shard; shard.value < last.size(); shard = shard.next())
    while (log.bounds(shard).last < last[shard.value] && (!source || source->holds(shard))) {
      if (stop.stop_requested()) return backup_cancelled();
      if (std::chrono::steady_clock::now() > deadline)
        return failure(error_kind::unavailable, "not_level",
                       "this node has not written all committed batches to its disk",
                       "shard " + std::to_string(shard.value));
      std::this_thread::sleep_for(std::chrono::milliseconds{5});  // tidy-allow: sleep: only shards are notified
    }
  return {};
}

std::vector<storage::small_file> files_beside_log(const std::string& data_dir, const backup_region& region) {
  auto files = contract_files_for_backup(data_dir);
  if (auto apps = contracts_text(data_dir, app_record_file); !apps.empty())
    files.push_back({app_record_file, std::move(apps)});
  if (region.is_primary) files.push_back({storage::primary_region_file, region.name});
  if (std::error_code ignored; fs::exists(fs::path(data_dir) / storage::drill_file, ignored))
    files.push_back({storage::drill_file, bytes(storage::drill_file_text)});
  return files;
}

std::uint64_t epoch_of_log(storage::journal& log, const replicated_log* replicated) {
  const auto stored = storage::epoch_of(storage::stored_term(log, storage::shard_id{0}));
  return replicated && replicated->source && !replicated->source->holds({}) ? replicated->epoch() : stored;
}

result<std::vector<storage::stored_cursor>> all_portable_cursors(const storage::store& store,
                                                                 const replicated_log& replicated) {
  const auto elsewhere = shards_not_held(replicated);
  BV_ASSIGN(auto cursors, storage::portable_cursors(store));
  std::erase_if(cursors, [&](const auto& cursor) { return std::ranges::binary_search(elsewhere, cursor.shard); });
  for (const auto shard : elsewhere) {
    BV_ASSIGN(const auto more, storage::read_portable_cursors(*reader_of(store, replicated), shard, false));
    cursors.insert(cursors.end(), more.begin(), more.end());
  }
  return cursors;
}

result<storage::archive_cut> take_archive_cut(const storage::store& store, const replicated_log& replicated,
                                              timestamp now, const std::stop_token& stop) {
  BV_ASSIGN(auto stored, all_portable_cursors(store, replicated));
  storage::backup_options end;
  BV_TRY(replicated.mirrored_cut ? end_at_mirrored_cut(replicated.mirrored_cut(), end)
                                 : end_at_closed_time(replicated, *store.log, end, stop));
  if (!end.cut)
    return failure(error_kind::unavailable, "not_level",
                   "an incremental backup needs a consistent cut; finish the upgrade of the other nodes");
  BV_TRY(wait_until_durable(*store.log, &replicated, end.through, stop));
  // The cut's cursors include moves that are not durable yet.
  auto cursors = std::move(end.cut->cursors);
  std::set<std::pair<std::string, storage::shard_id>> known;
  for (const auto& cursor : cursors) known.emplace(cursor.subscription, cursor.shard);
  for (auto& cursor : stored)
    if (!known.contains({cursor.subscription, cursor.shard})) cursors.push_back(std::move(cursor));
  const auto time = replicated.mirrored_cut ? std::min(now, end.cut->time) : now;
  return storage::archive_cut{
      time, std::move(end.through), std::move(cursors), {}, epoch_of_log(*store.log, &replicated)};
}

class backup_operation final : public admin::operation {
 public:
  backup_operation(const storage::store& store, std::string data_dir, std::optional<replicated_log> replicated,
                   const runtime::clock& time, backup_target target, backup_region region)
      : store_(store),
        data_dir_(std::move(data_dir)),
        replicated_(std::move(replicated)),
        time_(time),
        target_(target),
        region_(std::move(region)) {}

  std::string_view name() const override { return "backup"; }
  bool alone() const override { return true; }

  result<json::object> run(const json::object& arguments, const admin::running& now) override {
    BV_ASSIGN(const auto read, read_arguments(arguments));
    if (target_ == backup_target::outside_data_dir) BV_TRY(storage::check_outside_data_dir(read.to, data_dir_));
    storage::backup_options how;
    how.program = BV_VERSION;
    // Such a member cannot catch up. An upload is left to the other nodes.
    const bool is_stuck = replicated_ && target_ == backup_target::outside_data_dir && replicated_->is_disk_full();
    const auto* const replicated = replicated_ ? &*replicated_ : nullptr;
    const bool gathers = replicated && !shards_not_held(*replicated).empty();
    const auto choose_end = [&](storage::backup_options& backup) -> result<void> {
      backup.created_at = time_.now();
      if (!replicated) return {};
      if (replicated->mirrored_cut) return end_at_mirrored_cut(replicated->mirrored_cut(), backup);
      if (!read.as_is && !is_stuck) return end_at_closed_time(*replicated, *store_.log, backup, now.stop);
      BV_TRY(gathers ? end_at_known(backup, now.stop) : end_at_committed(backup));
      if (!runtime::check_not_quarantined(*store_.log, replicated->shards)) end_at_last_stored(backup);
      return {};
    };
    BV_TRY(choose_end(how));
    if (is_stuck && !gathers) end_at_durable(how);
    if (!gathers) BV_TRY(wait_until_durable(*store_.log, replicated, how.through, now.stop));
    how.beside = files_beside_log(data_dir_, region_);
    how.region = region_.name;
    how.epoch = epoch_of_log(*store_.log, replicated);
    if (replicated) how.cluster = replicated->cluster_id;
    how.task.bytes_per_s_max = read.bytes_per_s_max;
    how.task.stop = now.stop;
    how.task.on_progress = [&](const storage::backup_progress& seen) {
      now.progress({{"doing", seen.doing}, {"done_bytes", seen.done_bytes}, {"total_bytes", seen.total_bytes}});
    };
    BV_ASSIGN(const auto made, gathers ? gather(read.to, how, choose_end) : storage::back_up(store_, read.to, how));
    if (target_ == backup_target::outside_data_dir) doctor::record_backup(data_dir_, made.created_at);
    auto said = summary_of(made);
    said["folder"] = read.to;
    if (is_stuck) said["as_is"] = true;
    return said;
  }

 private:
  result<storage::backup_manifest> gather(const std::string& folder, const storage::backup_options& backup,
                                          std::function<result<void>(storage::backup_options&)> advance) const {
    auto options = replicated_->gather;
    options.advance = std::move(advance);
    return storage::gather_backup(*reader_of(store_, *replicated_), folder, backup, options);
  }

  /// As end_at_committed(), for a node that lacks shards.
  result<void> end_at_known(storage::backup_options& backup, const std::stop_token& stop) const {
    auto& source = *replicated_->source;
    BV_ASSIGN(auto cut, wait_unless_stopped<runtime::log_cut>(stop, [&](auto done) { source.closed_cut(done); }));
    backup.cut.reset();
    if (cut.causal && cut.time != timestamp{}) backup.cut = {cut.time, std::move(cut.last)};
    backup.through = source.committed();
    return {};
  }

  result<void> end_at_committed(storage::backup_options& backup) const {
    if (auto cut = replicated_->closed_cut(); cut.causal && cut.time != timestamp{})
      backup.cut = {cut.time, std::move(cut.last)};
    for (std::uint16_t i = 0; i < replicated_->shards; ++i) {
      // The derived store applies committed batches only.
      const auto applied = store_.derived->through(storage::shard_id{i});
      backup.through.push_back(backup.cut ? std::max(applied, backup.cut->last.at(i)) : applied);
    }
    return {};
  }

  /// For a quarantined node. A replica stores a commit index late, so the batches after it can be acknowledged and on
  /// no other node. That also holds for the shards that it has not compared with the majority's yet.
  void end_at_last_stored(storage::backup_options& backup) const {
    for (storage::shard_id shard; shard.value < backup.through.size(); shard = shard.next())
      backup.through[shard.value] = std::max(backup.through[shard.value], store_.log->bounds(shard).last);
  }

  void end_at_durable(storage::backup_options& backup) const {
    for (storage::shard_id shard; shard.value < backup.through.size(); shard = shard.next()) {
      const auto last = store_.log->bounds(shard).last;
      backup.through[shard.value] = std::min(backup.through[shard.value], last);
      if (backup.cut && backup.cut->last.at(shard.value) > last) backup.cut.reset();
    }
  }

  const storage::store& store_;
  const std::string data_dir_;
  const std::optional<replicated_log> replicated_;
  const runtime::clock& time_;
  const backup_target target_;
  const backup_region region_;
};

}  // namespace

replicated_log replicated_log_of(runtime::node& node) {
  const auto subscriptions = [&node] {
    std::vector<std::string> names;
    for (const auto& subscription : node.metrics().subscriptions) names.push_back(subscription.name);
    return names;
  };
  std::function<runtime::mirror_cut()> mirrored_cut;
  if (const auto* const mirror = node.mirrored()) mirrored_cut = [mirror] { return mirror->applied_with_cursors(); };
  return {.shards = node.events().shard_count(),
          .level = [&node](duration timeout, auto done) { node.level(timeout, std::move(done)); },
          .close_time = [&node](auto done) { node.close_time(std::move(done), level_in); },
          .closed_cut = [&node] { return node.closed_cut(); },
          .subscriptions = subscriptions,
          .mirrored_cut = std::move(mirrored_cut),
          .is_disk_full =
              [&node] {
                const auto health = node.health();
                return !health && health.error().code == "disk_full";
              },
          .source = &node.source(),
          .calls = node.calls(),
          .epoch = [&node] { return node.events().epoch(); },
          .cluster_id = node.members() ? std::to_string(node.members()->founded().cluster) : ""};
}

std::unique_ptr<admin::operation> make_backup_operation(const storage::store& store, std::string data_dir,
                                                        std::optional<replicated_log> replicated,
                                                        const runtime::clock& time, backup_target target,
                                                        backup_region region) {
  return std::make_unique<backup_operation>(store, std::move(data_dir), std::move(replicated), time, target,
                                            std::move(region));
}

storage::log_source log_source_of(const storage::store& store, std::shared_ptr<const storage::file_cipher> cipher,
                                  const std::string& data_dir, replicated_log replicated, const runtime::clock& time,
                                  std::function<backup_region()> region) {
  auto reader = reader_of(store, replicated);
  auto log_id = replicated.cluster_id.empty() ? storage::store_identity(store) : replicated.cluster_id;
  const bool has_region = !region().name.empty();
  auto take_cut = [&store, &time, data_dir, replicated = std::move(replicated),
                   region = std::move(region)](const std::stop_token& stop) {
    auto cut = take_archive_cut(store, replicated, time.now(), stop);
    if (cut) cut->beside = files_beside_log(data_dir, region());
    return cut;
  };
  return {.log = std::move(reader),
          .cipher = std::move(cipher),
          .take_cut = std::move(take_cut),
          .record_backup = [data_dir](timestamp until) { doctor::record_backup(data_dir, until); },
          .log_id = std::move(log_id),
          .has_region = has_region};
}

json::object summary_of(const storage::backup_manifest& backup) {
  std::uint64_t events = 0;
  runtime::log_cursor end;
  for (const auto& shard : backup.shards) {
    events += shard.last_offset.value - (shard.first_offset.value - 1);
    end.offsets.push_back(shard.last_offset);
    end.epoch = std::max(end.epoch, storage::epoch_of(shard.last_term));
  }
  return {{"created_at", to_rfc3339(backup.created_at)},
          {"program", backup.program},
          {"shards", backup.shards.size()},
          {"events", events},
          {"size_bytes", storage::size_of(backup)},
          {"consistent_cut", backup.is_consistent_cut()},
          {"cursor", runtime::to_text(end)}};
}

}  // namespace bv::tools
