#include "tools/cli/admin/remote_backups.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/json.hpp>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <map>

#include "base/hash.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/s3/folder_store.hpp"
#include "protocols/s3/settings.hpp"
#include "runtime/clock.hpp"
#include "storage/archive/chain_reader.hpp"
#include "storage/backup/files.hpp"
#include "storage/backup/restore.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

struct remote_archive {
  std::string url;
  s3::archive backups;
};

/// A node's other variables can be invalid without its config file.
environment s3_variables() {
  constexpr std::array prefixes{"BV_BACKUP_", "BV_OUTBOUND_", "BV_VAULT_", "BV_ACCESS_AUTHORITY"};
  auto variables = own_environment();
  std::erase_if(variables, [&](const auto& variable) {
    return std::ranges::none_of(prefixes, [&](const char* prefix) { return variable.first.starts_with(prefix); });
  });
  return variables;
}

result<remote_archive> open_archive_folder(const std::string& folder) {
  if (std::error_code code; !std::filesystem::is_directory(folder, code))
    return failure(error_kind::not_found, "not_a_backup",
                   "the directory is missing or not accessible; check the path, or mount its file system", folder);
  return remote_archive{folder, {std::make_unique<s3::folder_store>(folder), "", s3::bytes_per_mb}};
}

/// An empty `url` is the config's.
result<remote_archive> open_remote_archive(const node_place& node, const std::string& url, progress_line& line) {
  if (!url.empty() && url.find("://") == std::string::npos)
    return open_archive_folder(url.substr(0, url.find_last_not_of('/') + 1));
  const auto loaded =
      load_config(node.config_file, node.config_file.empty() ? s3_variables() : own_environment(), node.of);
  if (!loaded) return failure(loaded.error().front());
  auto place = loaded->of<s3::settings>().url;
  if (!url.empty()) {
    const auto parsed = s3::parse_location(url);
    if (!parsed) return failure(error_kind::invalid, "bad_arguments", parsed.error().message, "--from");
    place = *parsed;
  }
  if (place.empty())
    return failure(error_kind::invalid, "bad_arguments", "specify --from, or --config with a [backup] url");
  if (!place.folder.empty()) return open_archive_folder(place.folder);
  const auto print_retry = [&line](const error& cause, duration delay) {
    line.print_notice(s3::retry_text(cause, delay));
  };
  BV_ASSIGN(auto backups, s3::open_archive(loaded->others, place, {.on_retry = print_retry}));
  return remote_archive{s3::to_url(place), std::move(backups)};
}

/// If a file of a complete backup's chain is missing, sets its problem, and its end to what can still be restored.
result<void> check_chain(s3::archive& backups, s3::stored_backup& backup) {
  BV_ASSIGN(const auto base, backups.read_manifest(backup.name));
  if (!base) return {};
  BV_ASSIGN(const auto chain, backups.read_chain(backup.name, *base));
  if (!chain.gap) return {};
  BV_ASSIGN(const bool is_kept, backups.has_manifest(backup.name));  // retention deletes the manifest first
  backup.state = is_kept ? s3::backup_state::damaged : s3::backup_state::incomplete;
  if (is_kept) backup.problem = chain.gap;
  backup.extended_until = chain.until;
  backup.segments = chain.segments.size();
  return {};
}

error deleted_while_read(const std::string& backup) {
  return {error_kind::not_found, "not_a_backup",
          "the backup was deleted while it was read, probably by retention after a newer backup; repeat the command",
          backup};
}

/// Prints its URL, and warns if it may be the backup of a node that had already lost its data.
result<std::string> latest_backup_name(remote_archive& remote, std::optional<timestamp> until) {
  BV_ASSIGN(auto newest, remote.backups.newest(runtime::system_clock().now()));
  if (!newest) return failure(error_kind::not_found, "not_a_backup", "there is no complete backup", remote.url);
  if (newest->problem) return failure(*newest->problem);
  BV_ASSIGN(const auto all, remote.backups.list());
  auto backups = all;
  std::erase_if(backups, [&](const s3::stored_backup& backup) {
    return backup.state != s3::backup_state::complete || s3::is_superseded(backup, all);
  });
  if (s3::is_superseded(*newest, all)) {
    std::fprintf(stderr, "skipping %s/%s: region %s made it after it was replaced as the primary\n", remote.url.c_str(),
                 newest->name.c_str(), newest->region.c_str());
    newest = backups.back();  // those of the last epoch remain
  }
  if (const auto listed = std::ranges::find(backups, newest->name, &s3::stored_backup::name); listed != backups.end()) {
    newest = s3::latest_for(backups, *listed, until);
    if (!until && newest->name != listed->name) {  // a chain that has lost its head only seems to end earlier
      BV_TRY(check_chain(remote.backups, *listed));
      if (listed->problem) newest = *listed;
    }
    if (until && newest->name != listed->name) {
      std::fprintf(stderr, "the backup for that time is %s/%s\n", remote.url.c_str(), newest->name.c_str());
      return newest->name;
    }
  }
  std::fprintf(stderr, "the latest backup is %s/%s\n", remote.url.c_str(), newest->name.c_str());
  const auto later = std::ranges::max_element(backups, {}, &s3::stored_backup::epoch);
  if (later != backups.end() && later->epoch > newest->epoch)
    std::fprintf(stderr, "warning: %s/%s has a later epoch; compare them with `bv admin backups`\n", remote.url.c_str(),
                 later->name.c_str());
  const auto largest = std::ranges::max_element(backups, {}, &s3::stored_backup::events);
  if (largest != backups.end() && largest->events > newest->events)
    std::fprintf(stderr, "warning: %s/%s has more events; compare them with `bv admin backups`\n", remote.url.c_str(),
                 largest->name.c_str());
  return newest->name;
}

/// Commands that can download from one prefix to the temporary directory at the same time.
constexpr int temporary_downloads_max = 16;

struct download_folder {
  std::string path;
  storage::folder_lock lock;
};

result<download_folder> lock_download_folder(const std::string& path) {
  BV_ASSIGN(auto lock, storage::folder_lock::take(path));
  return download_folder{path, std::move(lock)};
}

/// Another user can have created an entry with this name in a shared temporary directory.
bool make_private_folder(const std::string& path) {
  ::mkdir(path.c_str(), S_IRWXU);
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == ::geteuid() &&
         (status.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

/// A repeated command gets the same folder. It depends on the prefix and not on the backup, so that commands which keep
/// failing for `latest` leave only one download.
result<download_folder> take_download_folder(const backup_source& source, const std::string& prefix_url) {
  if (!source.restore_to.empty()) {
    BV_ASSIGN(const auto target, storage::restore_target(source.restore_to));
    if (source.work_dir.empty()) return lock_download_folder(target + ".downloading");
  }
  std::error_code code;
  const auto name = "bv-download-" + std::to_string(::geteuid()) + "-" + std::to_string(hash64(prefix_url)) + "-";
  const std::filesystem::path work_dir = source.work_dir;
  const auto stem = ((work_dir.empty() ? std::filesystem::temp_directory_path(code) : work_dir) / name).string();
  for (int number = 0; !code && number < temporary_downloads_max; ++number) {
    const auto path = stem + std::to_string(number);
    if (!make_private_folder(path)) continue;
    if (auto folder = lock_download_folder(path)) return folder;
  }
  return failure(error_kind::unavailable, "disk_failed",
                 "cannot create a temporary directory; check TMPDIR or --work-dir", stem + "*");
}

/// While it exists, SIGINT and SIGTERM print a text before they end the process. At most one may exist.
class exit_notice {
 public:
  explicit exit_notice(const std::string& text) : line_("\n" + text + "\n") {
    current_line = &line_;
    struct sigaction action {};
    action.sa_handler = print_and_exit;
    action.sa_flags = SA_NODEFER;
    for (const int number : {SIGINT, SIGTERM}) {
      ::sigaction(number, nullptr, &previous_[number]);
      if (previous_[number].sa_handler != SIG_IGN) ::sigaction(number, &action, nullptr);
    }
  }
  ~exit_notice() {
    for (const auto& [number, action] : previous_) ::sigaction(number, &action, nullptr);
  }
  exit_notice(const exit_notice&) = delete;
  exit_notice& operator=(const exit_notice&) = delete;

 private:
  static void print_and_exit(int number) {
    constexpr int signal_exit_base = 128;
    const auto* const line = current_line.load();
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line->data(), line->size());
    std::signal(number, SIG_DFL);
    std::raise(number);
    ::_exit(signal_exit_base + number);  // the first process of a container ignores the signal
  }

  static inline std::atomic<const std::string*> current_line{nullptr};
  const std::string line_;
  std::map<int, struct sigaction> previous_;
};

const char* backup_state_name(s3::backup_state state) {
  switch (state) {
    case s3::backup_state::complete: return "complete";
    case s3::backup_state::incomplete: return "incomplete";
    case s3::backup_state::unreadable: return "unreadable";
    case s3::backup_state::unavailable: return "unavailable";
    case s3::backup_state::damaged: return "damaged";
  }
  return "";
}

void print_backups(const std::string& url, const std::vector<s3::stored_backup>& backups) {
  if (backups.empty()) std::printf("no backups in %s\n", url.c_str());
  for (const auto& backup : backups) {
    auto details = backup.state == s3::backup_state::complete ? std::to_string(backup.events) + " events" : "";
    if (backup.extended_until)
      details += "  " + std::to_string(backup.segments) + " segments  " + to_rfc3339(backup.time) + " to " +
                 to_rfc3339(backup.until());
    if (!backup.region.empty()) details += "  region " + backup.region;
    if (!backup.region.empty() || backup.epoch != 0) details += "  epoch " + std::to_string(backup.epoch);
    if (backup.problem) details = backup.problem->message;
    std::printf("%s/%s  %-11s  %10s  %s\n", url.c_str(), backup.name.c_str(), backup_state_name(backup.state),
                size_text(backup.size_bytes).c_str(), details.c_str());
  }
}

boost::json::object backups_as_json(const std::string& url, const std::vector<s3::stored_backup>& backups) {
  boost::json::array items;
  for (const auto& backup : backups) {
    boost::json::object item;
    item["url"] = std::string(url).append("/").append(backup.name);
    item["state"] = backup_state_name(backup.state);
    item["size_bytes"] = backup.size_bytes;
    if (backup.state == s3::backup_state::complete) {
      item["created_at"] = to_rfc3339(backup.time);
      item["restorable_until"] = to_rfc3339(backup.until());
      item["segments"] = backup.segments;
      item["events"] = backup.events;
      item["epoch"] = backup.epoch;
      if (!backup.region.empty()) item["region"] = backup.region;
    }
    if (backup.state == s3::backup_state::damaged) item["restorable_until"] = to_rfc3339(backup.until());
    if (backup.problem) item["reason"] = describe(*backup.problem);
    items.push_back(std::move(item));
  }
  boost::json::object document;
  document["backups"] = std::move(items);
  return document;
}

/// `scratch` is a folder of this command, which the caller deletes.
result<storage::restore_plan> read_with_segments(const std::string& folder,
                                                 const std::shared_ptr<storage::chain_reader>& segments,
                                                 const std::string& scratch, storage::restore_options& options,
                                                 const backup_reader& read) {
  options.extension = segments;
  options.work_folder = scratch + "/work";
  const auto contracts = scratch + "/contracts";
  std::error_code ignored;
  for (const auto& path : {options.work_folder, contracts}) {
    std::filesystem::remove_all(path, ignored);
    BV_TRY(storage::make_folder(path));
  }
  BV_TRY(segments->write_files_beside(contracts));
  auto plan = read({folder, segments->has_files_beside() ? contracts : folder});
  std::filesystem::remove_all(options.work_folder, ignored);
  return plan;
}

result<storage::restore_plan> with_backup_directory(const backup_source& source, storage::restore_options& options,
                                                    progress_line& line, const backup_reader& read) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  auto folder = source.from;
  const fs::path path = folder.substr(0, folder.find_last_not_of('/') + 1);
  const bool names_latest = path.filename() == "latest" && !fs::exists(path, ignored);
  if (names_latest || is_archive(folder)) {
    const auto parent = path.has_parent_path() ? path.parent_path().string() : ".";
    BV_ASSIGN(auto archive, open_remote_archive(source.node, names_latest ? parent : folder, line));
    BV_ASSIGN(const auto name, latest_backup_name(archive, options.until));
    folder = archive.url + "/" + name;
  }
  const auto manifest = folder + "/" + storage::manifest_name;
  if (folder == source.from && !fs::exists(manifest, ignored)) return read({folder, folder});
  auto plan = [&]() -> result<storage::restore_plan> {
    BV_ASSIGN(const auto segments, storage::chain_reader::open(folder, options.until, options.task.cipher));
    if (!segments) return read({folder, folder});
    BV_ASSIGN(const auto scratch, take_download_folder(source, folder));
    auto outcome = read_with_segments(folder, segments, scratch.path, options, read);
    fs::remove_all(scratch.path, ignored);
    return outcome;
  }();
  if (!plan && !fs::exists(manifest, ignored)) return failure(deleted_while_read(folder));
  return plan;
}

}  // namespace

bool is_archive(const std::string& location) {
  if (is_s3_url(location)) return true;
  if (std::error_code code; std::filesystem::exists(location + "/" + storage::manifest_name, code)) return false;
  const auto names = s3::folder_store(location).list_folders("");
  return names && std::ranges::any_of(*names, s3::is_backup_name);
}

bool is_configured_archive(const node_place& node, const std::string& folder) {
  const auto loaded =
      load_config(node.config_file, node.config_file.empty() ? s3_variables() : own_environment(), node.of);
  std::error_code code;
  return loaded && std::filesystem::equivalent(loaded->of<s3::settings>().url.folder, folder, code);
}

bool is_s3_url(const std::string& location) { return location.starts_with(s3::url_scheme); }

result<storage::restore_plan> with_local_backup(const backup_source& source, storage::restore_options& options,
                                                progress_line& line, const backup_reader& read) {
  const auto& from = source.from;
  if (!is_s3_url(from)) return with_backup_directory(source, options, line, read);
  const auto url = from.substr(0, from.find_last_not_of('/') + 1);
  const auto last_slash = url.rfind('/');
  auto name = url.substr(last_slash + 1);
  if (name != "latest" && !s3::is_backup_name(name))
    return failure(error_kind::invalid, "bad_arguments",
                   "the URL must end with /latest, or with a name that `bv admin backups` lists", "--from");
  BV_ASSIGN(auto remote, open_remote_archive(source.node, url.substr(0, last_slash), line));
  BV_ASSIGN(const auto download, take_download_folder(source, remote.url));
  const auto folder = download.path + "/backup";
  const auto kept_text = "the download stays in " + download.path + "; repeat the command to resume it, or delete it";
  const exit_notice on_signal(kept_text);
  std::error_code ignored;
  if (std::filesystem::exists(folder, ignored)) line.print_notice("resuming the download in " + download.path);
  auto plan = [&]() -> result<storage::restore_plan> {
    if (name == "latest") {
      BV_ASSIGN(name, latest_backup_name(remote, options.until));
    }
    const auto downloaded = remote.backups.download(name, folder, options.task, options.until);
    if (!downloaded && downloaded.error().code == "backup_damaged" && !remote.backups.has_manifest(name).value_or(true))
      return failure(deleted_while_read(remote.url + "/" + name));
    BV_TRY(downloaded);
    BV_ASSIGN(const auto segments, storage::chain_reader::open(folder, options.until, options.task.cipher));
    return segments ? read_with_segments(folder, segments, download.path, options, read) : read({folder, folder});
  }();
  const bool is_resumable = !plan && plan.error().code != "backup_damaged" && plan.error().code != "disk_full";
  if (is_resumable && std::filesystem::exists(folder, ignored))
    line.print_notice(kept_text);
  else
    std::filesystem::remove_all(download.path, ignored);
  return plan;
}

int run_list_backups_command(const list_backups_options& options) {
  progress_line line(stderr, false);
  auto remote = open_remote_archive(options.node, options.from, line);
  if (!remote) return give_up("backups", remote.error());
  if (std::error_code code; std::filesystem::exists(remote->url + "/" + storage::manifest_name, code))
    return give_up("backups",
                   {error_kind::invalid, "bad_arguments",
                    "the directory is a single backup, not an archive; `bv admin verify` describes it", remote->url});
  auto backups = remote->backups.list();
  if (!backups) return give_up("backups", backups.error());
  for (auto& backup : *backups) {
    if (backup.state != s3::backup_state::complete) continue;
    if (const auto checked = check_chain(remote->backups, backup); !checked) return give_up("backups", checked.error());
  }
  if (options.json)
    print_json(backups_as_json(remote->url, *backups));
  else
    print_backups(remote->url, *backups);
  return exit_done;
}

}  // namespace bv::tools
