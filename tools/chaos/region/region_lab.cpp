#include "tools/chaos/region/region_lab.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>

#include "protocols/cluster/certificates/certificates.hpp"
#include "protocols/command_line/interruption.hpp"
#include "protocols/http_client/connection.hpp"
#include "tools/chaos/traffic/asker.hpp"

namespace bv::chaos {
namespace {

constexpr std::array<std::string_view, 2> region_names{"east", "west"};

}  // namespace

result<region_lab> region_lab::make(const region_lab_options& options) {
  region_lab lab;
  std::vector<std::uint16_t> ports;
  for (std::size_t i = 0; i < region_names.size() * options.nodes; ++i) {
    BV_ASSIGN(auto port, processes::reserved_port::take());
    ports.push_back(port.number());
    lab.ports_.push_back(std::move(port));
  }
  BV_ASSIGN(lab.network_, wan_relay::make(ports, options.delay));
  const auto authority = options.folder + "/ca";
  BV_TRY(cluster::make_authority({.folder = authority}, wall_now()));

  for (std::size_t number = 0; number < region_names.size(); ++number) {
    const auto region = region_names[number];
    std::vector<std::string> addresses;
    addresses.reserve(ports.size());
    for (std::size_t i = 0; i < ports.size(); ++i)
      addresses.push_back(
          fmt::format("\"127.0.0.1:{}\"", i / options.nodes == number ? ports[i] : lab.network_->port(i)));
    processes::cluster_options nodes{.folder = fmt::format("{}/{}", options.folder, region),
                                     .program = {},
                                     .names = {},
                                     .shards = options.shards,
                                     .replicas = static_cast<std::uint16_t>(options.is_partial ? 3 : options.nodes),
                                     .is_partial = options.is_partial,
                                     .sample_data = options.sample_data && number == 0};
    for (std::size_t i = 0; i < options.nodes; ++i) {
      const auto& name = nodes.names.emplace_back(1, static_cast<char>('a' + i));
      BV_TRY(cluster::issue_certificate({.authority = authority,
                                         .node = name,
                                         .hosts = {},
                                         .out = options.folder + "/certs",
                                         .region = std::string(region)},
                                        wall_now()));
      nodes.own_tables.push_back(fmt::format(R"(
[region]
name = "{0}"
number = {1}
deployment = "drill"
starts_as = "{2}"
listen = {3}
nodes = [{4}]
url = "https://{0}.example"
certificate = "../../certs/{5}.{0}.crt"
key = "../../certs/{5}.{0}.key"
authority = "../../ca/ca.crt"

[payments]
approve_percent = 100
)",
                                             region, number, number == 0 ? "primary" : "follower",
                                             addresses[number * options.nodes + i], fmt::join(addresses, ", "), name));
    }
    BV_ASSIGN(lab.regions_[number], processes::process_cluster::make(nodes));
  }
  return lab;
}

std::vector<http_client::address> addresses_of(const processes::process_cluster& region) {
  std::vector<http_client::address> addresses;
  addresses.reserve(region.size());
  for (std::size_t i = 0; i < region.size(); ++i) addresses.push_back(region[i].address());
  return addresses;
}

result<void> poll_until(std::chrono::milliseconds within, const std::function<result<void>()>& check) {
  constexpr std::chrono::milliseconds interval{20};
  const auto deadline = std::chrono::steady_clock::now() + within;
  while (true) {
    auto outcome = check();
    if (outcome || std::chrono::steady_clock::now() > deadline) return outcome;
    interruption::pause(interval);
  }
}

result<boost::json::object> get_json(const http_client::address& node, const std::string& target,
                                     const std::string& user) {
  http_client::connection connection(node, {.within = std::chrono::seconds{10}});
  BV_ASSIGN(const auto response, connection.ask({"GET", target, {{"X-User-Id", user}}}));
  boost::system::error_code failed;
  auto parsed = boost::json::parse(response.body, failed);
  if (response.status == 200 && parsed.is_object()) return std::move(parsed.get_object());
  return failure(error_kind::unavailable, "unexpected_response",
                 fmt::format("GET {} on port {}: {} {}", target, node.port, response.status, response.body));
}

result<boost::json::object> region_status_of(const http_client::address& node) {
  return get_json(node, "/api/bv/region").map([](const auto& status) { return status.at("self").as_object(); });
}

result<void> wait_for_role(processes::process_cluster& region, std::string_view role,
                           std::chrono::milliseconds within) {
  for (std::size_t i = 0; i < region.size(); ++i) {
    const auto reached = poll_until(within, [&]() -> result<void> {
      BV_ASSIGN(auto status, region_status_of(region[i].address()));
      if (status["role"] == boost::json::value(role) && status["ready"] == true &&
          (role != "follower" || status["followState"] == "following"))
        return {};
      return failure(error_kind::timeout, "not_ready",
                     fmt::format("node {} did not become a ready {}: {}", region[i].name(), role, serialize(status)));
    });
    BV_TRY(region[i].still_runs());
    BV_TRY(reached);
  }
  return {};
}

}  // namespace bv::chaos
