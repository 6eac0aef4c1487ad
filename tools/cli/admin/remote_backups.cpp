#include "tools/cli/admin/remote_backups.hpp"

#include <semaphore.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/json.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/s3/settings.hpp"
#include "runtime/clock.hpp"
#include "storage/backup/restore.hpp"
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

/// An empty `url` is the config's.
result<remote_archive> open_remote_archive(const node_place& node, const std::string& url) {
  const auto loaded =
      load_config(node.config_file, node.config_file.empty() ? s3_variables() : own_environment(), node.of);
  if (!loaded) return failure(loaded.error().front());
  auto place = loaded->of<s3::settings>().url;
  if (!url.empty()) {
    const auto parsed = s3::parse_location(url);
    if (!parsed) return failure(error_kind::invalid, "bad_arguments", parsed.error().message, "--from");
    place = *parsed;
  }
  if (place.bucket_name.empty())
    return failure(error_kind::invalid, "bad_arguments", "specify --from, or --config with a [backup] url");
  BV_ASSIGN(auto backups, s3::open_archive(loaded->others, place));
  return remote_archive{s3::to_url(place), std::move(backups)};
}

/// Prints its URL, and warns if it may be the backup of a node that had already lost its data.
result<std::string> latest_backup_name(remote_archive& remote) {
  BV_ASSIGN(auto newest, remote.backups.newest(runtime::system_clock().now()));
  if (!newest) return failure(error_kind::not_found, "not_a_backup", "there is no complete backup", remote.url);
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

std::atomic<int> download_signal{0};
sem_t download_wake;  // sem_post() is safe in a signal handler

void on_download_signal(int number) {
  download_signal = number;
  ::sem_post(&download_wake);
}

/// Until `stop` is requested, SIGINT and SIGTERM delete the folder before they end the process.
void delete_on_signal(const std::stop_token& stop, const std::string& folder) {
  constexpr int attempts_max = 5;  // the download can create a file meanwhile
  ::sem_init(&download_wake, 0, 0);
  const std::stop_callback on_stop(stop, [] { ::sem_post(&download_wake); });
  std::vector<int> handled;
  for (const int number : {SIGINT, SIGTERM}) {
    if (std::signal(number, on_download_signal) == SIG_IGN)
      std::signal(number, SIG_IGN);
    else
      handled.push_back(number);
  }
  while (!stop.stop_requested() && download_signal == 0) ::sem_wait(&download_wake);
  for (const int number : handled) std::signal(number, SIG_DFL);
  if (download_signal == 0) return;
  std::error_code code;
  for (int attempt = 0; attempt < attempts_max && std::filesystem::exists(folder, code); ++attempt)
    std::filesystem::remove_all(folder, code);
  std::raise(download_signal);
}

const char* backup_state_name(s3::backup_state state) {
  switch (state) {
    case s3::backup_state::complete: return "complete";
    case s3::backup_state::incomplete: return "incomplete";
    case s3::backup_state::unreadable: return "unreadable";
  }
  return "";
}

void print_backups(const std::string& url, const std::vector<s3::stored_backup>& backups) {
  if (backups.empty()) std::printf("no backups in %s\n", url.c_str());
  for (const auto& backup : backups) {
    auto details = backup.state == s3::backup_state::complete ? std::to_string(backup.events) + " events" : "";
    if (!backup.region.empty()) details += "  region " + backup.region;
    if (!backup.region.empty() || backup.epoch != 0) details += "  epoch " + std::to_string(backup.epoch);
    std::printf("%s/%s  %-10s  %10s  %s\n", url.c_str(), backup.name.c_str(), backup_state_name(backup.state),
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
      item["events"] = backup.events;
      item["epoch"] = backup.epoch;
      if (!backup.region.empty()) item["region"] = backup.region;
    }
    items.push_back(std::move(item));
  }
  boost::json::object document;
  document["backups"] = std::move(items);
  return document;
}

}  // namespace

bool is_s3_url(const std::string& location) { return location.starts_with(s3::url_scheme); }

local_backup::~local_backup() {
  std::error_code ignored;
  if (!download_folder_.empty()) std::filesystem::remove_all(download_folder_, ignored);
}

result<void> local_backup::make_download_folder(const std::string& restore_to) {
  std::error_code code;
  if (restore_to.empty()) {
    auto path = (std::filesystem::temp_directory_path(code) / "bv-download-XXXXXX").string();
    if (code || !::mkdtemp(path.data()))
      return failure(error_kind::unavailable, "disk_failed", "cannot create a temporary directory; check TMPDIR", path);
    download_folder_ = path;
    return {};
  }
  // The name is fixed, so that a repeated restore replaces the download of an interrupted one.
  BV_ASSIGN(const auto target, storage::restore_target(restore_to));
  BV_ASSIGN(lock_, storage::folder_lock::take(target + ".downloading"));
  download_folder_ = target + ".downloading";
  std::filesystem::remove_all(download_folder_ + "/backup", code);
  return {};
}

result<std::string> local_backup::open(const std::string& from, const node_place& node, const std::string& restore_to,
                                       const storage::backup_task& task) {
  if (!is_s3_url(from)) return from;
  const auto url = from.substr(0, from.find_last_not_of('/') + 1);
  const auto last_slash = url.rfind('/');
  auto name = url.substr(last_slash + 1);
  if (name != "latest" && !s3::is_backup_name(name))
    return failure(error_kind::invalid, "bad_arguments",
                   "the URL must end with /latest, or with a name that `bv admin backups` lists", "--from");
  BV_ASSIGN(auto remote, open_remote_archive(node, url.substr(0, last_slash)));
  BV_TRY(make_download_folder(restore_to));
  signal_watch_ = std::jthread(delete_on_signal, download_folder_);
  if (name == "latest") {
    BV_ASSIGN(name, latest_backup_name(remote));
  }
  auto folder = download_folder_ + "/backup";
  BV_TRY(remote.backups.download(name, folder, task));
  return folder;
}

int run_list_backups_command(const list_backups_options& options) {
  auto remote = open_remote_archive(options.node, options.from);
  if (!remote) return give_up("backups", remote.error());
  const auto backups = remote->backups.list();
  if (!backups) return give_up("backups", backups.error());
  if (options.json)
    print_json(backups_as_json(remote->url, *backups));
  else
    print_backups(remote->url, *backups);
  return exit_done;
}

}  // namespace bv::tools
