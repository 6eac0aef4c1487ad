#include "tools/server/node/data_folder/exposure.hpp"

#include <filesystem>
#include <fstream>
#include <vector>

#include "protocols/edge/listening_socket.hpp"
#include "protocols/tls/settings.hpp"
#include "tools/server/node/data_folder/outbound_checks.hpp"

namespace bv::tools {
namespace {

std::filesystem::path marker_of(const node_config& config) {
  return std::filesystem::path(config.node.data_dir) / "guarded";
}

/// A port that other machines can reach, and whose table does not set `insecure`.
struct exposed_port {
  std::string description;
  bool plaintext = false;
  bool requires_tls = false;  ///< unless its table sets `insecure`
};

std::vector<exposed_port> exposed_ports(const node_config& config, const program& of) {
  std::vector<exposed_port> found;
  auto chosen = config.others;
  for (const auto& one : *of.protocols) {
    const auto* const at = one.listens ? one.listens(chosen) : nullptr;
    if (!at || edge::is_loopback(to_text(*at)) || (one.said_open && one.said_open(chosen))) continue;
    const bool has_own_certificate = one.certificate && !one.certificate(chosen).empty();
    found.push_back({"[" + one.name + "] listen: other machines can reach " + to_text(*at),
                     !has_own_certificate && config.of<tls::settings>().certificate.empty(), one.said_open != nullptr});
  }
  return found;
}

std::string source_of(const node_config& config) { return config.file.empty() ? "embedded default" : config.file; }

config_problems open_ports(const node_config& config, const program& of) {
  config_problems found;
  if (config.auth.trust_network) return found;
  for (const auto& port : exposed_ports(config, of)) {
    if (!config.auth.believes() && !port.plaintext) continue;
    std::string risk = ", and without [tls] they can read passwords and tokens";
    if (config.auth.believes())
      risk = std::string(", and auth mode dev does not authenticate callers") +
             (port.plaintext ? "; without [tls] they can also read the traffic" : "");
    found.push_back({error_kind::invalid, "open_to_network",
                     port.description + risk + ". Listen on 127.0.0.1, or set [auth] trust_network = true",
                     source_of(config)});
  }
  return found;
}

}  // namespace

config_problems check_exposure(const node_config& config, const program& of) {
  std::error_code absent;
  const bool of_earlier_release =
      config.auth.believes() && std::filesystem::exists(std::filesystem::path(config.node.data_dir) / "log", absent) &&
      !std::filesystem::exists(marker_of(config), absent);
  auto problems = of_earlier_release ? config_problems{} : open_ports(config, of);
  for (const auto& port : exposed_ports(config, of))
    if (port.plaintext && port.requires_tls)
      problems.push_back({error_kind::invalid, "insecure_listen",
                          port.description + ": set its certificate and key, or insecure = true", source_of(config)});
  if (const auto allowed = check_outbound_services(config, of); !allowed)
    problems.emplace_back(allowed.error()).context = source_of(config);
  return problems;
}

void note_exposure(const node_config& config, const program& of, logger& log) {
  const auto open = open_ports(config, of);
  for (const auto& one : open) log.write(log_level::warning, "node", one.message, {{"code", one.code}});
  if (open.empty()) std::ofstream(marker_of(config), std::ios::app);
}

}  // namespace bv::tools
