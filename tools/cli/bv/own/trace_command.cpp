#include "tools/cli/bv/own/trace_command.hpp"

#include <CLI/CLI.hpp>
#include <boost/json.hpp>
#include <cstdio>
#include <memory>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "tools/bench/traces.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/time_line.hpp"
#include "tools/cli/bv/own/scratch_folder.hpp"
#include "tools/server/node/telemetry/flight_report.hpp"

namespace bv::tools {
namespace {

struct trace_options {
  std::string name, folder;
  bool json = false;
};

int run_trace_command(const trace_options& options) {
  const scratch_folder folder(options.folder);
  auto traced =
      options.name == "checkout" ? bench::trace_checkout(folder.path()) : bench::trace_transfer(folder.path());
  if (!traced) {
    print_error("trace " + options.name, traced.error());
    return exit_failed;
  }
  const auto report = flight_report(*std::move(traced), {});
  if (options.json)
    print_json(report);
  else
    std::fputs(draw_time_line(report).c_str(), stdout);
  return exit_done;
}

}  // namespace

void add_trace_command(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<trace_options>();
  auto* trace = app.add_subcommand(
      "trace", "Show one checkout or transfer as a timeline of actor messages, decisions and fsyncs");
  trace->add_option("name", asked->name, "The operation to trace; it runs on a dedicated idle node")
      ->required()
      ->check(CLI::IsMember({"checkout", "transfer"}));
  trace->add_flag("--json", asked->json, "Print the result as JSON");
  trace->add_option("--folder", asked->folder, "Directory for temporary data; default: the current directory")
      ->check(CLI::ExistingDirectory);
  trace->callback([asked, &call] { call.run = [asked] { return run_trace_command(*asked); }; });
}

}  // namespace bv::tools
