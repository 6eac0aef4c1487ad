#include "tools/server/node/folder_check.hpp"

#include <unistd.h>

#include <filesystem>

#include "protocols/access/checked_node.hpp"
#include "protocols/access/keys/signing_keys.hpp"
#include "runtime/shard_of.hpp"
#include "storage/offline/inspect_directory.hpp"
#include "storage/scan/scan_log.hpp"
#include "tools/server/node/cluster/cluster_start.hpp"
#include "tools/server/node/data_folder/outbound_checks.hpp"
#include "tools/server/node/region/region_folder.hpp"
#include "tools/server/node/region/region_host.hpp"

namespace bv::tools {
namespace {

std::filesystem::path normal_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::absolute(path, ignored).lexically_normal();
}

/// The path itself if it exists.
std::filesystem::path existing_ancestor(std::filesystem::path path) {
  std::error_code ignored;
  while (path.has_relative_path() && !std::filesystem::exists(path, ignored)) path = path.parent_path();
  return path;
}

/// Not an error, because the node may run as another user.
void warn_if_unwritable(const std::string& path, const runtime::note_handler& warn) {
  if (::access(existing_ancestor(normal_path(path)).c_str(), W_OK) != 0)
    warn({runtime::note_level::warning, "the node must be able to write " + path + ", but this user cannot"});
}

/// Opens the log. Returns the fingerprint of its key file; empty if it has none, or if the config uses none.
result<std::string> read_key_fingerprint(const node_config& config, const storage::store_options& on_disk,
                                         const runtime::note_handler& warn) {
  std::string fingerprint;
  if (is_new_data_dir(config)) return fingerprint;
  const auto issuer = access::issuer_entity();
  const auto visit = [&](const entity_key& entity, std::uint64_t, std::span<const storage::event_view> events) {
    if (entity != issuer) return;
    for (const auto& stored : events)
      if (identity::issuer::event event; identity::issuer::contract::decode(stored.payload, event))
        if (const auto* const added = std::get_if<identity::issuer::keys_added>(&event)) fingerprint = added->key_file;
  };
  const auto scanned = storage::scan_shard(on_disk, runtime::shard_of(issuer, on_disk.shards), visit,
                                           [&] { return config.auth.believes() || !fingerprint.empty(); });
  if (scanned && fingerprint.empty() && lacks_shards(on_disk)) return access::recorded_key_fingerprint(on_disk.folder);
  if (scanned) return fingerprint;
  if (scanned.error().kind == error_kind::invalid) return failure(scanned.error());
  // A running node may have replaced a file meanwhile, and a start repairs some damage.
  warn({runtime::note_level::warning, "the config was not compared with the log: " + describe(scanned.error())});
  return fingerprint;
}

result<void> check_access_key_file(const access::expected_key_file& expected, const std::string& data_dir) {
  std::error_code unreadable;
  if (std::filesystem::exists(expected.path, unreadable) || unreadable) {
    BV_ASSIGN(auto file, access::key_file::open_copy(expected.path));
    return expected.check_matches(access::keyring(std::move(file)));
  }
  BV_TRY(expected.check_may_create());
  const auto folder = normal_path(expected.path).parent_path() / "";
  const bool is_made_with_data_dir = (normal_path(data_dir) / "").string().starts_with(folder.string());
  if (is_made_with_data_dir || std::filesystem::is_directory(folder, unreadable)) return {};
  return failure(error_kind::invalid, "key_file_unwritable", "the key file's directory does not exist", expected.path);
}

}  // namespace

bool lacks_shards(const storage::store_options& on_disk) {
  const auto whole = storage::check_directory_holds_all_shards(on_disk);
  return !whole && whole.error().code == "shard_not_held";
}

result<void> check_data_folder(const node_config& config, const storage::store_options& on_disk,
                               const runtime::note_handler& warn) {
  const auto nearest = existing_ancestor(normal_path(on_disk.folder));
  if (std::error_code ignored; !std::filesystem::is_directory(nearest, ignored))
    return failure(error_kind::invalid, "data_dir_unusable", nearest.string() + " is not a directory",
                   "[node] data_dir");
  warn_if_unwritable(on_disk.folder, warn);
  BV_TRY(storage::inspect_directory(on_disk));
  BV_ASSIGN(const auto fingerprint, read_key_fingerprint(config, on_disk, warn));
  BV_ASSIGN(const auto role, check_region_folder(config, on_disk));
  if (role == runtime::region::role::follower) BV_TRY(check_local_store(on_disk));
  if (config.cluster.wanted()) BV_TRY(check_identity(on_disk.folder));
  if (config.auth.believes()) return {};
  const access::expected_key_file expected{.path = config.of<access::settings>().key_file,
                                           .fingerprint = fingerprint,
                                           .is_passive = role != runtime::region::role::primary,
                                           .is_in_cluster = config.cluster.wanted()};
  warn_if_unwritable(expected.path, warn);
  return check_access_key_file(expected, on_disk.folder);
}

}  // namespace bv::tools
