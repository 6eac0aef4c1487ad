#include "sim/run/runner.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "sagas/engine/domain.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/run/feedback/client_source.hpp"

namespace bv::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t steps_between_samples = 2048;
/// A node that lives answers everything within this time: its own deadline is 10 s.
constexpr duration answer_max = 30s;
/// In a longer phase, idle time is skipped.
constexpr duration unskipped_phase_max = 24h;
/// The same with `skip_idle_eagerly`. It does not apply to the settle phase, where an election after a suspension could
/// hide a stall.
constexpr duration eager_unskipped_phase_max = 3min;
/// The latest end of the settle and linger phases: a year after the longest outage, and before timestamps overflow.
constexpr timestamp settling_ends = worlds_end + std::chrono::days{11 * 365};
/// Time for a cluster's background scan to find a corrupt batch that nothing reads.
constexpr duration corruption_scan_time = 10s;

duration linger_time(const plan& what) {
  const auto corrupts = [](const fault& planned) { return std::holds_alternative<bit_rot_fault>(planned.what); };
  const bool needs_scan = what.where.clustered() && std::ranges::any_of(what.faults, corrupts);
  return needs_scan ? std::max(what.time.linger, corruption_scan_time) : what.time.linger;
}

}  // namespace

runner::runner(const plan& what, const run_options& options)
    : what_(what),
      client_source_(options.clients),
      on_judged_(options.on_judged),
      outcome_{.what_happened = trace(options.tracing)},
      contracts_(hosted_contracts(what.hosted)),
      world_(what, outcome_.what_happened, options.folder,
             {.committed = [this](observed_record record) { committed(std::move(record)); },
              .write_begun = [this](std::uint16_t node, std::uint64_t number) { faults_.on_write(node, number); },
              .disagreed = [this](std::string_view invariant, const std::string& what) { breached(invariant, what); }}),
      faults_(
          {.what = what,
           .in = world_,
           .log = outcome_.what_happened,
           .contracts = contracts_,
           .send = [this](const ask_step& step) { send_by_hand(step); },
           .start_failed =
               [this](const std::string& node, const error& why) {
                 broken("node_starts", node + " does not start again: " + describe(why));
               },
           .unanswered =
               [this](const std::string& node, const std::string& request) {
                 broken("answered", node + " stopped without responding to " + request);
               },
           .restored = [this](std::uint16_t system, const backup_image& backup,
                              timestamp begun) { roll_back(system, backup, begun); },
           .restore_failed = [this](std::string why) { broken("restores", std::move(why)); },
           .make_mistake = [this](const fault_action& mistake, sim_node& node) { operator_.enqueue(mistake, node); }}),
      operator_({.what = what,
                 .simulated = world_,
                 .log = outcome_.what_happened,
                 .send = [this](const ask_step& step) { send_by_hand(step); },
                 .start = [this](sim_node& node) { faults_.start(node); },
                 .violated = std::bind_front(&runner::broken, this)}) {
  world_.replicas().on_loss(std::bind_front(&runner::lose_batches, this));
  observe(options);
}

void runner::observe(const run_options& options) {
  const auto waits_for_probe = [](const fault& planned) { return planned.when.on_probe.has_value(); };
  if (!options.feedback && options.policy == nullptr && std::ranges::none_of(what_.faults, waits_for_probe)) return;
  const auto add_fault = [this](const fault& chosen, const probe_hit& hit) {
    struck_ = true;
    faults_.add(chosen, hit);
  };
  observer_ = std::make_unique<run_observer>(
      run_observer::environment{.what = what_,
                                .in = world_,
                                .feedback = options.feedback,
                                .policy = options.policy,
                                .reached = [this](const probe_hit& hit) { faults_.on_probe(hit); },
                                .chosen = add_fault});
}

void runner::broken(std::string invariant, std::string what) {
  outcome_.violations.push_back({std::move(invariant), std::move(what), now()});
  tell_violations();
}

void runner::committed(observed_record record) {
  std::string text = std::string(record.entity.type_and_id()) + " v" + std::to_string(record.version);
  for (const auto& event : record.events) text += " " + std::string(event.name);
  const bool is_saga = record.entity.type() == "saga";
  outcome_.what_happened.add(now(), is_saga ? trace_kind::saga : trace_kind::commit,
                             world_.nodes()[record.node]->name(), text);
  board_.add(record);
  history_.on_record(record);
  faults_.on_record(record);
  if (observer_) observer_->on_record(record);
  if (on_record || client_source_ != nullptr) {
    const probe_scope muted(nullptr);  // they may replay events, and only some runs of a plan have them
    if (on_record) on_record(record);
    if (client_source_ != nullptr) client_source_->on_record(record);
  }
  if (observed_) return;
  for (const auto& one : checkers_) one->on_record(record, outcome_.violations);
  records_.push_back(std::move(record));
  tell_violations();
}

/// Puts those that are new into the trace, whoever found them.
void runner::tell_violations() {
  if (operator_.audit().has_reported_fork()) outcome_.violations.resize(told_);
  for (; told_ < outcome_.violations.size(); ++told_)
    outcome_.what_happened.add(now(), trace_kind::check, outcome_.violations[told_].invariant,
                               outcome_.violations[told_].what);
}

void runner::sample() {
  if (world_.steps() < next_sample_) return;
  next_sample_ = world_.steps() + steps_between_samples;
  operator_.audit().check_alarms();
  for (const auto& node : world_.nodes()) {
    if (!node->up()) continue;
    const auto load = node->load();
    for (const auto& one : checkers_) one->on_load(load, now(), outcome_.violations);
    seen_.loads.push_back(load);
  }
  tell_violations();
  if (world_.steps() <= what_.steps_max || runaway_) return;
  runaway_ = true;
  broken("runaway", "the run takes more than " + std::to_string(what_.steps_max) + " steps");
}

bool runner::advance_until(timestamp limit, const std::function<bool()>& done) {
  const bool skips = what_.time.skip_idle && limit - now() > unskipped_phase_max;
  if (skips) world_.skip_idle_phase(limit);
  bool in_time = true;
  while (in_time && !runaway_ && !(pauses_ && pauses_()) && !done()) {
    in_time = observer_ ? observer_->step(limit) : world_.step(limit);
    if (in_time) sample();
  }
  if (skips) world_.skip_idle_phase({});
  return in_time ? !runaway_ : done();
}

void runner::advance_to(timestamp limit) {
  const bool skips = what_.time.skip_idle && what_.time.skip_idle_eagerly && limit - now() > eager_unskipped_phase_max;
  if (skips) world_.skip_idle_phase(limit);
  static_cast<void>(advance_until(limit, [] { return false; }));
  if (skips) world_.skip_idle_phase({});
}

void runner::run_chaos_phase() {
  if (client_source_ == nullptr) return advance_to(chaos_ends());
  const bool skips =
      what_.time.skip_idle && what_.time.skip_idle_eagerly && chaos_ends() - now() > eager_unskipped_phase_max;
  if (skips) world_.skip_idle_phase(worlds_end);
  while (client_source_is_active_ && !runaway_ && (observer_ ? observer_->step(worlds_end) : world_.step(worlds_end)))
    sample();
  static_cast<void>(advance_until(std::max(now(), chaos_ends()), [] { return false; }));
  world_.skip_idle_phase({});
}

void runner::ask_client_source(duration time) {
  client_source_is_active_ = true;
  world_.time().at(began_ + time, [this, time] {
    const probe_scope muted(nullptr);
    const auto decided = client_source_->decide(began_, time);
    for (const auto& script : decided.clients) start_client(script);
    client_source_is_active_ = false;
    if (decided.next) ask_client_source(*decided.next);
  });
}

bool runner::expects_running(const entity_key& saga) const {
  return std::ranges::any_of(what_.expectations, [&](const expectation& one) {
    return one.entity == saga.type_and_id() && one.path == "status" && std::ranges::count(one.values, "running") > 0;
  });
}

bool runner::at_rest() {
  const auto may_run_on = [this](const auto& saga) { return expects_running(saga.second); };
  return std::ranges::all_of(clients_, [](const auto& one) { return one->done(); }) &&
         std::ranges::all_of(workloads_, [](const auto& load) { return load->done(); }) &&
         std::ranges::all_of(board_.sagas_under_way(), may_run_on) && !faults_.busy() && !operator_.busy() &&
         world_.at_rest();
}

result<void> runner::prepare() {
  BV_TRY(check_service_doubles(what_));
  if (const auto problems = check_recorded_tables(what_); !problems.empty()) return failure(problems.front());
  if (const auto problems = check_mistakes(what_); !problems.empty()) return failure(problems.front());
  if (what_.hosted) BV_TRY(check_schedules(*what_.hosted));
  BV_ASSIGN(checkers_, make_checkers(what_));
  for (const auto& script : what_.clients) {
    BV_ASSIGN(auto made, client::make(script, clients_world()));
    clients_.push_back(std::move(made));
  }
  for (const auto& fault : what_.faults) {
    if (fault.node >= what_.where.nodes && !is_role(fault.node))
      return failure(error_kind::invalid, "plan_node_unknown", "a fault targets a node that does not exist");
    if (const auto* by_hand = std::get_if<command_fault>(&fault.what))
      BV_TRY(client::make({.name = "operator", .user = {}, .steps = {by_hand->what}, .is_operator = true},
                          clients_world()));
  }
  BV_TRY(set_up_regions());
  for (const auto& node : world_.nodes()) BV_TRY(node->start());
  return {};
}

/// By a client for each system, whom nothing disturbs.
bool runner::put_props() {
  std::vector<std::unique_ptr<client>> stockists;
  for (std::uint16_t node = 0; node < what_.where.nodes; ++node) {
    if (what_.where.system_of(node) != node) continue;
    client_script script{.name = "stockist-" + std::to_string(node + 1), .user = {}, .node = node, .steps = {}};
    for (const auto& one : what_.props)
      if (const auto* kind = find_prop_kind(what_.hosted, one.kind))
        std::ranges::move(kind->make(one), std::back_inserter(script.steps));
    auto made = client::make(script, clients_world());
    if (!made) return broken("settles", describe(made.error())), false;
    stockists.push_back(*std::move(made));
  }
  const bool served = advance_until(now() + undisturbed_max, [&] { return world_.at_rest(); });
  for (const auto& one : stockists) one->start();
  history_.start();
  const bool filled = served && advance_until(now() + undisturbed_max, [&] {
                        return std::ranges::all_of(stockists, [](const auto& one) { return one->done(); }) &&
                               world_.at_rest() && history_.pending().empty();
                      });
  for (auto& one : stockists) clients_.push_back(std::move(one));
  if (!filled) broken("settles", "the scenario's initial data could not be set up: " + restless());
  return filled;
}

void runner::let_loose() {
  if (const auto start = start_of(what_).value_or(std::nullopt)) advance_to(*start);
  began_ = now();
  history_.start_clock();
  outcome_.what_happened.add(now(), trace_kind::node, "world", "scenario starts");
  for (std::size_t i = 0; i < what_.clients.size(); ++i)
    world_.time().after(what_.clients[i].start, [one = clients_[i].get()] { one->start(); });
  const auto breach = [this](std::string_view invariant, const std::string& what) { breached(invariant, what); };
  for (const auto* book : playbooks_of(what_.hosted))
    if (auto load =
            book->make_workload ? book->make_workload({what_, world_, outcome_.what_happened, breach}) : nullptr)
      workloads_.emplace_back(std::move(load))->start();
  for (const auto& node : world_.nodes()) outcome_.journal_writes.push_back(node->disk().writes());
  for (const auto& node : world_.nodes()) outcome_.sent.push_back(node->sent());
  if (client_source_ != nullptr) ask_client_source(client_source_->first_decision());
  faults_.arm();
  watch_growth();
  if (observer_) observer_->begin();
  if (regions_) regions_->inject_crashes_until(chaos_ends());
  loose_ = true;
}

bool runner::settle() {
  const auto rest = [this] { return at_rest(); };
  // settle_max has no upper limit, so it can reach past the range of timestamps.
  const auto after = [this](duration span) { return now() + std::min(span, settling_ends - now()); };
  bool rests = advance_until(after(what_.time.settle_max), rest);
  if (const auto linger = linger_time(what_); rests && linger > duration::zero()) {
    advance_to(after(linger));
    rests = advance_until(after(what_.time.settle_max), rest);
  }
  if (rests) return true;
  // Who is not answered is why, if anybody is.
  for (const auto& node : world_.nodes())
    for (const auto& one : node->unanswered_for(answer_max)) broken("answered", node->name() + " never answers " + one);
  broken("settles", "still not settled: " + restless());
  return false;
}

void runner::send_by_hand(const ask_step& step) {
  start_client(
      {.name = "operator-" + std::to_string(clients_.size()), .user = {}, .steps = {step}, .is_operator = true});
}

void runner::start_client(const client_script& script) {
  auto made = client::make(script, clients_world());
  if (!made) return broken("settles", describe(made.error()));  // prepare() or the client source has tried it
  clients_.push_back(*std::move(made));
  clients_.back()->start();
}

result<bool> runner::begin() {
  BV_TRY(prepare());
  if (put_props()) let_loose();
  return loose_;
}

void runner::heal() {
  if (observer_) observer_->end_faults();
  operator_.heal();
  faults_.heal();
}

void runner::advance_to_pause(std::function<bool()> pauses) {
  pauses_ = std::move(pauses);
  advance_to(chaos_ends());
  while (!runaway_ && !pauses_() && now() < faults_.outages_end()) advance_to(faults_.outages_end());
  if (!pauses_()) {
    heal();
    settle();
  }
  pauses_ = {};
}

run_outcome runner::end() {
  if (loose_) {
    while (!runaway_ && now() < faults_.outages_end()) advance_to(faults_.outages_end());
    for (std::size_t i = 0; i < world_.nodes().size(); ++i) {
      outcome_.journal_writes[i] = world_.nodes()[i]->disk().writes() - outcome_.journal_writes[i];
      const auto before = outcome_.sent[i], after = world_.nodes()[i]->sent();
      outcome_.sent[i] = {after.frames - before.frames, after.size_bytes - before.size_bytes};
    }
    heal();
    const auto healthy_since = struck_ || !what_.faults.empty() ? now() : began_;
    const bool settled = settle();
    if (observer_) {
      outcome_.feedback = observer_->finish(seen_.history);
      outcome_.chosen_faults = observer_->chosen_faults();
    }
    if (settled) {
      audit_timers(std::max(healthy_since, faults_.outages_end()));
      audit_read_models();
      audit_remote_reads();
      read_spans();
    }
    operator_.audit().check_alarms();
    audit_true_time();
    restart_all();
    look_at_all();
    read_disks();
    audit_regions();
    rebuild_read_models();
    operator_.audit().check_alarms();
    stop_all();
  }
  judge();
  if (on_judged_) on_judged_(seen_, began_);
  return std::move(outcome_);
}

}  // namespace bv::sim
