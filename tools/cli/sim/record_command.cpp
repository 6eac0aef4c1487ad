#include "tools/cli/sim/record_command.hpp"

#include <boost/json.hpp>
#include <cstdio>
#include <fstream>
#include <memory>
#include <utility>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "protocols/http_client/connection.hpp"
#include "sagas/engine/application.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/record/node_source.hpp"
#include "sim/record/record_run.hpp"

namespace bv::tools {
namespace {

int wrong(const error& why, int code) {
  print_error("bv sim record", why);
  return code;
}

using scenario_file = sagas::saga_timeline::bv_saga_scenario;

/// The node makes the recording, because it has the saga's definition. A node of an earlier release serves only events,
/// from which a domain's recorder can still read its own sagas.
result<scenario_file> record_from_node(const sim_record_options& options) {
  BV_ASSIGN(auto address, http_client::parse_address(options.address));
  http_client::connection node(std::move(address), {.authority = options.authority});
  const auto get = [&](const std::string& target) -> result<sim::node_answer> {
    http_client::request request{"GET", target};
    if (!options.token.empty()) request.headers.emplace_back("Authorization", "Bearer " + options.token);
    BV_ASSIGN(auto said, node.ask(request));
    return sim::node_answer{said.status, std::move(said.etag), std::move(said.body)};
  };
  BV_ASSIGN(const auto downloaded, sim::download_scenario(get, options.saga));
  if (downloaded) return *downloaded;
  BV_ASSIGN(const auto source, sim::open_node_source(get, sim::hosted_contracts(options.hosted)));
  return sim::record_saga(*source, options.saga, options.hosted).map(sim::to_scenario_file);
}

result<std::unique_ptr<sim::journal_source>> open_data_dir(const sim_record_options& options) {
  BV_ASSIGN(auto cipher, storage::file_cipher::read_keys(options.encryption_key_file));
  return sim::open_store_source(options.data_dir, options.shards, std::move(cipher));
}

result<void> write_scenario(const std::string& name, const std::string& text) {
  std::ofstream file(name, std::ios::binary);
  file << text;
  file.close();
  if (file) return {};
  return failure(error_kind::unavailable, "file_not_written", "can't write \"" + name + "\"", name);
}

void print(const sim_record_options& options, const scenario_file& made) {
  if (options.json) {
    boost::json::object said{{"saga", options.saga},
                             {"unfinished", made.unfinished},
                             {"notes", boost::json::array(made.notes.begin(), made.notes.end())}};
    options.out_file.empty() ? said.emplace("scenario", made.scenario) : said.emplace("file", options.out_file);
    std::printf("%s\n", boost::json::serialize(said).c_str());
  } else if (options.out_file.empty()) {
    std::printf("%s", made.scenario.c_str());
  } else {
    std::printf("Replay it, with --lua FILE for each of the node's Lua files: bv sim run %s --timeline\n",
                options.out_file.c_str());
  }
}

}  // namespace

int run_sim_record_command(const sim_record_options& options) {
  result<scenario_file> made;
  if (options.address.empty()) {
    const auto source = open_data_dir(options);
    if (!source) {
      const auto kind = source.error().kind;
      return wrong(source.error(),
                   kind == error_kind::invalid || kind == error_kind::not_found ? exit_usage : exit_failed);
    }
    const sagas::application program(*options.hosted, {}, {});
    made = sim::record_scenario(**source, options.saga, {options.hosted, program.engine().known});
  } else {
    made = record_from_node(options);
  }
  if (!made) {
    const bool wrong_address = made.error().code == "bad_address" || made.error().code == "not_a_node";
    if (!options.address.empty() && (made.error().code == "no_answer" || made.error().code == "not_a_node"))
      made.error().message += "; --connect takes the node's HTTP URL (port 8080 by default), not its RPC address";
    return wrong(made.error(), wrong_address ? exit_usage : exit_failed);
  }
  if (!options.out_file.empty())
    if (const auto written = write_scenario(options.out_file, made->scenario); !written)
      return wrong(written.error(), exit_failed);
  print(options, *made);
  if (made->unfinished)
    std::fprintf(stderr, "note: the saga is still running: the scenario expects what is known so far\n");
  for (const auto& one : made->notes) std::fprintf(stderr, "note: %s\n", repl::harmless(one).c_str());
  return exit_done;
}

}  // namespace bv::tools
