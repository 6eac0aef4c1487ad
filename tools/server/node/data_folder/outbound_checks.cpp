#include "tools/server/node/data_folder/outbound_checks.hpp"

#include <filesystem>
#include <fstream>

namespace bv::tools {
namespace {

bool data_dir_contains(const node_config& config, const std::string& name) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::path(config.node.data_dir) / name, ignored);
}

}  // namespace

bool is_new_data_dir(const node_config& config) { return !data_dir_contains(config, "log"); }

edge::outbound_host outbound_host_of(const node_config& config, const program& hosted) {
  return {.config = config.others,
          .has_logins = !config.auth.believes(),
          .apps_call_primary_service = app_choice_of(*hosted.domains).calls_primary_service};
}

result<void> check_outbound_services(const node_config& config, const program& hosted) {
  for (const auto* service : outbound_services_of(*hosted.protocols))
    if (is_new_data_dir(config) || data_dir_contains(config, service->marker_file))
      BV_TRY(service->check(outbound_host_of(config, hosted)));
  return {};
}

void write_outbound_markers(const node_config& config, const program& hosted) {
  const auto write_markers = [&](const std::vector<edge::protocol>& protocols) {
    for (const auto* service : outbound_services_of(protocols)) {
      const std::ofstream marker(std::filesystem::path(config.node.data_dir) / service->marker_file, std::ios::app);
    }
  };
  write_markers(*hosted.protocols);
  if (!hosted.catalog) return;
  write_markers(hosted.catalog->protocols);
  write_markers(hosted.catalog->primary_service_protocols);
}

}  // namespace bv::tools
