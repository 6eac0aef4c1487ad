#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/config/listen_address.hpp"
#include "protocols/cluster/channel/options.hpp"

namespace bv::tools {

/// The table `[region]`. The optional members are set whenever the config is valid and `wanted()`.
struct region_settings {
  std::string name;  ///< empty: the node belongs to no region
  std::optional<std::uint8_t> number;
  std::string deployment;
  std::optional<bool> starts_as_primary;
  config::listen_address listen{"127.0.0.1", 9300};
  std::string bind;                ///< an IP address; empty: the host of `listen`
  std::vector<std::string> nodes;  ///< the region addresses of all nodes of both regions
  bool insecure = false;
  std::string certificate, key, authority;  ///< PEM files
  std::string url;
  bool forwards_writes = true;
  std::uint32_t switch_timeout_s = 20;
  std::uint32_t link_timeout_ms = 2000;

  [[nodiscard]] bool wanted() const { return !name.empty(); }
  [[nodiscard]] config::listen_address bound() const { return {bind.empty() ? listen.host : bind, listen.port}; }
  /// The name of a node of this region on the region links and in its certificate.
  [[nodiscard]] std::string link_name(const std::string& node_id) const { return node_id + "." + name; }
  [[nodiscard]] cluster::certificate_files certificates() const { return {certificate, key, authority, "region"}; }
};

}  // namespace bv::tools
