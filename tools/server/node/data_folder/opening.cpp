#include "tools/server/node/data_folder/opening.hpp"

#include <algorithm>
#include <set>

#include "protocols/cluster/certificates/certificate_facts.hpp"
#include "protocols/local/isolation.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/data_folder/drill.hpp"
#include "tools/server/node/data_folder/identity.hpp"

namespace bv::tools {
namespace {

std::optional<storage::member_description> stored_member_of(const std::optional<node_identity>& identity) {
  if (!identity || !identity->cluster) return std::nullopt;
  storage::member_description member{.addresses = identity->addresses, .authorities = identity->authorities};
  for (const auto* nodes : {&identity->cluster->founded.founders, &identity->cluster->members})
    for (const auto& node : *nodes) {
      if (node.node == identity->node.value) member.name = node.name;
      // The founding addresses alone prove nothing, because all of them may have changed since.
      if (!member.addresses.empty() && std::ranges::count(member.addresses, node.address) == 0)
        member.addresses.push_back(node.address);
    }
  return member;
}

}  // namespace

storage::member_description configured_member(const node_config& config) {
  std::set<std::string> addresses(config.cluster.seeds.begin(), config.cluster.seeds.end());
  addresses.insert(to_text(config.cluster.listen));
  storage::member_description member{.name = config.node.id, .addresses = {addresses.begin(), addresses.end()}};
  if (config.cluster.insecure) return member;
  // The links report an unreadable file.
  if (const auto authorities = cluster::read_certificate_facts(config.cluster.authority))
    for (const auto& authority : *authorities) member.authorities.push_back(authority.fingerprint);
  return member;
}

void warn_of_unknown_addresses(const storage::store_options& options, const runtime::note_handler& warn) {
  if (options.stored_member && options.opener && options.opener->member &&
      storage::are_unrelated(options.stored_member->addresses, options.opener->member->addresses))
    warn({runtime::note_level::warning,
          "[cluster] listen and seeds have no address that this data directory knows. The node stays a member of its "
          "own cluster, and rejects the nodes of any other"});
}

result<storage::store_options> checked_store_options(const node_config& config) {
  BV_TRY(check_drill_folder(config.node.data_dir, local::is_isolated()));
  storage::store_options options{.folder = config.node.data_dir,
                                 .shards = config.cluster.shards,
                                 .durable = config.storage.durability,
                                 .catches_up = !config.cluster.wanted(),
                                 .opens_corrupt = config.cluster.wanted(),
                                 .format_max = config.storage.format};
  BV_ASSIGN(options.cipher, storage::file_cipher::read_keys(config.storage.encryption_key_file));
  storage::directory_opener opener{.has_region = config.of<region_settings>().wanted()};
  if (config.cluster.wanted()) opener.member = configured_member(config);
  options.opener = std::move(opener);
  BV_ASSIGN(const auto identity, read_identity(options.folder));
  options.stored_member = stored_member_of(identity);
  BV_TRY(storage::check_directory(options));
  return options;
}

}  // namespace bv::tools
