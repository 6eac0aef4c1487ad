#include "tools/cli/sim/explore_output.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>
#include <utility>
#include <vector>

#include "base/text/split.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "sim/hunt/shrink.hpp"

namespace bv::tools {
namespace {

constexpr double terminal_status_seconds = 0.25, logged_status_seconds = 10;
constexpr std::ptrdiff_t untested_shown_max = 12;  ///< of each kind

boost::json::array json_list_of(const std::vector<std::string>& texts) {
  boost::json::array list;
  for (const auto& text : texts) list.emplace_back(text);
  return list;
}

void print_untested(const std::vector<sim::explorer::untested_part>& parts) {
  for (auto first = parts.begin(); first != parts.end();) {
    const auto last = std::find_if(first, parts.end(), [&](const auto& part) { return part.of != first->of; });
    std::printf("%s:\n", std::string(sim::explorer::untested_heading(first->of)).c_str());
    const auto shown_end = last - first > untested_shown_max ? first + untested_shown_max : last;
    for (; first != shown_end; ++first) std::printf("  %s\n", repl::harmless(sim::explorer::describe(*first)).c_str());
    if (first != last) std::printf("  and %td more in the report\n", last - first);
    first = last;
  }
}

}  // namespace

explore_progress::explore_progress() : terminal_(::isatty(STDERR_FILENO) != 0) {}

void explore_progress::clear() {
  if (std::exchange(line_shown_, false)) std::fputs("\r\033[K", stderr);
}

void explore_progress::show(const sim::explorer::search_summary& state) {
  if (!std::exchange(started_, true)) {
    const auto subject = state.domains.empty() ? "the storm scenarios" : bv::join(state.domains, ", ");
    const std::string method(sim::explorer::strategy_name(state.method));
    std::fprintf(stderr, "exploring %s with strategy %s, seed %lu\n", subject.c_str(), method.c_str(), state.seed);
    if (state.earlier_runs > 0)
      std::fprintf(stderr, "continuing after %lu runs, with %zu states\n", state.earlier_runs, state.states);
  }
  for (; warnings_shown_ < state.warnings.size(); ++warnings_shown_) {
    clear();
    std::fprintf(stderr, "warning: %s\n", state.warnings[warnings_shown_].c_str());
  }
  for (; findings_shown_ < state.findings.size(); ++findings_shown_) {
    const auto& found = state.findings[findings_shown_];
    clear();
    const std::string origin = found.known ? "an earlier finding still" : "run " + std::to_string(found.run);
    std::fprintf(stderr, "%s violates %s: %s\n", origin.c_str(), found.invariant.c_str(), found.file.c_str());
  }
  if (state.seconds < shown_at_seconds_ + (terminal_ ? terminal_status_seconds : logged_status_seconds)) return;
  shown_at_seconds_ = state.seconds;
  clear();
  std::fprintf(stderr, "%.0f s: %lu runs, ", state.seconds, state.runs);
  if (!state.probe_runs.empty())
    std::fprintf(stderr, "%zu states, %zu of %zu probes, ", state.states, state.probes(true).size(),
                 state.probe_runs.size());
  std::fprintf(stderr, "%zu findings%s", state.findings.size(), terminal_ ? "" : "\n");
  line_shown_ = terminal_;
}

void print_search_text(const sim::explorer::search_summary& summary, const sim::explorer::replay_command_of& replay,
                       const sim::explorer::replay_command_of& inspect, const std::string& report) {
  for (const auto& found : summary.findings) {
    std::printf("\n%s%s: %s\n", found.invariant.c_str(), found.known ? " (found before)" : "",
                repl::harmless(found.what, repl::line_breaks::kept).c_str());
    std::printf("  failing runs: %lu, the first after %.1f CPU seconds\n", found.count, found.cpu_seconds);
    if (found.file.empty()) continue;
    std::printf("  scenario: %s (%zu of %zu steps and faults%s)\n", found.file.c_str(), sim::size_of(found.failing),
                found.size, found.reproduced ? "" : "; no replay has confirmed it");
    if (found.known) std::printf("  it has its own services and expected calls; delete it if you have changed those\n");
    std::printf("  replay: %s\n", replay(found).c_str());
    if (const auto command = inspect(found); !command.empty()) std::printf("  inspect: %s\n", command.c_str());
  }
  std::printf("\n%lu runs in %.1f CPU seconds%s; findings: %zu\n", summary.runs, summary.cpu_seconds,
              summary.interrupted ? ", then interrupted" : "", summary.findings.size());
  if (summary.invalid_plans > 0) std::printf("plans that could not be run: %lu\n", summary.invalid_plans);
  if (!summary.probe_runs.empty())
    std::printf("states: %zu, of which %zu are new\n", summary.states, summary.new_states);
  if (const auto unreached = summary.probes(false); !unreached.empty())
    std::printf("probes never reached: %s\n", repl::harmless(bv::join(unreached, ", ")).c_str());
  print_untested(summary.untested);
  std::printf("report: %s\n", report.c_str());
}

void print_search_json(const sim::explorer::search_summary& summary, const sim::explorer::replay_command_of& replay,
                       const std::string& report) {
  boost::json::array findings;
  for (const auto& found : summary.findings)
    findings.emplace_back(boost::json::object{{"invariant", found.invariant},
                                              {"what", found.what},
                                              {"signature", found.signature},
                                              {"count", found.count},
                                              {"known", found.known},
                                              {"run", found.run},
                                              {"cpu_seconds", found.cpu_seconds},
                                              {"size", found.size},
                                              {"size_shrunk", sim::size_of(found.failing)},
                                              {"reproduced", found.reproduced},
                                              {"file", found.file},
                                              {"replay", replay(found)}});
  boost::json::array untested;
  for (const auto& part : summary.untested)
    untested.emplace_back(boost::json::object{{"kind", std::string(sim::explorer::untested_kind_name(part.of))},
                                              {"name", part.name},
                                              {"reason", part.reason}});
  boost::json::object probes;
  probes["reached"] = json_list_of(summary.probes(true));
  probes["never_reached"] = json_list_of(summary.probes(false));
  const boost::json::object whole{{"strategy", std::string(sim::explorer::strategy_name(summary.method))},
                                  {"seed", summary.seed},
                                  {"domains", json_list_of(summary.domains)},
                                  {"runs", summary.runs},
                                  {"invalid_plans", summary.invalid_plans},
                                  {"large_runs", summary.large_runs},
                                  {"large_cpu_seconds", summary.large_cpu_seconds},
                                  {"untested", std::move(untested)},
                                  {"cpu_seconds", summary.cpu_seconds},
                                  {"seconds", summary.seconds},
                                  {"states", summary.states},
                                  {"new_states", summary.new_states},
                                  {"corpus", summary.corpus_size},
                                  {"interrupted", summary.interrupted},
                                  {"probes", std::move(probes)},
                                  {"warnings", json_list_of(summary.warnings)},
                                  {"report", report},
                                  {"findings", std::move(findings)}};
  std::printf("%s\n", boost::json::serialize(whole).c_str());
}

}  // namespace bv::tools
