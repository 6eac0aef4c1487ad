#include "tools/server/node/encryption/key_usage.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>

#include "protocols/smtp/mail.hpp"

namespace bv::tools {

std::string encrypted_mail_folder(const node_config& config) {
  const auto& chosen = config.of<smtp::mail_settings>().folder;
  if (chosen.empty()) return config.node.data_dir + "/mail";
  const auto resolve = [](const std::string& path) {
    std::error_code ignored;
    return (std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored) / "").string();
  };
  return resolve(chosen).starts_with(resolve(config.node.data_dir)) ? chosen : std::string();
}

void encrypt_mail_files(const node_config& config, std::shared_ptr<const storage::file_cipher> cipher,
                        config::values& protocol_config) {
  if (!cipher || encrypted_mail_folder(config).empty()) return;
  protocol_config.of<smtp::mail_settings>().encrypt = [cipher = std::move(cipher)](std::string_view message) {
    return cipher->seal(message);
  };
}

result<void> check_encryption_keys(const storage::store_options& on_disk) {
  for (const auto* folder : {"/log", "/derived", "/region", "/region/local/log", "/region/local/derived"})
    BV_TRY(storage::check_folder_key(on_disk.folder + folder, on_disk.cipher.get()));
  return {};
}

result<std::vector<storage::keyed_file>> list_encrypted_files(const node_config& config) {
  const auto& root = config.node.data_dir;
  // Not the whole directory, which can contain a backup that is being uploaded, or another node's data.
  std::vector<std::string> folders{root + "/log", root + "/derived", root + "/region", root + "/mail",
                                   encrypted_mail_folder(config)};
  std::error_code unlisted, gone;
  for (std::filesystem::directory_iterator entry(root, unlisted), end; !unlisted && entry != end;
       entry.increment(unlisted)) {
    const auto name = entry->path().filename().string();
    if ((name.starts_with("derived.") || name.starts_with("set-aside-")) && entry->is_directory(gone))
      folders.push_back(entry->path().string());
  }
  std::vector<storage::keyed_file> files;
  for (const auto& folder : folders) {
    BV_ASSIGN(auto listed, storage::list_keyed_files(folder));
    for (auto& file : listed) {
      std::error_code ignored;
      const auto path = std::filesystem::absolute(file.path, ignored).lexically_normal();
      const bool is_mail = path.extension() == ".eml" || path.filename().string().starts_with(".draft-");
      file.path = path.string();
      if (is_mail || !file.key_id.empty()) files.push_back(std::move(file));
    }
  }
  std::ranges::sort(files, {}, &storage::keyed_file::path);
  files.erase(std::ranges::unique(files, {}, &storage::keyed_file::path).begin(), files.end());
  return files;
}

std::vector<key_usage> usage_of_keys(const std::vector<storage::keyed_file>& files,
                                     const std::vector<std::string>& key_ids) {
  std::vector<key_usage> keys;
  keys.reserve(key_ids.size());
  for (const auto& id : key_ids) keys.push_back({id, keys.empty() ? "current" : "unused"});
  for (const auto& file : files) {
    auto key = std::ranges::find(keys, file.key_id, &key_usage::id);
    if (key == keys.end()) key = keys.insert(key, key_usage{file.key_id, file.key_id.empty() ? "clear" : "missing"});
    if (key->state == "unused") key->state = "old";
    key->files += 1;
    key->size_bytes += file.size_bytes;
    key->example = file.path;
  }
  return keys;
}

result<boost::json::object> reencrypt_data_dir(const node_config& config, const storage::backup_task& task,
                                               bool only_check) {
  BV_ASSIGN(auto files, list_encrypted_files(config));
  std::uint64_t reencrypted_count = 0;
  if (!only_check) {
    BV_ASSIGN(reencrypted_count, storage::reencrypt(files, task));
    BV_ASSIGN(files, list_encrypted_files(config));
  }
  const auto usage = usage_of_keys(files, task.cipher->key_ids());
  boost::json::array keys;
  for (const auto& key : usage)
    keys.push_back(boost::json::object{{"id", key.id},
                                       {"state", key.state},
                                       {"files", key.files},
                                       {"size_bytes", key.size_bytes},
                                       {"example", key.example}});
  return boost::json::object{{"reencrypted_files", reencrypted_count},
                             {"complete", usage.front().files == files.size()},
                             {"keys", std::move(keys)}};
}

}  // namespace bv::tools
