#include "tools/cli/sim/run_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>
#include <thread>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "sim/hunt/hunt.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/times.hpp"
#include "tools/cli/sim/failure_report.hpp"
#include "tools/cli/sim/find_mutant.hpp"
#include "tools/cli/sim/find_scenario.hpp"

namespace bv::tools {
namespace {

/// Fails before the run, so that a shrunk scenario is not lost after it.
result<void> create_out_folder(const std::string& folder) {
  std::error_code problem;
  if (!folder.empty()) std::filesystem::create_directories(folder, problem);
  if (!problem) return {};
  return failure(error_kind::invalid, "file_unwritable", "can't create the directory: " + problem.message(), folder);
}

int wrong(const error& why) {
  print_error("bv sim", why);
  return exit_usage;
}

void print_verdict(const sim::scenario& of, const sim::seed_outcome& outcome, bool json) {
  if (!json) {
    std::printf("verdict %s seed %lu hash %s\n", outcome.ok() ? "ok" : "failed", outcome.seed, outcome.hash.c_str());
    std::fflush(stdout);
    return;
  }
  boost::json::array broken;
  for (const auto& one : outcome.violations) broken.push_back({{"invariant", one.invariant}, {"what", one.what}});
  boost::json::object line{{"scenario", of.name},
                           {"seed", outcome.seed},
                           {"verdict", outcome.ok() ? "ok" : "failed"},
                           {"expected", !is_surprise(of, outcome)},
                           {"hash", outcome.hash},
                           {"digest", outcome.digest},
                           {"violations", std::move(broken)},
                           {"runs", outcome.runs},
                           {"virtual_seconds", static_cast<double>(outcome.virtual_time.count()) / 1e9},
                           {"cpu_seconds", outcome.cpu_seconds},
                           {"turns", outcome.turns},
                           {"events", outcome.events},
                           {"journal_writes", outcome.journal_writes},
                           {"commands_accepted", outcome.commands_accepted},
                           {"sagas_ended", outcome.sagas_ended}};
  if (!outcome.mistakes.empty()) {
    line["mistakes"] = boost::json::value_from(outcome.mistakes);
    line["reports"] = boost::json::value_from(outcome.reports);
    line["records_lost"] = outcome.records_lost;
  }
  if (!outcome.warning.empty()) line["warning"] = outcome.warning;
  std::printf("%s\n", boost::json::serialize(line).c_str());
  std::fflush(stdout);
}

/// With expect_violation, the exit code is the opposite of what the verdict suggests.
void explain_expectation(const sim::scenario& scenario, bool met) {
  if (scenario.expected.violation.empty()) return;
  std::printf("%s has expect_violation = \"%s\"%s\n", scenario.file.c_str(), scenario.expected.violation.c_str(),
              met ? ", and every run violated it as expected."
                  : ", but a run did not violate it. If the bug is fixed, remove that line.");
}

/// Such a scenario would pass without having tested its fault. An outage extends the chaos phase.
void warn_of_late_faults(const sim::plan& drawn) {
  auto chaos_ends = drawn.time.warm_up + drawn.time.chaos;
  auto faults = drawn.faults;
  std::ranges::sort(faults, {}, [](const sim::fault& planned) { return planned.when.at; });
  for (const auto& planned : faults) {
    const auto at = planned.when.at.value_or(chaos_ends);
    if (at > chaos_ends)
      print_problem("bv sim: warning: with seed " + std::to_string(drawn.seed) + ", the fault at " + sim::to_text(at) +
                    " does not occur, because the chaos phase ends at " + sim::to_text(chaos_ends) +
                    "; increase chaos in [phases]\n");
    else if (const auto* outage = std::get_if<sim::outage_fault>(&planned.what))
      chaos_ends = std::max(chaos_ends, at + std::min(outage->lasts, duration::max() - at));
  }
}

void print_first_warning(const std::vector<sim::seed_outcome>& outcomes) {
  const auto has_warning = [](const sim::seed_outcome& outcome) { return !outcome.warning.empty(); };
  if (const auto first = std::ranges::find_if(outcomes, has_warning); first != outcomes.end())
    print_problem("bv sim: warning: in " + std::to_string(std::ranges::count_if(outcomes, has_warning)) + " of " +
                  std::to_string(outcomes.size()) + " seeds, first in seed " + std::to_string(first->seed) + ": " +
                  first->warning + ". With strict = true in the scenario, this fails the run\n");
}

/// Counts, and says where it stands if somebody watches.
class tally {
 public:
  tally(std::uint64_t planned, bool json)
      : planned_(planned), watched_(!json && planned > 1 && ::isatty(STDERR_FILENO) != 0) {}

  void add(const sim::scenario& of, const sim::seed_outcome& outcome) {
    ++seeds_;
    runs_ += outcome.runs;
    for (const auto& name : outcome.mistakes) ++seeds_with_["the mistake " + name];
    for (const auto& code : outcome.reports) ++seeds_with_["the report " + code];
    if (outcome.records_lost > 0) ++seeds_with_["records that a rolled-back voter lost"];
    cpu_seconds_ += outcome.cpu_seconds;
    virtual_seconds_ += static_cast<double>(outcome.virtual_time.count()) / 1e9;
    if (is_surprise(of, outcome)) ++unexpected_;
    if (watched_) std::fprintf(stderr, "\r%lu of %lu seeds, %lu unexpected \r", seeds_, planned_, unexpected_);
  }
  void print() const {
    std::printf("%lu seeds, %lu runs, %lu unexpected; %.0f virtual seconds in %.1f CPU seconds\n", seeds_, runs_,
                unexpected_, virtual_seconds_, cpu_seconds_);
    for (const auto& [what, count] : seeds_with_) std::printf("%6lu with %s\n", count, what.c_str());
  }
  [[nodiscard]] std::uint64_t unexpected() const { return unexpected_; }

 private:
  const std::uint64_t planned_;
  const bool watched_;
  std::map<std::string, std::uint64_t> seeds_with_;
  std::uint64_t seeds_ = 0, runs_ = 0, unexpected_ = 0;
  double cpu_seconds_ = 0, virtual_seconds_ = 0;
};

result<sim::campaign_options> campaign_of(const sim_run_options& options) {
  sim::campaign_options chosen{.at_once =
                                   options.jobs > 0 ? options.jobs : std::max(1u, std::thread::hardware_concurrency())};
  if (options.tier == "memory")
    chosen.tier = sim::storage_tier::memory;
  else if (options.tier == "rocks")
    chosen.tier = sim::storage_tier::rocks;
  else if (!options.tier.empty())
    return failure(error_kind::invalid, "bad_tier", "--tier must be memory or rocks, not \"" + options.tier + "\"");
  if (options.plant.empty()) return chosen;
  BV_ASSIGN(const auto planted, find_mutant(options.hosted, options.plant));
  return campaign_with(planted, std::move(chosen));
}

}  // namespace

int run_sim_run_command(const sim_run_options& options) {
  const auto scenario = find_scenario(options.hosted, options.scenario);
  if (!scenario) return wrong(scenario.error());
  const auto campaign = campaign_of(options);
  if (!campaign) return wrong(campaign.error());
  const auto seeds = options.seeds.empty() ? result<sim::seed_range>(scenario->seeds) : sim::parse_seeds(options.seeds);
  if (!seeds) return wrong(seeds.error());
  if (const auto created = create_out_folder(options.out_folder); !created) return wrong(created.error());
  warn_of_late_faults(sim::draw(*scenario, seeds->first));

  tally sum(seeds->last - seeds->first + 1, options.json);
  std::vector<sim::seed_outcome> outcomes;
  std::optional<sim::seed_outcome> worst;  ///< the first that is not as expected
  const auto ran = run_seeds(*scenario, *seeds, *campaign, [&](const sim::seed_outcome& outcome) {
    if (!options.code.check_handler()) return false;
    sum.add(*scenario, outcome);
    outcomes.push_back(outcome);
    if (options.json) print_verdict(*scenario, outcome, true);  // in order of seeds
    if (is_surprise(*scenario, outcome) && (!worst || outcome.seed < worst->seed)) worst = outcome;
    return true;
  });
  if (!ran) return wrong(ran.error());
  if (const auto running = options.code.check_handler(); !running) return wrong(running.error());
  if (worst && !worst->ok())
    tell_failure({*scenario, *worst, options, *campaign});
  else if (!outcomes.empty())
    tell_run({*scenario, outcomes.back(), options, *campaign});
  if (!options.json && outcomes.size() > 1) sum.print();
  if (!options.json) explain_expectation(*scenario, sum.unexpected() == 0);
  std::ranges::sort(outcomes, {}, &sim::seed_outcome::seed);
  print_first_warning(outcomes);
  if (!options.json)
    for (const auto& one : outcomes) print_verdict(*scenario, one, false);
  return sum.unexpected() == 0 ? exit_done : exit_failed;
}

int run_sim_list_command(const domain_list& hosted, bool json) {
  boost::json::array all;
  for (const auto& one : sim::shipped_scenarios(hosted)) {
    const auto read = sim::read_scenario(one.text, std::string(one.file), hosted);
    if (!read) return wrong(read.error());
    if (json)
      all.push_back({{"name", read->name}, {"about", read->about}, {"file", one.file}});
    else
      std::printf("%-36s %s\n", read->name.c_str(), read->about.c_str());
  }
  if (json) std::printf("%s\n", boost::json::serialize(all).c_str());
  return exit_done;
}

int run_sim_check_command(const domain_list& hosted, const std::string& scenario) {
  const auto found = find_scenario(hosted, scenario);
  if (!found) return wrong(found.error());
  const auto drawn = sim::draw(*found, found->seeds.first);
  warn_of_late_faults(drawn);
  std::printf("%s: fine. Seed %lu: %zu clients, %zu faults, %u shards\n", found->file.c_str(), found->seeds.first,
              drawn.clients.size(), drawn.faults.size(), unsigned{drawn.where.shards});
  return exit_done;
}

}  // namespace bv::tools
