#include "tools/cli/admin/backup_command.hpp"

#include <unistd.h>

#include <boost/json.hpp>
#include <charconv>
#include <cstdio>
#include <filesystem>

#include "protocols/command_line/exit_codes.hpp"
#include "runtime/log/event_log.hpp"
#include "sagas/engine/domain.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/backup/restore.hpp"
#include "storage/backup/verify.hpp"
#include "storage/parts/restore_part.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"
#include "tools/cli/admin/remote_backups.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"
#include "tools/server/node/operations/backup_operation.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

unsigned long long number(const json::object& of, std::string_view key) {
  return of.at(key).to_number<std::uint64_t>();
}

/// "16 shards, 120 events, 1.1 GiB, made at … by bv 0.1.0, through the cursor …"
std::string text_of(const json::object& summary) {
  return std::to_string(number(summary, "shards")) + " shards, " + std::to_string(number(summary, "events")) +
         " events, " + size_text(number(summary, "size_bytes")) + ", made at " +
         std::string(summary.at("created_at").as_string()) + " by bv " +
         std::string(summary.at("program").as_string()) + ", through the cursor " +
         std::string(summary.at("cursor").as_string());
}

/// The node tells a few times a second how far it is; but one of its steps may be a long one.
constexpr std::chrono::minutes backup_silence_max{10};
/// The node reports each retry of a request to S3, but no progress while it deletes old backups.
constexpr std::chrono::minutes upload_silence_max{60};

result<storage::backup_task> task_shown_on(progress_line& line, bool silent, const std::string& encryption_key_file) {
  storage::backup_task task;
  BV_ASSIGN(task.cipher, storage::file_cipher::read_keys(encryption_key_file));
  if (!silent)
    task.on_progress = [&line](const storage::backup_progress& now) {
      line.show(now.doing, now.done_bytes, now.total_bytes);
    };
  return task;
}

/// Whether this program reads what is in a backup for what it is. Of damaged contracts, verifying tells.
result<void> check_readable(const std::string& backup, const domain_list& hosted) {
  auto fits = check_contracts(backup, own_contracts(*hosted, backup));
  return fits || fits.error().code == "contracts_corrupt" ? result<void>{} : fits;
}

/// Asks the deliveries of the hosted domains which event an event is the effect of.
storage::cause_finder delivery_causes(domain_list hosted) {
  return [hosted = std::move(hosted)](bytes_view entity,
                                      bytes_view payload) -> result<std::optional<storage::event_cause>> {
    const auto type_and_id = entity.substr(entity.find('/') + 1);
    const auto type = type_and_id.substr(0, type_and_id.find('/'));
    for (const auto& domain : *hosted)
      for (const auto& delivery : domain.deliveries) {
        if (!delivery.last_delivered || delivery.receiver_type != type) continue;
        BV_ASSIGN(const auto position, delivery.last_delivered(payload));
        if (position) return storage::event_cause{position->shard, position->offset};
      }
    return std::nullopt;
  };
}

void print_cut_notice(const storage::restore_plan& plan) {
  if (plan.backup.is_consistent_cut()) return;
  std::puts(
      "note: this backup is not known to be a consistent cut. No effect without its cause was found, but not all of "
      "them can be detected; `bv admin restore --consistent` leaves out the last events that are in doubt");
}

std::string cursor_at_ends(const std::vector<storage::restored_shard>& shards) {
  runtime::log_cursor end;
  for (const auto& shard : shards) {
    end.offsets.push_back(shard.last_offset);
    end.epoch = std::max(end.epoch, storage::epoch_of(shard.last_term));
  }
  return runtime::to_text(end);
}

result<storage::restore_options> point_of(const restore_command_options& asked) {
  storage::restore_options point;
  point.now = runtime::system_clock().now();
  point.is_drill = asked.is_drill;
  point.cause_of = delivery_causes(asked.hosted);
  point.cursor_text = cursor_at_ends;
  if (asked.consistent) point.policy = storage::cut_policy::latest_consistent;
  if (asked.as_is) point.policy = storage::cut_policy::as_is;
  if (!asked.until.empty()) {
    BV_ASSIGN(auto moment, parse_rfc3339(asked.until));
    // Events tell their time to the millisecond, the rest cut off: who gives the time of one means that one, too.
    constexpr std::int64_t millisecond_ns = 1'000'000;
    if (moment.ns % millisecond_ns == 0) moment.ns += millisecond_ns - 1;
    point.until = moment;
  }
  return point;
}

result<void> end_at_cursor(storage::restore_options& point, const std::string& backup, const std::string& through) {
  BV_ASSIGN(const auto manifest, storage::read_manifest(backup));
  BV_ASSIGN(auto cursor, runtime::parse_cursor(through, manifest.shards.size()));
  point.through_epoch = cursor.epoch;
  point.through = std::move(cursor.offsets);
  return {};
}

/// Sets only the number and the count, which is 0 for an empty text.
result<storage::restored_part> parse_part(const std::string& text) {
  storage::restored_part part;
  if (text.empty()) return part;
  const auto slash = std::min(text.find('/'), text.size());
  const auto read = [](std::string_view digits, std::uint16_t& number) {
    const auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return problem == std::errc{} && end == digits.data() + digits.size();
  };
  if (slash < text.size() && read(text.substr(0, slash), part.number) && read(text.substr(slash + 1), part.count) &&
      part.number >= 1 && part.number <= part.count && part.count >= 2)
    return part;
  return failure(error_kind::invalid, "bad_arguments",
                 "a part is K/N, such as 2/5: N is the number of nodes, at least 2, and K is between 1 and N",
                 "--part");
}

json::object plan_summary(const storage::restore_plan& plan) {
  json::array shards;
  for (const auto& shard : plan.shards) {
    shards.push_back(json::object{{"last", shard.last.value}, {"last_offset", shard.last_offset.value}});
  }
  return {{"backup", summary_of(plan.backup)},         {"events", plan.events()},
          {"events_left_out", plan.events_left_out()}, {"cursor", cursor_at_ends(plan.shards)},
          {"clock_warning", plan.clock_warning},       {"shards", std::move(shards)}};
}

void print_restored(const restore_command_options& asked, const json::object& said) {
  if (const auto& warning = said.at("clock_warning").as_string(); !warning.empty())
    std::fprintf(stderr, "warning: %s\n", warning.c_str());
  if (asked.json) return print_json(said);
  std::printf("backup: %s\n", text_of(said.at("backup").as_object()).c_str());
  std::printf("%s %llu events, %llu left out, through the cursor %s\n",
              asked.verify_only ? "would restore" : "restored", number(said, "events"), number(said, "events_left_out"),
              said.at("cursor").as_string().c_str());
  std::error_code unknown;
  const bool is_drill = std::filesystem::exists(asked.data_dir + "/" + storage::drill_file, unknown);
  if (!asked.verify_only && !asked.part.empty())
    std::printf("this directory has part %s of them; restore each other part on another node, with the same options\n",
                asked.part.c_str());
  if (!asked.verify_only)
    std::printf("start the node with %sBV_NODE_DATA_DIR=%s: it rebuilds the derived store, then serves\n",
                is_drill ? "--drill and " : "", asked.data_dir.c_str());
}

}  // namespace

int run_backup_command(const backup_command_options& options) {
  const auto data_dir = data_dir_of(options.node);
  if (!data_dir) return give_up("backup", data_dir.error());
  std::error_code code;
  const bool uploads =
      options.is_incremental || is_archive(options.to) || is_configured_archive(options.node, options.to);
  const auto to =
      is_s3_url(options.to) ? options.to : std::filesystem::absolute(options.to, code).lexically_normal().string();
  json::object arguments{{"to", to}};
  if (options.rate_mb > 0) arguments["rate_mb"] = options.rate_mb;
  if (options.as_is) arguments["as_is"] = true;
  if (options.is_incremental) arguments["incremental"] = true;
  const auto said = [&] {
    progress_line line(stderr, ::isatty(STDERR_FILENO) != 0);
    return ask_node(
        *data_dir, uploads ? "upload-backup" : "backup", arguments,
        [&](const json::object& now) {
          if (!options.json)
            line.show(now.at("doing").as_string(), number(now, "done_bytes"), number(now, "total_bytes"));
          if (const auto* const notice = now.if_contains("notice")) line.print_notice(notice->as_string().c_str());
        },
        uploads ? upload_silence_max : backup_silence_max);
  }();
  if (!said) return give_up("backup", said.error());
  if (options.json)
    print_json(*said);
  else
    std::printf("backup in %s: %s%s\n", said->at("folder").as_string().c_str(), text_of(*said).c_str(),
                options.as_is || said->contains("as_is") ? "; local data only, other nodes may have newer events" : "");
  if (options.is_incremental && !options.json)
    std::printf("wrote %s of %s\n", size_text(number(*said, "written_bytes")).c_str(),
                said->at("incremental").as_bool() ? "changes" : "a new base");
  if (const auto* const reason = said->if_contains("retention_error"))
    std::fprintf(stderr, "bv admin backup: cannot delete old backups: %s\n", reason->as_string().c_str());
  return exit_done;
}

int run_restore_command(const restore_command_options& options) {
  if (options.data_dir.empty() && !options.verify_only)
    return give_up("restore",
                   {error_kind::invalid, "data_dir_missing", "specify the directory to create with --data-dir"});
  const auto point = point_of(options);
  if (!point) return give_up("restore", point.error());
  const auto part = parse_part(options.part);
  if (!part) return give_up("restore", part.error());
  const auto made = [&]() -> result<storage::restore_plan> {
    progress_line line(stderr, ::isatty(STDERR_FILENO) != 0);
    auto how = *point;
    BV_ASSIGN(how.task, task_shown_on(line, options.json, options.encryption_key_file));
    const backup_source source{options.from, options.node, options.verify_only ? "" : options.data_dir,
                               options.work_dir};
    return with_local_backup(source, how, line, [&](const local_backup& local) -> result<storage::restore_plan> {
      const auto& from = local.folder;
      if (!options.through.empty()) BV_TRY(end_at_cursor(how, from, options.through));
      BV_TRY(check_readable(local.contracts_folder, options.hosted));
      if (options.verify_only) return storage::plan_restore(from, how);
      if (part->count > 0) return storage::restore_part(from, options.data_dir, part->number, part->count, how);
      return storage::restore(from, options.data_dir, how);
    });
  }();
  if (!made) return give_up("restore", made.error());
  print_restored(options, plan_summary(*made));
  if (!options.json && point->policy == storage::cut_policy::check && !point->until && options.through.empty())
    print_cut_notice(*made);
  return exit_done;
}

int run_verify_command(const verify_command_options& options) {
  const auto seen = [&]() -> result<storage::restore_plan> {
    progress_line line(stderr, ::isatty(STDERR_FILENO) != 0);
    storage::restore_options whole;
    whole.cause_of = delivery_causes(options.hosted);
    BV_ASSIGN(whole.task, task_shown_on(line, options.json, options.encryption_key_file));
    const auto verify = [&](const local_backup& local) -> result<storage::restore_plan> {
      const auto& from = local.folder;
      if (const auto readable = check_readable(local.contracts_folder, options.hosted); !readable) {
        BV_TRY(storage::verify_backup(from, whole.task));  // damage may be the reason
        return failure(readable.error());
      }
      return storage::plan_restore(from, whole);
    };
    return with_local_backup({options.from, options.node}, whole, line, verify);
  }();
  if (!seen) return give_up("verify", seen.error());
  if (options.json)
    print_json(summary_of(seen->backup));
  else
    std::printf("backup is intact: %s\n", text_of(summary_of(seen->backup)).c_str());
  if (!options.json) print_cut_notice(*seen);
  return exit_done;
}

}  // namespace bv::tools
