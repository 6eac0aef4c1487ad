#include "tools/cli/maintenance/reencrypt_command.hpp"

#include <unistd.h>

#include <boost/json.hpp>
#include <cstdio>
#include <filesystem>

#include "protocols/command_line/exit_codes.hpp"
#include "storage/backup/manifest.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/files/folder_lock.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/encryption/key_usage.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

constexpr std::chrono::minutes reencrypt_silence_max{10};

result<node_config> config_to_reencrypt(const reencrypt_options& options) {
  node_config config;
  config.node.data_dir = options.node.data_dir;
  if (options.node.data_dir.empty()) {
    auto loaded = load_config(options.node.config_file, own_environment(), options.node.of);
    if (!loaded) return failure(loaded.error().front());
    config = *std::move(loaded);
  }
  if (!options.encryption_key_file.empty()) config.storage.encryption_key_file = options.encryption_key_file;
  return config;
}

result<json::object> reencrypt_without_node(const node_config& config, const storage::backup_task& task,
                                            bool only_check) {
  const auto& folder = config.node.data_dir;
  const auto head = storage::read_file_head(folder + "/log/CURRENT");
  if (!head)
    return failure(error_kind::invalid, "data_dir_unusable", "this is no data directory that you can read", folder);
  if (!storage::file_cipher::is_sealed(*head))
    return failure(error_kind::invalid, "data_not_encrypted", "the directory was created without encryption", folder);
  if (!task.cipher)
    return failure(error_kind::invalid, "data_encrypted",
                   "no node is running on this directory; add --encryption-key-file, or use --config", folder);
  if (only_check) return reencrypt_data_dir(config, task, true);
  std::error_code absent;
  if (std::filesystem::exists(folder + "/" + storage::manifest_name, absent))
    return failure(error_kind::invalid, "bad_arguments",
                   "this is a backup, which cannot be changed; restore it and re-encrypt the restored directory",
                   folder);
  std::vector<storage::folder_lock> locks;
  for (const auto& locked : {folder, folder + "/region"}) {
    if (!std::filesystem::exists(locked, absent)) continue;
    BV_ASSIGN(auto lock, storage::folder_lock::take(locked));
    locks.push_back(std::move(lock));
  }
  const storage::store_options on_disk{.folder = folder, .catches_up = false, .cipher = task.cipher};
  BV_TRY(check_encryption_keys(on_disk));
  BV_TRY(storage::check_directory(on_disk));
  return reencrypt_data_dir(config, task, false);
}

result<json::object> reencrypt_with_progress(const reencrypt_options& options) {
  BV_ASSIGN(const auto config, config_to_reencrypt(options));
  progress_line line(stderr, ::isatty(STDERR_FILENO) == 1);
  storage::backup_task task;
  BV_ASSIGN(task.cipher, storage::file_cipher::read_keys(config.storage.encryption_key_file));
  task.bytes_per_s_max = std::uint64_t{options.rate_mb} * 1'000'000;
  task.on_progress = [&](const storage::backup_progress& step) {
    if (!options.json && step.total_bytes > 0) line.show(step.doing, step.done_bytes, step.total_bytes);
  };
  json::object arguments;
  arguments["check"] = options.only_check;
  if (options.rate_mb > 0) arguments["rate_mb"] = options.rate_mb;
  if (task.cipher) arguments["key"] = task.cipher->key_ids().front();
  const auto show = [&](const json::object& step) {
    task.on_progress({step.at("doing").as_string().c_str(), step.at("done_bytes").to_number<std::uint64_t>(),
                      step.at("total_bytes").to_number<std::uint64_t>()});
  };
  auto report = ask_node(config.node.data_dir, "reencrypt", arguments, show, reencrypt_silence_max);
  if (report || report.error().code != "no_node") return report;
  return reencrypt_without_node(config, task, options.only_check);
}

std::string advice_for_key(const json::value& key) {
  const auto& state = key.at("state");
  if (state == "current") return "encrypts new files";
  if (state == "unused") return "can be removed from the key file; older backups may still need it";
  if (state == "missing") return "add it to the key file to read " + std::string(key.at("example").as_string());
  return state == "old" ? "still needed; run `bv admin reencrypt`" : "mail in clear text; run `bv admin reencrypt`";
}

void print_key_usage(const json::array& keys) {
  std::vector<std::vector<std::string>> rows{{"KEY", "ID", "STATE", "FILES", "SIZE", "NOTE"}};
  for (const auto& key : keys) {
    const std::string state(key.at("state").as_string());
    rows.push_back({state == "missing" || state == "clear" ? "-" : std::to_string(rows.size()),
                    std::string(key.at("id").as_string()), state, json::serialize(key.at("files")),
                    size_text(key.at("size_bytes").to_number<std::uint64_t>()), advice_for_key(key)});
  }
  print_table(rows);
}

}  // namespace

int run_reencrypt_command(const reencrypt_options& options) {
  const auto report = reencrypt_with_progress(options);
  if (!report) return give_up("reencrypt", report.error());
  if (options.json) {
    print_json(*report);
  } else {
    if (!options.only_check)
      std::printf("files re-encrypted: %s\n", json::serialize(report->at("reencrypted_files")).c_str());
    print_key_usage(report->at("keys").as_array());
  }
  return report->at("complete").as_bool() ? exit_done : exit_failed;
}

}  // namespace bv::tools
