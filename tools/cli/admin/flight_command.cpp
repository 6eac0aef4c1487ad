#include "tools/cli/admin/flight_command.hpp"

#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/time_line.hpp"

namespace bv::tools {

std::string draw_recent_flight(const std::string& data_dir, std::chrono::seconds last,
                               std::chrono::microseconds at_least) {
  const auto said = ask_node(
      data_dir, "flight", {{"seconds", last.count()}, {"at_least_us", at_least.count()}, {"detail", false}},
      [](const boost::json::object&) {}, std::chrono::seconds{5});
  return said ? draw_time_line(*said) : describe(said.error()) + "\n";
}

int run_flight_command(const flight_options& options) {
  const auto data_dir = data_dir_of(options.node);
  if (!data_dir) return give_up("flight", data_dir.error());
  const auto seconds = options.seconds.value_or(options.detail ? 1 : 10);
  const auto at_least_us = static_cast<std::int64_t>(options.at_least_ms.value_or(options.detail ? 0 : 1) * 1000);
  const auto said = ask_node(
      *data_dir, "flight", {{"seconds", seconds}, {"at_least_us", at_least_us}, {"detail", options.detail}},
      [&](const boost::json::object&) { std::fprintf(stderr, "recording everything for %d s\n", seconds); },
      std::chrono::seconds{30 + (options.detail ? seconds : 0)});
  if (!said) return give_up("flight", said.error());
  if (options.json)
    print_json(*said);
  else
    std::fputs(draw_time_line(*said).c_str(), stdout);
  return exit_done;
}

}  // namespace bv::tools
