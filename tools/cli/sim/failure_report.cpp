#include "tools/cli/sim/failure_report.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "protocols/command_line/text/plain_text.hpp"
#include "sim/hunt/child.hpp"
#include "sim/hunt/deferred_termination.hpp"
#include "sim/hunt/run_folder.hpp"
#include "sim/hunt/shrink.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/write_scenario.hpp"
#include "sim/trace/render_html.hpp"
#include "sim/trace/render_json.hpp"
#include "sim/trace/render_text.hpp"
#include "tools/cli/sim/replay_words.hpp"
#include "tools/cli/sim/watched_run.hpp"

namespace bv::tools {
namespace {

constexpr std::uint64_t shrink_trials_max = 1500;
/// The end of a long timeline is what a terminal can hold; the HTML page has all of it.
constexpr std::size_t lines_told_max = 120;
/// With all lines beside them, and as texts within JSON, they stay below what the console opens.
constexpr std::size_t state_bytes_max = std::size_t{24} << 20;

bool coloured() { return ::isatty(STDOUT_FILENO) != 0 && std::getenv("NO_COLOR") == nullptr; }

sim::plan failed_plan(const told_run& about) {
  auto drawn = apply(draw(about.scenario, about.outcome.seed), about.outcome.failed_at);
  if (about.campaign.tier) drawn.where.tier = *about.campaign.tier;
  return drawn;
}

std::string replay_command(const told_run& about) {
  return sim_run_words("bv", about.options.scenario, about.options.code) + apps_words(about.options.hosted) +
         " --seed " + std::to_string(about.outcome.seed) +
         (about.options.tier.empty() ? "" : " --tier " + about.options.tier) +
         (about.options.plant.empty() ? "" : " --plant " + about.options.plant);
}

std::string inspect_command(const told_run& about) {
  return inspect_words("bv", about.options.scenario, about.options.code) + apps_words(about.options.hosted) +
         " --seed " + std::to_string(about.outcome.seed);
}

/// Every line is indented, so that none of a message can be taken for a verdict.
void print_indented(const std::string& message) {
  std::istringstream lines(repl::harmless(message, repl::line_breaks::kept));
  for (std::string line; std::getline(lines, line);) std::printf("  %s\n", line.c_str());
}

bool write_report(const std::filesystem::path& to, const std::string& text) {
  std::ofstream file(to, std::ios::trunc);
  file << text;
  file.close();
  if (!file) std::fprintf(stderr, "can't write %s\n", to.c_str());
  return static_cast<bool>(file);
}

/// Makes the plan smaller; progress on a line of its own if somebody watches.
sim::shrunk make_smaller(const told_run& about, const sim::plan& from) {
  const auto& invariant = about.outcome.violations.front().invariant;
  const auto until = std::chrono::steady_clock::now() + std::chrono::duration<double>(about.options.shrink_seconds);
  const auto interrupted = [&] { return sim::deferred_termination::pending() || !about.options.code.check_handler(); };
  const bool watched = ::isatty(STDERR_FILENO) != 0;
  auto made =
      sim::shrink(from,
                  [&](const sim::plan& smaller) {
                    const auto outcome = sim::run_plan(smaller, about.campaign);
                    return outcome && outcome->breaks(invariant) && !interrupted();
                  },
                  {.trials_max = shrink_trials_max,
                   .keep_workload = invariant == "awaited" || invariant == "expected",
                   .on_progress =
                       [&](std::uint64_t trials, std::size_t size) {
                         if (watched)
                           std::fprintf(stderr, "\rshrinking: %zu steps and faults left after %lu runs ", size, trials);
                       },
                   .stops = [&] { return interrupted() || std::chrono::steady_clock::now() > until; }});
  if (watched) std::fprintf(stderr, "\n");
  return made;
}

/// Runs the plan once more with its trace kept, in a process of its own: it may die. Gives the rendered timeline.
struct rendered {
  std::string text, file;
};
rendered render(const told_run& about, const sim::plan& what, const std::string& shrunk_text) {
  const sim::deferred_termination until_cleaned_up;
  // Ours, not the child's: what dies does not tidy up.
  const sim::run_folder folder(about.campaign.folder);
  const auto tell = [&](const std::function<void(std::string_view)>& say) {
    if (about.campaign.prepare) about.campaign.prepare();
    const bool for_console = about.options.trace_file.ends_with(".json");
    const auto watched = watch_run(what, folder.path(), for_console ? state_bytes_max : 0);
    if (!watched) return;
    const auto& outcome = watched->outcome;
    sim::run_report report{.scenario = what.scenario,
                           .seed = what.seed,
                           .failed = !outcome.ok(),
                           .verdict = outcome.ok() ? "ok" : "failed",
                           .hash = outcome.hash,
                           .replay = replay_command(about),
                           .beginning = outcome.began,
                           .violations = {},
                           .lines = outcome.what_happened.lines(),
                           .dropped_lines = outcome.what_happened.dropped_lines(),
                           .shrunk = shrunk_text,
                           .leads = watched->leads,
                           .changes = watched->changes,
                           .dropped_changes = watched->dropped_changes};
    for (const auto& one : outcome.violations) report.violations.push_back(one.invariant + ": " + one.what);
    std::string file;
    if (!about.options.trace_file.empty()) file = for_console ? render_json(report) : render_html(report);
    say(std::to_string(file.size()) + "\n" + file);
    if (about.options.json) return;
    const bool whole = about.options.timeline || report.lines.size() <= lines_told_max;
    if (!whole) {
      say("(the last " + std::to_string(lines_told_max) + " of " + std::to_string(report.lines.size()) +
          " lines; --timeline or --trace shows all)\n");
      report.lines = report.lines.last(lines_told_max);
    }
    say(render_timeline(report, coloured()));
  };
  const auto end = sim::in_child(tell, about.campaign.cpu_seconds_max);
  if (!end || end->said.empty()) return {};
  const auto file_begin = end->said.find('\n') + 1;
  const auto file_size = std::stoul(end->said);
  return {.text = end->said.substr(file_begin + file_size), .file = end->said.substr(file_begin, file_size)};
}

void write_page(const told_run& about, const std::string& file) {
  if (about.options.trace_file.empty()) return;
  if (file.empty())
    return void(std::fprintf(stderr, "the run crashed before its trace was complete; no page was written\n"));
  if (write_report(about.options.trace_file, file) && !about.options.json)
    std::printf("page: %s\n", about.options.trace_file.c_str());
}

}  // namespace

void tell_failure(const told_run& about) {
  // A signal ends the shrinking at once, and the process after the best result has been written.
  std::optional<sim::deferred_termination> until_written(std::in_place);
  const auto& invariant = about.outcome.violations.front().invariant;
  const bool text = !about.options.json;
  auto shown = failed_plan(about);
  if (text) {
    std::printf("\n%s, seed %lu", about.scenario.name.c_str(), about.outcome.seed);
    if (about.outcome.failed_at.crash) std::printf(", %s", to_text(about.outcome.failed_at).c_str());
    std::printf(", violates these invariants:\n");
    for (const auto& one : about.outcome.violations) print_indented(one.invariant + ": " + one.what);
    std::printf("replay: %s\n", replay_command(about).c_str());
    if (can_inspect(invariant, about.options.plant)) std::printf("inspect: %s\n", inspect_command(about).c_str());
    std::fflush(stdout);
  }
  std::string smaller;
  // A recording has no reactions. It would still miss its expectations without the commands that start its sagas.
  const bool shrinks = about.options.shrink && (shown.reactions || (invariant != "expected" && invariant != "awaited"));
  if (shrinks) {
    const auto before = size_of(shown);
    const auto made = make_smaller(about, shown);
    shown = made.what;
    smaller = write_scenario(
        shown, {.about = "Shrunk from " + about.scenario.name + ", seed " + std::to_string(about.outcome.seed),
                .expected = {about.outcome.violations.front().invariant}});
    const auto file = std::filesystem::path(about.options.out_folder) /
                      (about.scenario.name + "-seed" + std::to_string(about.outcome.seed) + ".toml");
    if (write_report(file, smaller) && text)
      std::printf("shrunk: %s (%zu of %zu steps and faults remain, after %lu runs%s)\n", file.c_str(), size_of(shown),
                  before, made.trials, made.complete ? "" : "; could be smaller still");
  }
  std::fflush(stdout);
  until_written.reset();
  const auto made = render(about, shown, smaller);
  if (text) std::printf("%s%s", shrinks ? "timeline of the shrunk run:\n" : "timeline:\n", made.text.c_str());
  write_page(about, made.file);
}

void tell_run(const told_run& about) {
  if (!about.options.timeline && about.options.trace_file.empty()) return;
  const auto made = render(about, failed_plan(about), {});
  if (about.options.timeline && !about.options.json) std::printf("%s", made.text.c_str());
  write_page(about, made.file);
}

}  // namespace bv::tools
