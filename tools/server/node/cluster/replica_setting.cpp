#include "tools/server/node/cluster/replica_setting.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include "protocols/cluster/certificates/whole_file.hpp"
#include "tools/server/node/data_folder/identity.hpp"

namespace bv::tools {
namespace {

/// Holds "CLUSTER_ID REPLICAS COPIES". Earlier versions wrote no COPIES, and no file until a change. Only warnings depend on it.
std::string replicas_file(const node_config& config) { return config.node.data_dir + "/cluster-replicas"; }

std::uint16_t recorded_replicas(const node_config& config, const runtime::charter& founded) {
  std::uint64_t cluster_id = 0;
  std::uint16_t replicas = 0;
  std::ifstream file(replicas_file(config));
  file >> cluster_id >> replicas;
  return file && cluster_id == founded.cluster ? replicas : founded.replicas;
}

std::string recorded_copies(const node_config& config, const runtime::charter& founded) {
  std::uint64_t cluster_id = 0;
  std::string replicas, copies;
  std::ifstream(replicas_file(config)) >> cluster_id >> replicas >> copies;
  return cluster_id == founded.cluster ? copies : std::string();
}

std::string copies_text(bool is_partial) { return is_partial ? "replicas" : "all"; }

std::string copies_warning(bool is_configured_partial) {
  const auto configured = copies_text(is_configured_partial), actual = copies_text(!is_configured_partial);
  return "[cluster] copies = \"" + configured + "\" has no effect, because the cluster has \"" + actual +
         "\": set copies = \"" + actual + "\" and restart this node, or change the cluster with `bv admin copies " +
         configured + "`";
}

std::string single_replica_warning(std::size_t nodes, const std::string& remedy) {
  return "[cluster] replicas: each shard has one voter, so the loss of any of the " + std::to_string(nodes) +
         " nodes stops its shards and can lose data: " + (nodes < 3 ? "add a third node and " : "") + remedy;
}

std::vector<std::string> compare_replicas(const cluster_settings& settings, std::uint16_t replicas, std::size_t nodes) {
  std::vector<std::string> warnings;
  const auto configured = std::to_string(settings.replicas), actual = std::to_string(replicas);
  if (settings.replicas != replicas)
    warnings.push_back("[cluster] replicas = " + configured + " has no effect, because the cluster has " + actual +
                       ": set replicas = " + actual +
                       (settings.seeds.size() < replicas ? " with at least " + actual + " seeds" : "") +
                       " and restart this node, or change the cluster with `bv admin replicas " + configured + "`");
  if (replicas == 1 && nodes > 1) warnings.push_back(single_replica_warning(nodes, "run `bv admin replicas 3`"));
  return warnings;
}

}  // namespace

bool replicas_differ(const cluster_settings& settings, const runtime::membership::view& view) {
  return view.version > 0 && view.state.replicas != settings.replicas;
}

bool copies_differ(const cluster_settings& settings, const runtime::membership::view& view) {
  return view.version > 0 && view.state.partial != settings.partial;
}

std::vector<std::string> replica_warnings(const cluster_settings& settings, const runtime::membership::view& view) {
  if (view.version == 0) return {};
  auto warnings = compare_replicas(settings, view.state.replicas, view.state.nodes.size());
  if (copies_differ(settings, view)) warnings.push_back(copies_warning(settings.partial));
  return warnings;
}

std::vector<std::string> stored_replica_warnings(const node_config& config) {
  if (!config.cluster.wanted()) return {};
  const auto seeds = config.cluster.seeds.size();
  const auto stored = read_identity(config.node.data_dir).value_or(std::nullopt);
  if (stored && stored->cluster) {
    auto warnings = compare_replicas(config.cluster, recorded_replicas(config, stored->cluster->founded), seeds);
    if (recorded_copies(config, stored->cluster->founded) == copies_text(!config.cluster.partial))
      warnings.push_back(copies_warning(config.cluster.partial));
    return warnings;
  }
  if (config.cluster.replicas > 1 || seeds == 1) return {};
  return {single_replica_warning(seeds, "set replicas = 3 on all nodes before the first start")};
}

void replica_watch::observe(const node_config& config, const runtime::membership& members, logger& log,
                            bool is_follower) {
  const auto view = members.now();
  if (std::exchange(version_, view->version) == view->version) return;
  auto settings = config.cluster;
  settings.partial = settings.partial && !is_follower;
  const auto copies = is_follower || view->version == 0 ? std::string() : copies_text(view->state.partial);
  if (recorded_replicas(config, members.founded()) != view->state.replicas ||
      recorded_copies(config, members.founded()) != copies) {
    const auto text =
        std::to_string(view->state.cluster) + " " + std::to_string(view->state.replicas) + " " + copies + "\n";
    const auto written = cluster::write_whole_file(replicas_file(config), text, 0644, cluster::existing::replace);
    if (!written) log.write(log_level::warning, "cluster", describe(written.error()));
  }
  auto warnings = replica_warnings(settings, *view);
  for (const auto& warning : warnings)
    if (std::ranges::count(logged_, warning) == 0) log.write(log_level::warning, "config", warning);
  logged_ = std::move(warnings);
}

}  // namespace bv::tools
