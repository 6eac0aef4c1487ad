#include "tools/server/lua/defined/lua_source.hpp"

#include <utility>

#include "protocols/rpc/contract_nodes.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/lua_files.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::repl {
namespace {

struct lua_settings {
  std::vector<std::string> files;
};

result<std::vector<std::string>> parse_lua_files(const std::vector<std::string>& names) {
  for (const auto& one : names) BV_TRY(config::check_path(one));
  return names;
}

result<std::vector<domain>> load_lua(const tools::node_config& config, const std::vector<domain>& compiled,
                                     const runtime::note_handler& notes) {
  const auto& files = lua_files_of(config);
  if (files.empty()) return std::vector<domain>();
  // The node would refuse what it misreads by itself, but in the words of numbers that nobody has written.
  const auto stored = tools::read_stored_contracts(config.node.data_dir).value_or(nullptr);
  if (!stored) return domains_of_files(files, compiled, {}, with_log_rate_limit(notes));
  auto earlier = stored->aggregates();
  std::erase_if(earlier, [&](const auto* contract) { return belongs_to_app_that_is_off(compiled, *contract); });
  return domains_of_files(files, compiled, earlier, with_log_rate_limit(notes));
}

}  // namespace

const std::vector<std::string>& lua_files_of(const tools::node_config& config) {
  return config.of<lua_settings>().files;
}

tools::domain_source lua_source() {
  config::table settings = config::table_of<lua_settings>("lua").key(
      "files", config::list("a list of files", parse_lua_files), &lua_settings::files);
  // What the definitions refer to is checked by load_lua(), when the other domains are known.
  settings.files = [](const config::values& chosen) {
    const auto made = read_lua_files(chosen.of<lua_settings>().files);
    return made ? config::problems{} : config::problems{made.error()};
  };
  return {std::move(settings), load_lua, lua_files_of};
}

}  // namespace bv::repl
