#pragma once

#include <array>
#include <boost/json/fwd.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/chaos/region/wan_relay.hpp"
#include "tools/server/processes/process_cluster.hpp"

namespace bv::chaos {

struct region_lab_options {
  std::string folder;
  std::uint32_t nodes = 3;  ///< in each region
  std::uint16_t shards = 16;
  std::chrono::milliseconds delay{0};  ///< in each direction between the regions
  bool sample_data = false;
  bool is_partial = false;  ///< east starts with each shard on three of its nodes only
};

/// Two regions of real nodes on the loopback interface, linked with TLS through a wan_relay. East starts as the primary.
class region_lab {
 public:
  /// Writes configs and certificates, and starts no node. Errors: those of process_cluster::make and wan_relay::make.
  static result<region_lab> make(const region_lab_options& options);

  processes::process_cluster& east() { return regions_[0]; }
  processes::process_cluster& west() { return regions_[1]; }
  wan_relay& network() { return *network_; }

 private:
  std::vector<processes::reserved_port> ports_;
  std::optional<wan_relay> network_;
  std::array<processes::process_cluster, 2> regions_;
};

std::vector<http_client::address> addresses_of(const processes::process_cluster& region);

/// Repeats `check` until it succeeds. After `within`, the error is its last one.
result<void> poll_until(std::chrono::milliseconds within, const std::function<result<void>()>& check);

/// The JSON object of a GET by `user`. Errors: those of the connection, and `unexpected_response`.
result<boost::json::object> get_json(const http_client::address& node, const std::string& target,
                                     const std::string& user = "operator");

/// What the node reports about itself at /api/bv/region.
result<boost::json::object> region_status_of(const http_client::address& node);

/// Waits until every node of the region reports `role` and is ready. A follower must also be following.
result<void> wait_for_role(processes::process_cluster& region, std::string_view role, std::chrono::milliseconds within);

}  // namespace bv::chaos
