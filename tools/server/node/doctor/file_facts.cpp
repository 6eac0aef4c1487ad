#include "tools/server/node/doctor/file_facts.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "protocols/cluster/certificates/certificate_facts.hpp"
#include "tools/server/node/data_folder/opening.hpp"
#include "tools/server/node/doctor/history.hpp"
#include "tools/server/node/encryption/key_usage.hpp"
#include "tools/server/node/telemetry/background_meter.hpp"

namespace bv::tools::doctor {
namespace {

/// A larger file is a bundle of public CAs. Some of those have always expired, and the node may need none of them.
constexpr std::size_t certificates_per_file_max = 16;

/// Those of the metrics, and those of outgoing connections, with names such as `kafka` and `kafka_authority`.
std::map<std::string, std::string> all_certificate_files(const node_config& config, const program& hosted) {
  auto files = certificates_of(config, hosted);
  for (const auto& [name, setting] : config.given) {
    const auto table_end = name.find("] ");
    const auto* const path = std::get_if<std::string>(&setting.value);
    if (!path || table_end == std::string::npos) continue;
    const auto key = name.substr(table_end + 2);
    auto use = name.substr(1, table_end - 1);
    if (key == "certificate") files.emplace(use, *path);
    if (key == "authority" || key == "client_authority") files.emplace(use.append("_").append(key), *path);
  }
  std::erase_if(files, [](const auto& file) { return file.second.empty(); });
  return files;
}

void add_certificate_facts(const std::string& use, const std::string& path, node_facts& facts) {
  const auto certificates = cluster::read_certificate_facts(path);
  if (!certificates)
    facts.conditions.push_back({"certificate_unreadable", certificates.error().message});
  else if (certificates->size() > certificates_per_file_max)
    facts.unchecked[use] = path + " is a bundle of many CAs";
  else if (!certificates->empty())
    facts.certificates_end[use] =
        std::ranges::min_element(*certificates, {}, &cluster::certificate_facts::not_after)->not_after;
}

/// Compares the files with the key file as it is now, because the next start will read that.
result<void> add_key_facts(const node_config& config, const storage::file_cipher& loaded, node_facts& facts) {
  BV_ASSIGN(const auto key_file, storage::file_cipher::read_keys(config.storage.encryption_key_file));
  if (key_file->key_ids().front() != loaded.key_ids().front())
    facts.conditions.push_back({"encryption_key_not_loaded", "the key file's first key has changed since the start"});
  BV_ASSIGN(const auto files, list_encrypted_files(config));
  for (const auto& key : usage_of_keys(files, key_file->key_ids())) facts.key_states.emplace(key.id, key.state);
  return {};
}

}  // namespace

node_facts read_file_facts(const node_config& config, const program& hosted, const storage::file_cipher* cipher,
                           timestamp now) {
  const auto& data_dir = config.node.data_dir;
  node_facts facts{.local_backup = read_last_backup(data_dir),
                   .disk_growth_bytes_per_day = growth_bytes_per_day(read_disk_history(data_dir, now))};
  if (::access(data_dir.c_str(), W_OK) != 0)
    facts.conditions.push_back({"data_dir_unusable", "the node cannot write to its data directory"});
  if (const auto opening = checked_store_options(config); !opening && opening.error().code == "identity_missing")
    facts.conditions.push_back({"identity_missing", "cluster.json is missing from the data directory"});
  std::error_code unknown;
  if (const auto space = std::filesystem::space(data_dir, unknown); !unknown) {
    facts.disk_bytes = static_cast<std::int64_t>(space.capacity);
    facts.disk_free_bytes = static_cast<std::int64_t>(space.available);
  }
  for (const auto& [use, path] : all_certificate_files(config, hosted)) add_certificate_facts(use, path, facts);
  if (const auto added = cipher ? add_key_facts(config, *cipher, facts) : result<void>(); !added)
    facts.conditions.push_back({added.error().code, added.error().context + ": " + added.error().message});
  return facts;
}

}  // namespace bv::tools::doctor
