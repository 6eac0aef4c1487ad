#include "tools/cli/admin/clock_command.hpp"

#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

void print_clocks(const boost::json::object& report) {
  const auto seconds = [](const boost::json::value& offset_ms) { return offset_ms.to_number<double>() / 1000; };
  std::printf("node time:     %s\nmachine clock: %s\noffset:        %+.3f s\n",
              report.at("node_time").as_string().c_str(), report.at("machine_time").as_string().c_str(),
              seconds(report.at("offset_ms")));
  for (const auto& peer : report.at("peer_offsets_ms").as_object())
    std::printf("offset of %s: %+.3f s\n", peer.key_c_str(), seconds(peer.value()));
  if (report.at("skewed").as_bool()) std::printf("clock_skewed: %s\n", report.at("problem").as_string().c_str());
}

}  // namespace

int run_clock_command(const question_options& options, bool accepts) {
  const auto data_dir = data_dir_of(options.node);
  if (!data_dir) return give_up("clock", data_dir.error());
  const auto report = ask_node(
      *data_dir, "clock", {{"accept", accepts}}, [](const boost::json::object&) {}, std::chrono::seconds{30});
  if (!report) return give_up("clock", report.error());
  if (options.json)
    print_json(*report);
  else
    print_clocks(*report);
  return report->at("skewed").as_bool() ? exit_failed : exit_done;
}

}  // namespace bv::tools
