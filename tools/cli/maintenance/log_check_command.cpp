#include "tools/cli/maintenance/log_check_command.hpp"

#include <fmt/core.h>
#include <unistd.h>
#include <algorithm>
#include <boost/json.hpp>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"

namespace bv::tools {
namespace {

/// Covers the timeouts of several peers that do not respond.
constexpr std::chrono::minutes log_check_silence_max{10};

result<boost::json::object> request_log_check(const log_check_command_options& options) {
  BV_ASSIGN(const auto data_dir, data_dir_of(options.node));
  const bool is_terminal = isatty(STDERR_FILENO) != 0;
  progress_line line(stderr, is_terminal);
  std::uint64_t shown_tenths = 0;
  const auto show = [&](const boost::json::object& progress) {
    const auto done = progress.at("done_batches").to_number<std::uint64_t>();
    const auto total = progress.at("total_batches").to_number<std::uint64_t>();
    const auto tenths = 10 * done / std::max<std::uint64_t>(total, 1);
    if (!options.json && (is_terminal || tenths > shown_tenths)) line.show_count("batches checked", done, total);
    shown_tenths = tenths;
  };
  const boost::json::object arguments{{"rate_mb", options.rate_mb},
                                      {"shards", boost::json::array(options.shards.begin(), options.shards.end())}};
  return ask_node(data_dir, "check", arguments, show, log_check_silence_max);
}

void print_log_check(const boost::json::object& report) {
  const auto count = [&](const char* key) { return report.at(key).to_number<std::uint64_t>(); };
  const auto& findings = report.at("findings").as_array();
  for (const auto& finding : findings) fmt::print("{}\n", finding.at("message").as_string().c_str());
  const auto names_in = [](const boost::json::value& nodes) {
    std::string names;
    for (const auto& node : nodes.as_array()) names.append(names.empty() ? "" : ", ").append(node.as_string().c_str());
    return names;
  };
  if (const auto* const skipped = report.if_contains("skipped"))
    for (const auto& entry : skipped->as_array())
      fmt::print("shard {}: not checked, because this node does not hold it; run the check on one of {}\n",
                 entry.at("shard").to_number<std::uint64_t>(), names_in(entry.at("holders")));
  if (count("shards") == 0 && findings.empty()) return fmt::print("nothing was checked: this node holds no shard\n");
  const auto peers = names_in(report.at("peers"));
  fmt::print("{}: read {} batches ({}) in {} shards on node {}; {}\n", findings.empty() ? "ok" : "FAILED",
             count("batches"), size_text(count("size_bytes")), count("shards"), report.at("node").as_string().c_str(),
             peers.empty() ? "no replicas to compare" : "other replicas: " + peers);
}

}  // namespace

int run_log_check_command(const log_check_command_options& options) {
  const auto report = request_log_check(options);
  if (!report) return give_up("check", report.error());
  options.json ? print_json(*report) : print_log_check(*report);
  return report->at("findings").as_array().empty() ? exit_done : exit_failed;
}

}  // namespace bv::tools
