#include <fstream>
#include <sstream>

#include "protocols/cluster/channel/credentials.hpp"
#include "storage/file_cipher.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/config/region_settings.hpp"

namespace bv::tools {

std::string to_text(const config_problems& problems) {
  std::string lines;
  for (const auto& each : problems) lines += each.context + ": " + each.message + " (" + each.code + ")\n";
  return lines;
}

tl::expected<node_config, config_problems> load_config(const std::string& path, const environment& variables,
                                                       const program& of) {
  if (path.empty()) return read_config(embedded_config, embedded_config_name, variables, of);
  std::ifstream file(path);
  std::ostringstream text;
  if (file.peek(); file.good()) text << file.rdbuf();  // which calls it a failure if there is nothing
  if (file.fail() || text.fail())
    return tl::unexpected<config_problems>(
        {error{error_kind::invalid, "config_unreadable",
               "the config file can't be read; check that it exists and is readable", path}});
  auto read = read_config(text.str(), path, variables, of);
  if (read) read->file = path;
  return read;
}

config_problems check_files(const node_config& config, const program& of) {
  config_problems problems;
  const auto take = [&](const std::string& section, const error& why) {
    const bool named = why.context.empty() || why.message.find(why.context) != std::string::npos;
    problems.push_back({why.kind, why.code, "[" + section + "]: " + (named ? "" : why.context + ": ") + why.message,
                        config.file.empty() ? embedded_config_name : config.file});
  };
  for (const auto& one : *of.protocols)
    for (const auto& why : one.settings.files ? one.settings.files(config.others) : config::problems{})
      take(one.name, why);
  for (const auto& one : of.sources)
    for (const auto& why : one.settings.files ? one.settings.files(config.others) : config::problems{})
      take(one.settings.name, why);
  const auto check_links = [&](const char* section, const cluster::certificate_files& files, const std::string& name) {
    auto own = cluster::credentials::load(files);
    if (const auto named = own ? own->require_name(name) : failure(own.error()); !named) take(section, named.error());
  };
  if (const auto& cluster = config.cluster; cluster.wanted() && !cluster.insecure)
    check_links("cluster", {cluster.certificate, cluster.key, cluster.authority}, config.node.id);
  if (const auto& region = config.of<region_settings>(); region.wanted() && !region.insecure)
    check_links("region", region.certificates(), region.link_name(config.node.id));
  if (const auto keys = storage::file_cipher::read_keys(config.storage.encryption_key_file); !keys)
    take("storage", keys.error());
  return problems;
}

}  // namespace bv::tools
