#include "tools/cli/bv/simulation/simulated_code.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "sagas/engine/apps/app_choice.hpp"
#include "sim/hunt/deferred_termination.hpp"
#include "sim/hunt/run_folder.hpp"
#include "tools/cli/bv/apps/apps_option.hpp"
#include "tools/cli/dev/typescript_builder.hpp"
#include "tools/cli/sim/typescript/lockstep.hpp"
#include "tools/server/lua/defined/lua_files.hpp"
#include "tools/server/lua/defined/lua_source.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

/// A call hangs after this multiple of `[remote] timeout_ms`, because a search keeps all cores busy.
constexpr int handler_timeouts_max = 5;

result<node_config> read_simulated_config(const program& whole, const std::string& file) {
  auto config = load_config(file, own_environment(), whole);
  if (!config) return failure(config.error().front());
  return *std::move(config);
}

/// As `bv dev` does. A project without a tsconfig.json has its own build.
result<void> build_handler(const std::string& config_file, const std::string& manifest) {
  if (std::error_code ignored; !std::filesystem::exists("tsconfig.json", ignored)) return {};
  const auto on_closed_pipe = std::signal(SIGPIPE, SIG_IGN);  // the compiler may be gone before it is asked
  const sim::deferred_termination until_cleaned_up;
  const sim::run_folder scratch({});
  auto built = scratch.path().empty()
                   ? failure(sim::no_folder_in({}))
                   : dev::typescript_builder(config_file).build({.manifest = manifest}, {}, scratch.path());
  std::signal(SIGPIPE, on_closed_pipe);
  if (built) return {};
  auto& output = built.error().message;
  output.erase(output.find_last_not_of('\n') + 1);
  return failure(error_kind::invalid, "handler_not_started", "the handler cannot be built:\n" + output);
}

result<remote::synchronous_handler> start_handler(const node_config& config, user_code& code) {
  const auto named = remote::handlers_of(config);
  if (named.addresses.empty()) return remote::synchronous_handler{};
  if (named.addresses.size() > 1)
    return failure(error_kind::invalid, "config_value",
                   "the simulator runs one handler, but [remote] names " + *named.addresses.begin() + " and " +
                       *named.addresses.rbegin(),
                   code.config_file);
  BV_TRY(build_handler(code.config_file, named.manifest));
  BV_ASSIGN(const auto host, handler_host::start(named.timeout * handler_timeouts_max));
  code.check_handler = [host] { return host->check_running(); };
  return in_lockstep(host);
}

}  // namespace

result<program> with_simulated_apps(const program& whole, const std::string& scenario, const std::string& config_file) {
  BV_ASSIGN(auto chosen, with_apps_of_scenario(whole, scenario));
  if (config_file.empty() || app_choice_of(*chosen.domains).is_explicit) return chosen;
  BV_ASSIGN(const auto config, read_simulated_config(whole, config_file));
  return with_apps_of_file(chosen, config.node.apps, config_file);
}

result<domain_list> load_simulated_code(program chosen, user_code& code, const runtime::note_handler& log) {
  if (code.config_file.empty()) return repl::with_lua_files(chosen.domains, code.lua_files, log);
  BV_ASSIGN(auto config, read_simulated_config(chosen, code.config_file));
  BV_TRY(check_code_files_unambiguous(chosen, config, code.config_file));
  config.node.apps.reset();
  auto lua_files = repl::lua_files_of(config);
  for (const auto& file : code.lua_files)
    if (std::ranges::count(lua_files, file) == 0) lua_files.push_back(file);
  BV_ASSIGN(const auto handler, start_handler(config, code));

  const auto load_handler = [&](const node_config&, const std::vector<domain>&, const runtime::note_handler&) {
    return remote::load_synchronous(config, handler);
  };
  const auto load_lua = [&](const node_config&, const std::vector<domain>& compiled,
                            const runtime::note_handler&) -> result<loaded_domains> {
    if (lua_files.empty()) return loaded_domains();
    return repl::domains_of_files(lua_files, compiled, {}, log);
  };
  chosen.sources = {{remote::source().settings, load_handler}, {repl::lua_source().settings, load_lua}};
  BV_ASSIGN(const auto loaded, with_loaded_domains(std::move(chosen), config, [](const runtime::note&) {}));
  return loaded.domains;
}

}  // namespace bv::tools
