#include "tools/server/node/cluster/replica_setting.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include "protocols/cluster/certificates/whole_file.hpp"
#include "tools/server/node/data_folder/identity.hpp"

namespace bv::tools {
namespace {

/// Holds "CLUSTER_ID REPLICAS" once the count has changed. Only warnings depend on it.
std::string replicas_file(const node_config& config) { return config.node.data_dir + "/cluster-replicas"; }

std::uint16_t recorded_replicas(const node_config& config, const runtime::charter& founded) {
  std::uint64_t cluster_id = 0;
  std::uint16_t replicas = 0;
  std::ifstream file(replicas_file(config));
  file >> cluster_id >> replicas;
  return file && cluster_id == founded.cluster ? replicas : founded.replicas;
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

std::vector<std::string> replica_warnings(const cluster_settings& settings, const runtime::membership::view& view) {
  if (view.version == 0) return {};
  return compare_replicas(settings, view.state.replicas, view.state.nodes.size());
}

std::vector<std::string> stored_replica_warnings(const node_config& config) {
  if (!config.cluster.wanted()) return {};
  const auto seeds = config.cluster.seeds.size();
  const auto stored = read_identity(config.node.data_dir).value_or(std::nullopt);
  if (stored && stored->cluster)
    return compare_replicas(config.cluster, recorded_replicas(config, stored->cluster->founded), seeds);
  if (config.cluster.replicas > 1 || seeds == 1) return {};
  return {single_replica_warning(seeds, "set replicas = 3 on all nodes before the first start")};
}

void replica_watch::observe(const node_config& config, const runtime::membership& members, logger& log) {
  const auto view = members.now();
  if (std::exchange(version_, view->version) == view->version) return;
  if (recorded_replicas(config, members.founded()) != view->state.replicas) {
    const auto text = std::to_string(view->state.cluster) + " " + std::to_string(view->state.replicas) + "\n";
    const auto written = cluster::write_whole_file(replicas_file(config), text, 0644, cluster::existing::replace);
    if (!written) log.write(log_level::warning, "cluster", describe(written.error()));
  }
  auto warnings = replica_warnings(config.cluster, *view);
  for (const auto& warning : warnings)
    if (std::ranges::count(logged_, warning) == 0) log.write(log_level::warning, "config", warning);
  logged_ = std::move(warnings);
}

}  // namespace bv::tools
