#include "tools/cli/bv/sdk_commands.hpp"

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/grpc/proto/services.hpp"
#include "sagas/engine/domain.hpp"
#include "tools/cli/bv/apps/apps_option.hpp"
#include "tools/cli/client/connection.hpp"
#include "tools/cli/handler_sdk/typescript_handler.hpp"
#include "tools/cli/sdk/typescript.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/remote/source.hpp"

namespace bv::tools {
namespace {

using aggregates = std::vector<const schema::aggregate_contract*>;
using queries = std::vector<const schema::query_contract*>;
using maker = std::function<result<void>(const aggregates&, const queries&)>;

/// Without an address: the program's own contracts.
result<void> with_contracts(const connection_options& where, const maker& make) {
  if (!where.address.empty()) {
    BV_ASSIGN(const auto node, connect_to(where, [](std::string_view) {}));
    return make(node->aggregates(), node->queries());
  }
  auto views = built_in_views();
  for (const auto& one : *where.of.domains) views.insert(views.end(), one.views.begin(), one.views.end());
  // Made without a table: they are asked for their contracts alone.
  std::vector<std::unique_ptr<runtime::query_handler>> handlers;
  queries all;
  for (const auto& view : views)
    for (const auto& handler : view.queries) all.push_back(&handlers.emplace_back(handler(nullptr))->contract());
  return make(contracts_of(*where.of.domains), all);
}

result<void> write_file(const std::string& text, const std::string& path) {
  std::FILE* const file = path.empty() ? stdout : std::fopen(path.c_str(), "w");
  const bool taken = file && std::fwrite(text.data(), 1, text.size(), file) == text.size();
  const bool ended = file && (file == stdout ? std::fflush(file) : std::fclose(file)) == 0;
  if (taken && ended) return {};
  return failure(error_kind::internal, "write_failed", std::strerror(errno), path.empty() ? "standard output" : path);
}

result<void> write_protos(const std::filesystem::path& folder, const aggregates& types, const queries& lists) {
  const auto described = grpc::services_of(types, lists);
  for (const auto& file : described.files.all()) {
    if (file.standard) continue;
    const auto path = folder / file.path;
    std::error_code why;
    if (std::filesystem::create_directories(path.parent_path(), why); why)
      return failure(error_kind::internal, "write_failed", why.message(), path.parent_path());
    BV_TRY(write_file(text_of(file, described.files), path));
    std::printf("%s\n", path.c_str());
  }
  return {};
}

/// A command that makes something of contracts.
struct contract_command {
  const program& whole;
  void (*add_connection)(CLI::App&, connection_options&);
  std::function<int()>& run;

  void complete(CLI::App& command, std::string called, maker make) const {
    const auto where = std::make_shared<connection_options>();
    where->of = whole;
    const auto own_options = command.get_options().size();
    add_connection(command, *where);
    auto* const connect = command.get_option("--connect")
                              ->description(
                                  "Take the contracts of a running node: HOST:PORT, or the path of its socket; "
                                  "default: this program's own");
    const auto options = command.get_options();
    for (auto one = options.begin() + static_cast<std::ptrdiff_t>(own_options); one != options.end(); ++one)
      if (*one != connect) (*one)->needs(connect);
    add_apps_option(command, where->of)->excludes(connect);
    command.callback([=, &run = run] {
      run = [=] {
        const auto done = with_contracts(*where, make);
        if (done) return exit_done;
        print_error(called, done.error());
        return done.error().kind == error_kind::invalid ? exit_usage : exit_failed;
      };
    });
  }
};

void add_typescript(CLI::App& app, const contract_command& common) {
  auto* client = app.add_subcommand("client", "Generate a typed client from the contracts");
  client->require_subcommand(1);
  auto* ts = client->add_subcommand("ts",
                                    "Generate one TypeScript module without dependencies, for browsers and Node.\n"
                                    "Exit code: 0 done, 1 failed, 2 usage. docs/api/clients.md");
  const auto out_file = std::make_shared<std::string>();
  const auto how = std::make_shared<sdk::typescript_options>();
  ts->add_option("--out", *out_file, "The file to write; default: standard output");
  ts->add_flag("--bigint", how->bigint, "Read integers beyond 2^53 as bigints instead of rounding them");
  common.complete(*ts, app.get_name() + " client ts", [=](const aggregates& types, const queries& lists) {
    return write_file(sdk::typescript_client(types, lists, *how), *out_file);
  });
}

int write_handler_sdk(const program& whole, const std::string& config_file, const std::string& out_file) {
  const auto config = load_config(config_file, own_environment(), whole);
  const auto types = config ? remote::load_handler_types(whole, *config) : failure(config.error().front());
  if (!types) {
    std::fputs(tools::to_text(config ? config_problems{types.error()} : config.error()).c_str(), stderr);
    return exit_usage;
  }
  const auto written = write_file(sdk::typescript_handler(types->known, *types->declared), out_file);
  if (!written) std::fprintf(stderr, "%s\n", describe(written.error()).c_str());
  return written ? exit_done : exit_failed;
}

void add_handler_sdk(CLI::App& app, const program& whole, std::function<int()>& run) {
  auto* handler = app.add_subcommand("handler", "Generate an SDK for remote handlers");
  handler->require_subcommand(1);
  auto* ts = handler->add_subcommand("ts",
                                     "Generate one TypeScript module for Node, with the types of a node's contracts.\n"
                                     "Exit code: 0 done, 1 failed, 2 usage. docs/develop/typescript.md");
  const auto files = std::make_shared<std::pair<std::string, std::string>>();
  ts->add_option("--config", files->first, "The node's config file; its manifests need not exist yet");
  ts->add_option("--out", files->second, "The file to write; default: standard output");
  ts->callback([files, whole, &run] { run = [=] { return write_handler_sdk(whole, files->first, files->second); }; });
}

void add_proto(CLI::App& app, const contract_command& common) {
  auto* proto = app.add_subcommand("proto",
                                   "Write and list the .proto files for generating gRPC clients.\n"
                                   "Exit code: 0 done, 1 failed, 2 usage. docs/api/grpc.md");
  const auto folder = std::make_shared<std::string>();
  proto->add_option("DIR", *folder, "Output directory; created if missing")->required();
  common.complete(*proto, app.get_name() + " proto",
                  [=](const aggregates& types, const queries& lists) { return write_protos(*folder, types, lists); });
}

}  // namespace

void add_sdk_commands(CLI::App& app, const program& whole, void (*add_connection)(CLI::App&, connection_options&),
                      std::function<int()>& run) {
  add_typescript(app, {whole, add_connection, run});
  add_handler_sdk(app, whole, run);
  add_proto(app, {whole, add_connection, run});
}

}  // namespace bv::tools
