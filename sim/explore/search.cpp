#include "sim/explore/search.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "base/text/split.hpp"
#include "runtime/common/text.hpp"
#include "sim/hunt/run_folder.hpp"
#include "sim/plan/probes.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/services.hpp"
#include "storage/rocks/files/folder_lock.hpp"

namespace bv::sim::explorer {
namespace {

constexpr int progress_interval_ms = 100;
constexpr double save_interval_seconds = 60;
/// If so many plans are invalid before any is valid, the search ends.
constexpr std::uint64_t invalid_first_plans_max = 20;
constexpr std::size_t coverage_samples_max = 400;

/// Sorted. Empty if the folder cannot be read.
std::vector<std::string> toml_files_in(const std::string& folder) {
  std::vector<std::string> files;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored))
    if (entry.path().extension() == ".toml" && entry.is_regular_file(ignored)) files.push_back(entry.path().string());
  std::ranges::sort(files);
  return files;
}

class search_loop {
 public:
  explicit search_loop(const search_options& options) : options_(options), campaign_(options.campaign) {}

  result<search_summary> run() {
    BV_ASSIGN(auto plans,
              planner::create(options_.method, options_.hosted, options_.domains, options_.workload, options_.subsets));
    BV_TRY(open_state(plans));
    run_trials(plans);
    keep_error(save());
    if (first_invalid_ && summary_.invalid_plans == summary_.runs) return failure(*first_invalid_);
    if (plans.plans()) summary_.untested = find_untested(plans.plans()->domains(), usage_);
    if (plans.plans()) warn_of_unused_services();
    summary_.problem = problem_;
    if (problem_) summary_.warnings.push_back(bv::describe(*problem_));
    update_summary();
    add_sample();
    return std::move(summary_);
  }

 private:
  result<void> open_state(const planner& plans) {
    summary_.method = options_.method;
    summary_.seed = options_.seed;
    if (const auto& searched = plans.plans()) {
      summary_.domains = searched->domain_names();
      summary_.warnings = searched->warnings();
    }
    if (!uses_feedback(options_.method)) return {};
    for (const auto& name : known_probes()) summary_.probe_runs[name] = 0;
    const auto& folder = options_.state_folder;
    if (folder.empty()) return {};
    BV_TRY(lock_state());
    auto names = summary_.domains;
    std::ranges::sort(names);
    subject_ = bv::join(names, ",") + (options_.workload ? " " + options_.workload->name : "");
    BV_ASSIGN(model_, load_model(folder, subject_));
    summary_.earlier_runs = model_.runs;
    earlier_states_ = model_.covered.states();
    return {};
  }

  result<void> lock_state() {
    const auto& folder = options_.state_folder;
    auto lock = storage::folder_lock::take(folder);
    if (!lock && lock.error().code == "data_dir_locked")
      return failure(error_kind::unavailable, "explorer_state_locked",
                     "another process is using this directory; wait for it, or pass another --state", folder);
    if (!lock) return failure(error_kind::invalid, "file_unwritable", "cannot create or write the directory", folder);
    lock_.emplace(*std::move(lock));
    return {};
  }

  void run_trials(planner& plans) {
    // A search that continues with the same seed must not repeat the plans of the last one.
    random_ = runtime::random_source(runtime::derive_seed(options_.seed, std::to_string(model_.runs)));
    // The children inherit ICU's tables, which take tens of milliseconds to load.
    static_cast<void>(common::words_to_find("a"));
    const run_folder folder(options_.campaign.folder);  // a child that dies does not remove its own
    campaign_.folder = folder.path();
    campaign_.prepare = [this] {
      lock_.reset();  // the child's copy would keep the folder locked after this process is killed
      if (options_.campaign.prepare) options_.campaign.prepare();
    };
    children workers(campaign_.at_once, campaign_.cpu_seconds_max);
    const auto earlier_files = toml_files_in(options_.out_folder);
    for (std::size_t replayed = 0;;) {
      update_summary();
      if (summary_.cpu_seconds >= next_sample_cpu_seconds_) add_sample();
      if (options_.on_progress) options_.on_progress(summary_);
      if (summary_.seconds >= saved_at_seconds_ + save_interval_seconds) keep_error(save());
      summary_.interrupted = is_interrupted();
      if (problem_ || summary_.interrupted || (options_.limits.stop_at_first && !summary_.findings.empty())) return;
      if (replayed < earlier_files.size())
        replay(earlier_files[replayed++]);
      else if (workers.size() < campaign_.at_once && within_limits(workers.size()))
        keep_error(start(plans, workers));
      else if (workers.size() > 0)
        workers.wait_for(progress_interval_ms);
      else
        return;
    }
  }

  void warn_of_unused_services() {
    if (!options_.workload) return;
    for (const auto& name : http_service_names(sim::draw(*options_.workload, options_.workload->seeds.first)))
      if (!had_effect(usage_, name))
        summary_.warnings.push_back("no request took effect at the service " + name + "; check its name and paths");
  }

  [[nodiscard]] bool is_interrupted() const { return options_.interrupted && options_.interrupted(); }

  void replay(const std::string& file) {
    auto hosts = options_.subsets;
    hosts.insert(hosts.begin(), options_.hosted);
    const auto outcome = replay_finding(summary_.findings, file, hosts, campaign_, [this] { return is_interrupted(); });
    if (outcome) return;
    const auto why = bv::describe(outcome.error());  // may have a line for each step
    summary_.warnings.push_back(file + " cannot be replayed: " + why.substr(0, why.find('\n')));
  }

  /// The first run always starts, however long the model took to load.
  [[nodiscard]] bool within_limits(std::size_t running) const {
    const auto& limits = options_.limits;
    const auto started = summary_.runs + running;
    return started == 0 || ((limits.seconds == 0 || summary_.seconds < limits.seconds) &&
                            (limits.cpu_seconds == 0 || summary_.cpu_seconds < limits.cpu_seconds) &&
                            (limits.runs == 0 || started < limits.runs));
  }

  result<void> start(planner& plans, children& workers) {
    auto next = plans.next(model_, random_);
    const auto* const domains = plans.plans() ? &plans.plans()->domains() : nullptr;
    if (campaign_.tier) next.what.where.tier = *campaign_.tier;
    const auto chosen = std::make_shared<trial>(std::move(next));
    return workers.begin(
        [&](const std::function<void(std::string_view)>& say) { run_trial(*chosen, model_, campaign_, say, domains); },
        [this, chosen, &plans](const child_end& end) { finish(plans, *chosen, end); });
  }

  void finish(planner& plans, trial& chosen, const child_end& end) {
    children_cpu_seconds_ += end.cpu_seconds;
    // Ctrl-C and service managers signal the children too.
    if (end.signal == SIGINT || end.signal == SIGTERM || end.signal == SIGHUP) return;
    ++summary_.runs;
    const auto outcome = read_trial(std::move(chosen.what), end);
    summary_.large_runs += chosen.is_small ? 0 : 1;
    summary_.large_cpu_seconds += chosen.is_small ? 0 : end.cpu_seconds;
    const auto firsts = outcome.problem ? std::vector<sighting>() : learn(chosen, outcome, end.cpu_seconds);
    plans.learn(chosen, outcome, firsts, model_, random_);
    if (outcome.problem) return count_invalid(*outcome.problem);
    if (!outcome.broken) return;
    // A finding would keep the missing table, and fail again after the user has added it.
    if (const auto& what = outcome.broken->what; what.find("is parked: service_unknown") != what.npos)
      return keep_error(failure(error_kind::invalid, "service_unknown", what));
    auto* const found = add_violation(summary_.findings, *outcome.broken, outcome.what);
    if (found == nullptr) return;
    update_summary();
    found->run = summary_.runs;
    found->cpu_seconds = summary_.cpu_seconds;
    keep_error(write_finding(*found, options_.out_folder));
  }

  void count_invalid(const error& why) {
    if (++summary_.invalid_plans == 1) {
      first_invalid_ = why;
      summary_.warnings.push_back("a plan could not be run: " + bv::describe(why));
    }
    if (summary_.invalid_plans == summary_.runs && summary_.runs >= invalid_first_plans_max) problem_ = first_invalid_;
  }

  /// Returns the features that the run was the first to reach.
  std::vector<sighting> learn(const trial& chosen, const trial_result& outcome, double cpu_seconds) {
    ++model_.runs;
    for (const auto& [name, count] : outcome.usage) usage_[name] += count;
    for (const auto& name : outcome.probes) ++summary_.probe_runs[name];
    model_.faults.learn(outcome.decisions.steps);
    model_.cluster_faults.learn(outcome.decisions.cluster_steps);
    // Plans derived from a failing one would mostly find the same bug again. Its states stay novel for another plan.
    const auto gain = outcome.broken ? coverage_gain{} : model_.covered.add_run(outcome.sightings);
    if (chosen.arm) model_.changes.learn(*chosen.arm, gain.novelty, cpu_seconds);
    if (!chosen.traits.empty() && !outcome.broken) model_.rater.learn(chosen.traits, gain.novelty, cpu_seconds);
    const bool corpus_is_used =
        options_.method == strategy::corpus || options_.method == strategy::bandit || lock_.has_value();
    if (corpus_is_used && !chosen.is_small && !gain.firsts.empty())
      model_.plans.add(outcome.what, gain.firsts, cpu_seconds, model_.covered);
    return gain.firsts;
  }

  void update_summary() {
    summary_.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
    summary_.cpu_seconds = children_cpu_seconds_ + static_cast<double>(std::clock() - cpu_before_) / CLOCKS_PER_SEC;
    summary_.states = model_.covered.states();
    summary_.new_states = summary_.states - earlier_states_;
    summary_.corpus_size = model_.plans.entries().size() + model_.workloads.entries().size();
  }

  /// When there are too many samples, every second one is dropped, and they are taken half as often.
  void add_sample() {
    auto& samples = summary_.samples;
    if (samples.size() == coverage_samples_max) {
      for (std::size_t i = 0; i < coverage_samples_max / 2; ++i) samples[i] = samples[2 * i];
      samples.resize(coverage_samples_max / 2);
      sample_interval_cpu_seconds_ *= 2;
    }
    samples.push_back({summary_.cpu_seconds, summary_.states, summary_.probes(true).size()});
    next_sample_cpu_seconds_ = summary_.cpu_seconds + sample_interval_cpu_seconds_;
  }

  result<void> save() {
    saved_at_seconds_ = summary_.seconds;
    if (!lock_) return {};
    if (std::error_code ignored; !std::filesystem::exists(options_.state_folder, ignored)) BV_TRY(lock_state());
    return save_model(options_.state_folder, subject_, model_);
  }

  void keep_error(const result<void>& outcome) {
    if (!outcome && !problem_) problem_ = outcome.error();
  }

  const search_options& options_;
  campaign_options campaign_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  const std::clock_t cpu_before_ = std::clock();
  std::optional<storage::folder_lock> lock_;  ///< of the state folder, if one is used
  std::string subject_;                       ///< of the saved model
  search_model model_;
  runtime::random_source random_{0};
  usage_counts usage_;  ///< of this search's runs
  search_summary summary_;
  std::optional<error> problem_;  ///< ends the search
  std::optional<error> first_invalid_;
  std::size_t earlier_states_ = 0;
  double children_cpu_seconds_ = 0, saved_at_seconds_ = 0;
  double next_sample_cpu_seconds_ = 0, sample_interval_cpu_seconds_ = 0.1;
};

}  // namespace

std::vector<std::string> search_summary::probes(bool reached) const {
  std::vector<std::string> names;
  for (const auto& [name, count] : probe_runs)
    if ((count > 0) == reached) names.push_back(name);
  return names;
}

result<search_summary> search(const search_options& options) { return search_loop(options).run(); }

}  // namespace bv::sim::explorer
