#include "tools/cli/bv/command_line.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <bitvelocity/command.hpp>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "base/version.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "storage/data_format.hpp"
#include "tools/cli/bv/access_commands.hpp"
#include "tools/cli/bv/admin_command.hpp"
#include "tools/cli/bv/client_commands.hpp"
#include "tools/cli/bv/contracts_command.hpp"
#include "tools/cli/bv/manual/wrong_command.hpp"
#include "tools/cli/bv/manual_commands.hpp"
#include "tools/cli/bv/node_command.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/bv/repl_command.hpp"
#include "tools/cli/bv/sdk_commands.hpp"
#include "tools/cli/bv/sim_commands.hpp"
#include "tools/cli/bv/testing/test_command.hpp"
#include "tools/cli/bv/token_command.hpp"
#include "tools/cli/region/region_commands.hpp"

namespace bv::tools {
namespace {

void add_node(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<node_command_options>();
  asked->runs = call.of;
  auto* node = app.add_subcommand("node", "Run a node until SIGTERM or SIGINT");
  node->add_option("--config", asked->config_file, "Config file (TOML); default: the embedded config");
  node->add_flag("--check", asked->check_only, "Validate the config, report every problem, and exit");
  auto* const drill =
      node->add_flag("--drill", asked->is_drill,
                     "Run a directory from `bv admin restore --drill` alone, without outgoing connections");
  node->add_option("--drill-allow", asked->drill_allows,
                   "HOST:PORT or socket path of an HTTP server that the drill may call, such as Vault; repeatable")
      ->needs(drill)
      ->check([](const std::string& address) -> std::string {
        const bool is_url = address.find("://") != std::string::npos || address.starts_with("unix:");
        return is_url || address.find_first_of(":/") == std::string::npos ? "expected HOST:PORT or a path" : "";
      });
  node->callback([asked, &call] { call.run = [asked] { return run_node_command(*asked); }; });
}

class program_subcommands final : public subcommand_registry {
 public:
  program_subcommands(CLI::App& root, invocation& call) : root_(root), call_(call) {}

  void add_all(const app_catalog& catalog) {
    for (const auto& name : catalog.available) {
      app_name_ = name;
      for (const auto& add : catalog.apps.at(name).commands) add(*this);
    }
  }

  CLI::App& root() override { return root_; }
  CLI::App* add_client(CLI::App& parent, const std::string& name, const char* about, client_action action) override {
    auto explained = [action = std::move(action), app_name = app_name_](auto& node, const auto& ctx) {
      auto outcome = action(node, ctx);
      if (!outcome && (outcome.error().code == "unknown_type" || outcome.error().code == "unknown_query"))
        outcome.error().message += "; this command needs the application " + app_name + " in the node's [node] apps";
      return outcome;
    };
    return tools::add_client(parent, name, about, call_, std::move(explained));
  }
  void run_after_parsing(std::function<int()> action) override { call_.run = std::move(action); }

 private:
  CLI::App& root_;
  invocation& call_;
  std::string app_name_;  ///< whose commands are being added
};

/// Otherwise the next file or pipe would get the number of a closed one, and receive what the program prints.
void open_closed_standard_descriptors() {
  for (int number = STDIN_FILENO; number <= STDERR_FILENO; ++number)
    if (::fcntl(number, F_GETFD) < 0 && ::open("/dev/null", O_RDWR) < 0) return;
}

std::string without_leading_zeros(std::string number) {
  const auto start = number.find_first_not_of(" \t+-");
  if (start == std::string::npos || number.find_first_not_of("0123456789", start) != std::string::npos) return number;
  const auto end = std::min(number.find_first_not_of('0', start), number.size() - 1);
  return number.erase(start, end - start);
}

/// CLI11 converts integers with base 0, so it would read 010 as 8 and reject 08.
void disable_octal_numbers(CLI::App& command) {
  for (auto* option : command.get_options()) {
    const auto type = option->get_type_name();
    if (type.starts_with("INT") || type.starts_with("UINT")) option->transform(without_leading_zeros);
  }
  for (auto* subcommand : command.get_subcommands({})) disable_octal_numbers(*subcommand);
}

}  // namespace

int run_command_line(int count, char** words, const command_line& shown, program of) {
  open_closed_standard_descriptors();
  if (const auto apart = check_names(*of.domains); !apart) {
    print_error(shown.name, apart.error());
    return exit_failed;
  }
  invocation call{std::move(of)};
  CLI::App app{shown.about, shown.name};
  app.set_version_flag("--version", shown.version + " (data format " + std::to_string(storage::data_format) +
                                        ")\nbuild: " BV_BUILD_KIND);
  app.require_subcommand(1);
  add_node(app, call);
  add_sim_commands(app, call);
  add_access_commands(app, call);
  add_admin_commands(app, call);
  add_region_commands(app, call.of, call.run);
  add_client_commands(app, call);
  add_schedule_commands(app, call);
  add_connector_commands(app, call);
  add_mqtt_commands(app, call);
  add_contracts_commands(app, call);
  add_repl_command(app, call);
  add_sdk_commands(app, call.of, add_connection_options, call.run);
  add_token_command(app, call);
  if (shown.more) shown.more(app, call);
  program_subcommands registry(app, call);
  try {
    if (call.of.catalog) registry.add_all(*call.of.catalog);
    add_test_command(app, call.of, call.run);
    add_manual_commands(app, call);
  } catch (const CLI::ConstructionError& problem) {
    print_problem(shown.name + ": cannot add an application's subcommand: " + problem.what() + "\n");
    return exit_failed;
  }
  disable_octal_numbers(app);
  try {
    app.parse(count, words);
  } catch (const CLI::RequiredError& problem) {
    const auto wrong = wrong_command(app);
    if (wrong.empty()) return app.exit(problem), exit_usage;
    std::fprintf(stderr, "%s\nRun with --help for more information.\n", wrong.c_str());
    return exit_usage;
  } catch (const CLI::ParseError& problem) {
    return app.exit(problem) == 0 ? exit_done : exit_usage;
  }
  if (call.run) return call.run();
  print_problem(app.help());  // an application's group of subcommands, without one of them
  return exit_usage;
}

}  // namespace bv::tools
