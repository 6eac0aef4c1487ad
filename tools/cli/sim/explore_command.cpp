#include "tools/cli/sim/explore_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <functional>
#include <random>
#include <thread>
#include <utility>

#include "base/text/split.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "sim/explore/report.hpp"
#include "sim/hunt/hunt.hpp"
#include "tools/cli/sim/explore_output.hpp"
#include "tools/cli/sim/find_mutant.hpp"
#include "tools/cli/sim/find_scenario.hpp"
#include "tools/cli/sim/replay_words.hpp"

namespace bv::tools {
namespace {

/// All findings together are shrunk for at most this multiple of the time for one.
constexpr int shrink_times_max = 5;
/// A run that blocks uses no CPU. It is ended after this multiple of its CPU limit in real time.
constexpr unsigned real_seconds_per_cpu_second = 15;

/// The last SIGINT, SIGTERM or SIGHUP, or 0.
volatile std::sig_atomic_t explore_signal = 0;
void note_explore_signal(int number) { explore_signal = number; }
bool explore_interrupted() { return explore_signal != 0; }

result<sim::campaign_options> explore_campaign(const sim_explore_options& options) {
  sim::campaign_options campaign{
      .at_once = options.jobs > 0 ? options.jobs : std::max(1U, std::thread::hardware_concurrency()),
      .cpu_seconds_max = options.run_cpu_seconds};
  if (!options.plant.empty()) {
    BV_ASSIGN(const auto planted, find_mutant(options.hosted, options.plant));
    campaign = sim::campaign_with(planted, std::move(campaign));
  }
  campaign.prepare = [plant = campaign.prepare, real_seconds = options.run_cpu_seconds * real_seconds_per_cpu_second] {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);  // what a handler prints must not mix with the result
    ::alarm(real_seconds);
    if (plant) plant();
  };
  return campaign;
}

/// With the name under which the program was started, because a user's domains are only in that program.
std::string finding_replay_command(const sim_explore_options& options, const sim::explorer::finding& found) {
  if (found.file.empty()) return {};
  auto command = sim_run_words(program_invocation_name, found.file, options.code);
  if (!options.plant.empty()) command.append(" --plant ").append(options.plant);
  return command + " --timeline";
}

std::string finding_inspect_command(const sim_explore_options& options, const sim::explorer::finding& found) {
  if (found.file.empty() || !can_inspect(found.invariant, options.plant)) return {};
  return inspect_words(program_invocation_name, found.file, options.code);
}

result<void> shrink_findings(sim::explorer::search_summary& summary, const sim::explorer::search_options& search,
                             const sim_explore_options& options) {
  using std::chrono::steady_clock;
  const std::chrono::duration<double> time_max(options.shrink_seconds);
  const auto all_until = steady_clock::now() + shrink_times_max * time_max;
  for (auto& found : summary.findings) {
    if (search.interrupted()) break;
    if (found.known || found.file.empty()) continue;
    if (options.shrink) std::fprintf(stderr, "shrinking %s; Ctrl-C skips this\n", found.file.c_str());
    const auto until = std::min(all_until, steady_clock::now() + time_max);
    const auto stops = [&] { return !options.shrink || search.interrupted() || steady_clock::now() > until; };
    BV_TRY(sim::explorer::shrink_finding(found, search.campaign, stops, search.interrupted));
  }
  return {};
}

result<sim::explorer::search_options> search_options_of(const sim_explore_options& options) {
  BV_ASSIGN(const auto method, sim::explorer::strategy_named(options.strategy));
  if (options.keep_state && options.state_folder.empty())
    return failure(error_kind::invalid, "file_unwritable", "--state needs a directory; --no-state keeps no model");
  if (options.fail_untested && !sim::explorer::uses_feedback(method))
    return failure(error_kind::invalid, "bad_strategy", "--fail-untested needs another strategy than storms");
  BV_ASSIGN(auto campaign, explore_campaign(options));
  std::optional<sim::scenario> workload;
  if (!options.workload.empty()) {
    BV_ASSIGN(workload, find_scenario(options.hosted, options.workload));
  }
  const bool limited = options.minutes > 0 || options.cpu_seconds > 0 || options.runs > 0;
  return sim::explorer::search_options{
      .hosted = options.hosted,
      .domains = options.domains,
      .workload = std::move(workload),
      .subsets = options.subsets,
      .method = method,
      .seed = options.seed ? *options.seed : std::random_device()(),
      .limits = {.seconds = 60 * (limited ? options.minutes : 1),
                 .cpu_seconds = options.cpu_seconds,
                 .runs = options.runs,
                 .stop_at_first = options.stop_at_first},
      .campaign = std::move(campaign),
      .state_folder = options.keep_state ? options.state_folder : "",
      .out_folder = options.out_folder,
      .interrupted = [&options] { return explore_interrupted() || !options.code.check_handler(); }};
}

/// Prints each untested part that the options forbid, and returns whether there is one.
bool report_forbidden_gaps(const sim_explore_options& options, const sim::explorer::search_summary& summary) {
  std::vector<std::string> names;
  for (const auto& part : summary.untested) {
    const auto allows = [&](std::string_view pattern) {
      return pattern.ends_with('*') ? part.name.starts_with(pattern.substr(0, pattern.size() - 1))
                                    : part.name == pattern;
    };
    if (options.fail_untested && std::ranges::none_of(options.allowed_untested, allows)) names.push_back(part.name);
  }
  if (names.empty()) return false;
  std::fprintf(stderr, "bv sim explore: not tested: %s; search for longer, or pass --allow-untested NAME\n",
               repl::harmless(bv::join(names, ", ")).c_str());
  return true;
}

/// Whether there is a finding, or an untested part that the options forbid.
result<bool> explore_and_report(const sim_explore_options& options) {
  BV_ASSIGN(auto request, search_options_of(options));
  // Fails before the search, so that no finding is lost after it.
  std::error_code problem;
  std::filesystem::create_directories(options.out_folder, problem);
  if (problem || ::access(options.out_folder.c_str(), W_OK) != 0)
    return failure(error_kind::invalid, "file_unwritable", "cannot create or write the directory", options.out_folder);

  std::signal(SIGINT, note_explore_signal);
  std::signal(SIGTERM, note_explore_signal);
  if (std::signal(SIGHUP, note_explore_signal) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);  // as under nohup
  std::signal(SIGPIPE, SIG_IGN);  // Ctrl-C also ends a `tee` that reads the output
  explore_progress progress;
  request.on_progress = [&](const sim::explorer::search_summary& state) { progress.show(state); };
  auto summary = sim::explorer::search(request);
  if (summary) progress.show(*summary);  // the last warnings
  progress.clear();
  if (!summary) return failure(summary.error());

  // A user who ends the search at a finding still wants it shrunk.
  if (explore_signal == SIGINT) explore_signal = 0;
  const auto shrinking = shrink_findings(*summary, request, options);
  const sim::explorer::replay_command_of replay = [&](const sim::explorer::finding& found) {
    return finding_replay_command(options, found);
  };
  const auto report = (std::filesystem::path(options.out_folder) / "report.html").string();
  const auto reporting = sim::explorer::replace_file(report, sim::explorer::render_report(*summary, replay));
  if (options.json)
    print_search_json(*summary, replay, report);
  else
    print_search_text(*summary, replay, std::bind_front(finding_inspect_command, std::cref(options)), report);
  if ((std::fflush(stdout) != 0 || std::ferror(stdout) != 0) && errno != EPIPE)
    return failure(error_kind::unavailable, "file_unwritable", std::strerror(errno), "standard output");
  // These errors come last, so that the findings are printed in any case.
  if (!explore_interrupted()) BV_TRY(options.code.check_handler());  // a service manager signals the handler too
  if (summary->problem) return failure(*summary->problem);
  if (!shrinking) return failure(shrinking.error());
  if (!reporting) return failure(reporting.error());
  return report_forbidden_gaps(options, *summary) || !summary->findings.empty();
}

}  // namespace

int run_sim_explore_command(const sim_explore_options& options) {
  const auto found = explore_and_report(options);
  if (found) return *found ? exit_failed : exit_done;
  print_error("bv sim explore", found.error());
  return exit_usage;
}

}  // namespace bv::tools
