#include "tools/chaos/region/drill_command.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/interruption.hpp"
#include "tools/chaos/region/drill.hpp"
#include "tools/chaos/run_folder.hpp"

namespace bv::chaos {

int run_drill_command(const drill_command_options& options) {
  const bool is_partial = options.copies == "replicas";
  if (is_partial && options.nodes <= 3) {
    fmt::print(stderr, "bv region drill: --copies replicas needs more than 3 --nodes\n");
    return tools::exit_usage;
  }
  run_folder folder(options.folder, "bv-drill-");
  if (const auto made = folder.make(); !made) {
    fmt::print(stderr, "bv region drill: {}\n", made.error().message);
    return tools::exit_usage;
  }
  interruption stop;
  std::vector<drill_result> runs;
  for (std::uint32_t number = 1; number <= options.runs && !stop.came(); ++number) {
    const drill_options drill{.lab = {.folder = fmt::format("{}/run-{}", folder.path(), number),
                                      .nodes = options.nodes,
                                      .shards = options.shards,
                                      .delay = std::chrono::milliseconds{options.delay_ms},
                                      .is_partial = is_partial},
                              .seed = options.seed + number - 1,
                              .clients = options.clients,
                              .following = std::chrono::seconds{options.seconds}};
    const auto show = [&](std::string_view line) {
      fmt::print(stderr, "drill {} of {}: {}\n", number, options.runs, line);
      stop.wait(std::chrono::milliseconds{1});  // after one signal this drill is the last; a second ends it at once
    };
    const auto& run = runs.emplace_back(run_drill(drill, show));
    show(describe_run(run));
    if (!run.problems.empty()) folder.keep();
    std::error_code ignored;
    if (run.problems.empty() && options.folder.empty()) std::filesystem::remove_all(drill.lab.folder, ignored);
  }
  const auto kept = folder.kept() ? folder.path() : std::string();
  if (!kept.empty()) fmt::print(stderr, "configs, logs and data: {}\n", kept);
  fmt::print("{}\n", options.json ? drills_as_json(runs, kept) : drills_as_text(runs));
  return all_passed(runs) && runs.size() == options.runs ? tools::exit_done : tools::exit_failed;
}

}  // namespace bv::chaos
