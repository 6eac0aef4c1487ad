#include "tools/server/node/config/cluster_table.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "tools/server/node/config/settings.hpp"

namespace bv::tools {

using config::integer;
using config::refused;
using config::table_of;

namespace {

result<std::vector<std::string>> parse_seeds(const std::vector<std::string>& seeds) {
  for (const auto& seed : seeds) BV_TRY(config::parse_address(seed));
  for (auto one = seeds.begin(); one != seeds.end(); ++one)
    if (std::find(seeds.begin(), one, *one) != one) return refused("\"" + *one + "\" is named twice");
  return seeds;
}

result<std::string> parse_bind_address(std::string_view text) {
  std::string address(text);
  in6_addr parsed{};
  if (::inet_pton(AF_INET, address.c_str(), &parsed) == 1 || ::inet_pton(AF_INET6, address.c_str(), &parsed) == 1)
    return address;
  return refused(config::quoted(text) + " is not an IP address without a port, such as 10.0.0.7");
}

/// What one key alone can't tell.
config::problems check_cluster(const cluster_settings& cluster) {
  config::problems found;
  const auto wrong = [&](std::string why, std::string key = {}) {
    found.push_back({error_kind::invalid, "config_value", std::move(why), std::move(key)});
  };
  const bool all_files = !cluster.certificate.empty() && !cluster.key.empty() && !cluster.authority.empty();
  const bool any_file = !cluster.certificate.empty() || !cluster.key.empty() || !cluster.authority.empty();
  if (cluster.wanted() && !cluster.insecure && !all_files)
    wrong(
        "the links between nodes need certificate, key and authority (create them with `bv admin ca`), or insecure = "
        "true on a trusted private network");
  if (cluster.link_timeout_ms && *cluster.link_timeout_ms < 2 * cluster.election_timeout_ms)
    wrong("it must be at least twice election_timeout_ms, because a closed link starts an election", "link_timeout_ms");
  // A slower copy would pause for so long between two chunks that it counts as stalled.
  if (cluster.move_bytes_per_s > 0 && cluster.move_bytes_per_s < 65'536)
    wrong("it must be 0 (unlimited), or at least 65536", "move_bytes_per_s");
  if (cluster.insecure && any_file) wrong("insecure = true and certificates contradict each other");
  if (!cluster.wanted() && cluster.replicas > 1) wrong("it must be 1 on a node without seeds", "replicas");
  if (cluster.wanted() && cluster.replicas > cluster.seeds.size())
    wrong(std::to_string(cluster.seeds.size()) + " seeds can't hold " + std::to_string(cluster.replicas) + " replicas",
          "replicas");
  return found;
}

}  // namespace

config::table cluster_table() {
  config::table table =
      table_of<cluster_settings>("cluster")
          .key("listen", config::address(), &cluster_settings::listen)
          .key("bind", config::text("an IP address", parse_bind_address), &cluster_settings::bind)
          .key(
              "seeds",
              config::list("a list of HOST:PORT of the cluster's founding nodes; empty for a single node", parse_seeds),
              &cluster_settings::seeds)
          .key("shards", integer(1, 1024), &cluster_settings::shards)
          .key("replicas", integer(1, 7), &cluster_settings::replicas)
          .key("copies", config::choice<bool>(R"("all" or "replicas")", {{"all", false}, {"replicas", true}}),
               &cluster_settings::partial)
          .key("move_bytes_per_s", integer(0, std::int64_t{1} << 40), &cluster_settings::move_bytes_per_s)
          .key("dead_node_timeout_s", integer(0, 604'800), &cluster_settings::dead_node_timeout_s)
          .key("election_timeout_ms", integer(300, 5000), &cluster_settings::election_timeout_ms)
          .key("link_timeout_ms", integer(1000, 60'000), &cluster_settings::link_timeout_ms)
          .key("insecure", config::boolean(), &cluster_settings::insecure)
          .key("certificate", config::file(), &cluster_settings::certificate)
          .key("key", config::file(), &cluster_settings::key)
          .key("authority", config::file(), &cluster_settings::authority);
  table.check = [](const config::values& all) {
    const auto& cluster = all.of<cluster_settings>();
    auto found = check_cluster(cluster);
    if (cluster.partial && all.of<storage_settings>().format < 2)
      found.push_back({error_kind::invalid, "config_value",
                       "a node cannot drop copies with [storage] format = 1; remove one of the two settings",
                       "copies"});
    return found;
  };
  return table;
}

}  // namespace bv::tools
