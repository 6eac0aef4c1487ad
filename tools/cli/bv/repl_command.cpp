#include "tools/cli/bv/repl_command.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/text/byte_order_mark.hpp"
#include "base/text/line_ends.hpp"
#include "base/text/text_file.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "tools/cli/bv/apps/apps_option.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/bv/simulation/simulated_code.hpp"
#include "tools/cli/client/connection.hpp"
#include "tools/cli/sim/find_scenario.hpp"
#include "tools/repl/embedded/embedded_node.hpp"
#include "tools/repl/simulated/open_at_violation.hpp"
#include "tools/repl/simulated/simulated_world.hpp"
#include "tools/repl/terminal/conversation.hpp"
#include "tools/repl/terminal/terminal.hpp"
#include "tools/repl/terminal/terminal_signals.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/exported.hpp"
#include "tools/server/lua/defined/lua_files.hpp"
#include "tools/server/lua/session.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

struct repl_command_options {
  std::string script;  ///< a file; `-`: standard input; empty: a terminal
  std::vector<std::string> arguments;
  bool embedded = false;
  repl::embedded_options node;
  std::string scenario;  ///< of a simulated world; empty: none
  std::optional<std::uint64_t> seed;
  bool to_violation = false;
  connection_options where;
  bool unsafe = false;
  bool json = false;
};

int complain(const error& why, int code) {
  print_error("bv repl", why);
  return code;
}

result<std::string> read_script(const std::string& name) {
  std::ifstream file;
  if (name != "-") {
    file.open(name);
    if (!file) return failure(error_kind::not_found, "script_unreadable", "can't read it", name);
  }
  std::istream& from = name == "-" ? std::cin : file;
  const std::string whole{std::istreambuf_iterator<char>(from), {}};
  if (is_utf16(whole))
    return failure(error_kind::invalid, "script_not_utf8", "its text is UTF-16: save it as UTF-8", name);
  auto text = with_line_feeds(without_mark(whole));
  // A script may be a program: `#!/usr/bin/env -S bv repl`. Its lines keep their numbers.
  if (text.starts_with("#!")) text.erase(0, std::min(text.find('\n'), text.size()));
  return text;
}

/// What the session talks to if that is in this process; neither: a node behind a socket.
struct own_place {
  std::unique_ptr<repl::embedded_node> node;
  std::unique_ptr<repl::simulated_world> world;

  static constexpr std::string_view node_name = "embedded", world_name = "simulated";
  [[nodiscard]] std::string_view name() const { return node ? node_name : world ? world_name : ""; }
};

result<std::unique_ptr<repl::simulated_world>> begin_world(const repl_command_options& asked) {
  user_code code{asked.node.config_file, asked.node.lua_files};
  BV_ASSIGN(const auto hosted,
            load_simulated_code(asked.where.of, code, repl::with_log_rate_limit(repl::log_to_standard_error)));
  BV_ASSIGN(const auto scenario, find_scenario(hosted, asked.scenario));
  const auto seed = asked.seed.value_or(scenario.seeds.first);
  if (!asked.to_violation) return repl::simulated_world::begin(sim::draw(scenario, seed));
  BV_ASSIGN(auto opened, repl::open_at_violation(scenario, seed));
  std::fputs(opened.report.c_str(), stderr);
  return std::move(opened.world);
}

result<own_place> open_place(const repl_command_options& asked) {
  own_place made;
  if (asked.embedded) {
    BV_ASSIGN(made.node, repl::embedded_node::start(asked.node));
  }
  if (!asked.scenario.empty()) {
    BV_ASSIGN(made.world, begin_world(asked));
  }
  return made;
}

repl::session_options session_of(const repl_command_options& asked, const own_place& in) {
  repl::session_options how;
  how.principal = asked.where.principal;
  how.tenant = usual_tenant(asked.where);
  how.unsafe = asked.unsafe;
  how.hosted = asked.where.of.domains;
  how.arguments = asked.arguments;
  how.module_directory = std::filesystem::path(asked.script).parent_path().string();
  if (in.node) how.define = [node = in.node.get()](const repl::actor_definition& what) { return node->define(what); };
  if (in.world) {
    how.time = in.world.get();
    how.extension = in.world->extension();
  }
  return how;
}

/// `tell` hears of the connection.
repl::node_connector connector_of(const repl_command_options& asked, const own_place& in) {
  return [&asked, &in](const std::string& address,
                       std::function<void(std::string_view)> tell) -> result<std::unique_ptr<rpc::node_client>> {
    if (in.node && address == own_place::node_name) return in.node->connect(asked.where.principal);
    if (in.world && address == own_place::world_name) return in.world->connect(asked.where.principal);
    auto where = asked.where;
    where.address = address;
    where.refreshes_contracts = true;
    return connect_to(where, std::move(tell));
  };
}

std::string address_of(const repl_command_options& asked, const own_place& in) {
  if (!in.name().empty()) return std::string(in.name());
  return asked.where.address.empty() ? usual_address(asked.where.of) : asked.where.address;
}

int run_script(const repl_command_options& asked) {
  const auto text = read_script(asked.script);
  if (!text) return complain(text.error(), exit_usage);
  const auto place = open_place(asked);
  if (!place) return complain(place.error(), exit_failed);
  const auto client = connector_of(asked, *place)(address_of(asked, *place), [](std::string_view text) {
    std::fprintf(stderr, "%s\n", std::string(text).c_str());
  });
  if (!client) return complain(client.error(), exit_failed);

  auto how = session_of(asked, *place);
  auto on = repl::display_of(STDOUT_FILENO, std::getenv("NO_COLOR"));
  on.json = asked.json;
  how.print = [on](const std::vector<boost::json::value>& said) {
    const auto lines = repl::printed(said, on);
    std::fwrite(lines.data(), 1, lines.size(), stdout);
    std::fflush(stdout);
  };
  repl::session session(**client, std::move(how));
  repl::terminal_signals signals;
  const auto interruptible = signals.on_interrupt([&session] { session.interrupt(); });
  const auto done = session.evaluate(*text, asked.script == "-" ? "=stdin" : "@" + asked.script);
  return done ? exit_done : complain(done.error(), exit_failed);
}

int run_at_terminal(const repl_command_options& asked) {
  const auto place = open_place(asked);
  if (!place) return complain(place.error(), exit_failed);
  const auto done = repl::run_terminal({.address = address_of(asked, *place),
                                        .connect = connector_of(asked, *place),
                                        .session = session_of(asked, *place),
                                        .uses_token = place->name().empty() && uses_token(asked.where)});
  return done ? exit_done : complain(done.error(), exit_failed);
}

result<program> with_apps_of_session(const repl_command_options& asked) {
  const auto& file = asked.node.config_file;
  if (file.empty() || !asked.embedded) return with_simulated_apps(asked.where.of, asked.scenario, file);
  const auto config = load_config(file, own_environment(), asked.where.of);
  return config ? with_apps_of_file(asked.where.of, config->node.apps, file) : failure(config.error().front());
}

int run_session(repl_command_options asked) {
  const auto chosen = with_apps_of_session(asked);
  if (!chosen) return complain(chosen.error(), exit_failed);
  asked.where.of = asked.node.of = *chosen;
  return asked.script.empty() ? run_at_terminal(asked) : run_script(asked);
}

struct export_options {
  std::string name, data_dir, out = ".", project;
  std::vector<std::string> lua_files;
};

result<void> write_and_name(const std::filesystem::path& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  file << text;
  if (!file.flush()) return failure(error_kind::unavailable, "file_unwritable", "can't write it", path.string());
  std::printf("%s\n", path.c_str());
  return {};
}

/// `project`: empty for this repository.
result<repl::exported_aggregate> exported(const export_options& asked, const std::string& project) {
  repl::definitions all;
  if (asked.lua_files.empty()) {
    BV_ASSIGN(all, repl::definitions::open(asked.data_dir));
  }
  BV_ASSIGN(auto written, repl::read_lua_files(asked.lua_files));
  std::erase_if(written, [](const auto& one) { return one.what.kind != repl::definition_kind::aggregate; });
  BV_TRY(repl::take_all(all, written, {}));
  const auto* found = all.find(asked.name);
  if (!found)
    return failure(error_kind::not_found, "unknown_type", "no aggregate of that name was defined in Lua there",
                   asked.name);
  return repl::export_aggregate(*found, project);
}

int export_for_the_shop(const export_options& asked) {
  const auto done = exported(asked, {}).and_then([&](const repl::exported_aggregate& made) -> result<void> {
    BV_TRY(write_and_name(asked.out + "/" + asked.name + ".capnp", made.contract));
    return write_and_name(asked.out + "/" + asked.name + ".cpp", made.source);
  });
  if (!done) return complain(done.error(), exit_failed);
  std::fprintf(stderr,
               "Move the files to actors/shop/commerce/contracts and actors/shop/commerce/rules in the source "
               "tree; the source file lists the remaining steps.\n");
  return exit_done;
}

/// What `project('cinema', …)` of its build file says, unless it is given.
result<std::string> project_of(const export_options& asked) {
  constexpr std::size_t build_file_bytes_max = 1 << 20;
  auto name = asked.project;
  if (name.empty()) {
    const auto text = read_text_file(asked.out + "/meson.build", build_file_bytes_max).value_or("");
    const auto call = ("\n" + text).find("\nproject("), from = text.find('\'', call);
    if (from == text.npos)
      return failure(error_kind::invalid, "no_project",
                     "there is no project here: run this in a project created by `bv new`, or pass --out or --project",
                     asked.out);
    name = text.substr(from + 1, text.find('\'', from + 1) - from - 1);
  }
  std::ranges::replace(name, '-', '_');
  if (!repl::is_name(name))
    return failure(error_kind::invalid, "no_project", "a project name may contain only letters, digits and _", name);
  return name;
}

result<void> export_into(const export_options& asked, const std::string& project) {
  namespace fs = std::filesystem;
  BV_ASSIGN(const auto made, exported(asked, project));
  const auto contract = (fs::path(asked.out) / "contracts" / (asked.name + ".capnp")).lexically_normal(),
             source = (fs::path(asked.out) / "rules" / (asked.name + ".cpp")).lexically_normal();
  std::error_code ignored;  // writing tells
  for (const auto& path : {contract, source})
    if (fs::exists(path, ignored))
      return failure(error_kind::conflict, "file_exists", "the file already exists; nothing was written",
                     path.string());
  for (const auto& path : {contract, source}) fs::create_directories(path.parent_path(), ignored);
  BV_TRY(write_and_name(contract, made.contract));
  return write_and_name(source, made.source);
}

int export_for_a_project(const export_options& asked) {
  const auto project = project_of(asked);
  const auto done = project.and_then([&](const std::string& name) { return export_into(asked, name); });
  if (!done) {
    print_error("bv export", done.error());
    return project ? exit_failed : exit_usage;
  }
  const auto& name = asked.name;
  std::cerr << "The contract is complete and can read the data stored by the Lua aggregate.\n"
            << "The handler bodies are not translated: port them from the Lua at the end of the source file. Then add\n"
            << "  to contracts/meson.build   '" << name << "',\n"
            << "  to meson.build             'rules/" << name << ".cpp',\n"
            << "  to parts.hpp               bv::aggregate " << name << "_rules();\n"
            << "  to main.cpp                .aggregate(" << name << "_rules())\n"
            << "and remove the aggregate from the Lua file. Lua read models and sagas keep working with it.\n";
  return exit_done;
}

void add_exports(CLI::App& app, CLI::App& repl, invocation& call) {
  const auto tried = std::make_shared<export_options>();
  tried->data_dir = ".bv";
  auto* inner = repl.add_subcommand(
      "export", "Write an aggregate that was defined in Lua as a contract and a source file to fill in");
  inner->add_option("name", tried->name, "The aggregate type, such as coupon")->required();
  inner->add_option("--data-dir", tried->data_dir, "The data directory of the node that defines the aggregate")
      ->capture_default_str();
  inner->add_option("--out", tried->out, "Output directory")->capture_default_str();
  inner->callback([tried, &call] { call.run = [tried] { return export_for_the_shop(*tried); }; });

  const auto asked = std::make_shared<export_options>();
  auto* made = app.add_subcommand("export",
                                  "Export a Lua aggregate into a project as a contract and a C++ skeleton. Exit code: "
                                  "0 done, 1 failed, 2 usage. docs/develop/lua.md");
  made->add_option("name", asked->name, "The aggregate type, such as screening")->required();
  auto* from = made->add_option_group("from", "Where the aggregate is defined");
  from->add_option("--lua", asked->lua_files, "The Lua file, as in a node's `[lua] files`")->expected(1);
  from->add_option("--data-dir", asked->data_dir, "The data directory of an embedded node that defines the aggregate");
  from->require_option(1);
  made->add_option("--out", asked->out, "The project directory")->capture_default_str();
  made->add_option("--project", asked->project, "The project name; default: the name in its meson.build");
  made->callback([asked, &call] { call.run = [asked] { return export_for_a_project(*asked); }; });
}

}  // namespace

void add_repl_command(CLI::App& app, invocation& call) {
  auto* repl = app.add_subcommand("repl",
                                  "Work with actors in Lua, interactively or from a script. Exit code: 0 done, 1 a "
                                  "check or a command failed, 2 usage. docs/develop/repl.md");
  const auto asked = std::make_shared<repl_command_options>();
  asked->where.of = call.of;
  repl->add_option("script", asked->script, "A Lua file, or - for standard input; default: an interactive session");
  repl->add_option("arguments", asked->arguments, "Arguments passed to the script as `arg`");
  repl->add_flag("--embedded", asked->embedded, "Use a temporary node in this process, with sample data");
  repl->add_option("--data-dir", asked->node.data_dir, "Keep the embedded node's data in this directory")
      ->needs("--embedded");
  repl->add_option("--http", asked->node.http_port, "Serve the embedded node's HTTP API on this port of 127.0.0.1")
      ->needs("--embedded");
  repl->add_option("--config", asked->node.config_file,
                   "A node's config. --embedded takes its [services], [sagas] and [node] apps; --sim takes its "
                   "TypeScript handler, Lua files and applications");
  repl->add_option("--sim", asked->scenario,
                   "Run in the simulator with this scenario (a file or a shipped name); time advances while the script "
                   "waits. docs/develop/simulator.md")
      ->excludes("--embedded");
  repl->add_option("--seed", asked->seed, "The simulation seed; default: the scenario's first")->needs("--sim");
  repl->add_flag("--to-violation", asked->to_violation, "Begin at the simulation's first violation of an invariant")
      ->needs("--sim");
  repl->add_option(
          "--lua", asked->node.lua_files,
          "A Lua file of aggregates, views and sagas to load; requires --embedded or --sim; docs/develop/lua.md")
      ->allow_extra_args(false);
  add_apps_option(*repl, asked->where.of);
  add_connection_options(*repl, asked->where);
  repl->add_flag("--unsafe", asked->unsafe,
                 "Allow the script to open files, run programs and run without a time limit");
  repl->add_flag("--json", asked->json, "Print values as JSON, one per line");
  repl->positionals_at_end();
  add_exports(app, *repl, call);
  repl->callback([asked, repl, &call] {
    if (!repl->get_subcommands().empty()) return;  // that has said what to run
    if (!asked->node.lua_files.empty() && !asked->embedded && asked->scenario.empty())
      throw CLI::RequiresError("--lua", "--embedded or --sim");
    if (repl->count("--config") > 0 && !asked->embedded && asked->scenario.empty())
      throw CLI::RequiresError("--config", "--embedded or --sim");
    if (repl->count("--apps") > 0 && !asked->embedded && asked->scenario.empty())
      throw CLI::ValidationError("--apps", "needs --embedded or --sim, because a running node has its own list");
    call.run = [asked] { return run_session(*asked); };
  });
}

}  // namespace bv::tools
