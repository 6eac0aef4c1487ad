#include "sagas/engine/schedules/starter.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "base/backoff.hpp"
#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/schema/valid_text.hpp"
#include "runtime/refusal.hpp"

namespace bv::sagas::schedule {
namespace {

constexpr backoff step_backoff{std::chrono::milliseconds{20}, std::chrono::seconds{10}};
/// How long a start is retried after its time was queued, if a rolling deployment may still bring or repair its saga.
constexpr duration deployment_wait_max = std::chrono::minutes{5};
constexpr std::size_t failure_size_bytes_max = 1000;  // within the contract's limit

std::string failure_text(const error& cause) { return schema::valid_prefix(describe(cause), failure_size_bytes_max); }

entity_key run_key(const entity_key& schedule_key, const std::string& run_id) {
  return entity_key::trusted(schedule_key.tenant(), run::contract::reflection().name(), run_id);
}

runtime::command_request request_to(const entity_key& target, bytes cmd) {
  runtime::command_request request;
  request.entity = target;
  request.command = std::move(cmd);
  request.from.source = runtime::origin::saga;
  return request;
}

result<run::state> run_state_of(const result<runtime::entity_view>& view) {
  if (!view) return failure(view.error());
  run::state current;
  BV_TRY(run::contract::decode(view->state, current));
  return current;
}

/// A parked run has not ended: an operator may still resume it.
bool has_ended(run::status status) {
  return status != run::status::running && status != run::status::compensating && status != run::status::parked;
}

}  // namespace

run_starter::run_starter(entity_key self, runtime::companion_services& services, std::shared_ptr<environment> shared)
    : self_(std::move(self)), services_(services), shared_(std::move(shared)) {}

void run_starter::committed(const runtime::entity_state& stored, std::uint64_t version) {
  const auto& next = static_cast<const schedule_entity&>(stored).value;
  if (version_ > 0) count_and_log(next);
  state_ = next;
  version_ = version;
  if (!in_step_) step();
}

void run_starter::step() {
  ++steps_;
  if (std::exchange(step_version_, version_) != version_) pause_ = {};
  if (!has_work(state_)) return;
  // The runtime does not arm a changed timer of an entity that has work.
  if (!state_.upcoming.empty() && next_due(state_) <= services_.now())
    services_.ask(request_to(self_, contract::encode(command(tick{}))), [](const result<runtime::receipt>&) {});
  in_step_ = true;
  if (state_.starting)
    start_run(*state_.starting);
  else
    watch_previous_run();
}

/// Continues at once if the state has changed. Otherwise the step is repeated after a growing pause.
void run_starter::end_step() {
  in_step_ = false;
  if (step_version_ != version_) return step();
  pause_ = step_backoff.next(pause_);
  const auto until_due = next_due(state_) - services_.now();
  services_.after(until_due > duration::zero() ? std::min(pause_, until_due) : pause_, [this, number = steps_] {
    if (number == steps_) step();
  });
}

void run_starter::send(const entity_key& target, bytes cmd, std::optional<std::uint64_t> expected_version) {
  auto request = request_to(target, std::move(cmd));
  request.expected_version = expected_version;
  services_.ask(std::move(request), [this](const result<runtime::receipt>&) { end_step(); });
}

void run_starter::start_run(const start& admitted_run) {
  const auto key = entity_key::make(self_.tenant(), run::contract::reflection().name(), admitted_run.run_id);
  if (!key) return send(self_, contract::encode(command(report_start{admitted_run.run_id, failure_text(key.error())})));
  auto input = shared_->encode_input(admitted_run.saga, admitted_run.input);
  if (!input) return on_start_failed(admitted_run, input.error());
  run::start cmd;
  cmd.definition = admitted_run.saga;
  cmd.version = input->version;
  cmd.input = std::move(input->encoded);
  cmd.correlation = self_.type_and_id();
  // A start is idempotent without a command ID. With one, a rejection by a node with older code would be final.
  services_.ask(request_to(*key, run::contract::encode(run::command(std::move(cmd)))),
                [this, admitted_run](const result<runtime::receipt>& response) {
                  if (response || mutated("unconfirmed-start-counts"))
                    return send(self_, contract::encode(command(report_start{admitted_run.run_id, {}})));
                  const auto kind = response.error().kind;
                  if (!runtime::is_refusal(kind) && kind != error_kind::internal) return end_step();
                  on_start_failed(admitted_run, response.error());
                });
}

/// A previous leader with other code may have started the run, so this looks before it reports a failure.
void run_starter::on_start_failed(const start& admitted_run, const error& cause) {
  services_.view({.entity = run_key(self_, admitted_run.run_id)},
                 [this, admitted_run, cause](const result<runtime::entity_view>& view) {
                   const auto existing = run_state_of(view);
                   if (!existing) return end_step();
                   report_start report{admitted_run.run_id, {}};
                   if (existing->definition != admitted_run.saga) report.failure = failure_text(cause);
                   const bool may_pass = cause.code == "saga_definition_unknown" || cause.kind == error_kind::internal;
                   if (report.failure && may_pass && services_.now() - admitted_run.due.queued_at < deployment_wait_max)
                     return end_step();
                   send(self_, contract::encode(command(std::move(report))));
                 });
}

void run_starter::watch_previous_run() {
  services_.view({.entity = run_key(self_, state_.previous_run)}, [this](const result<runtime::entity_view>& view) {
    const auto previous = run_state_of(view);
    if (!previous || step_version_ != version_) return end_step();
    on_previous_run(has_ended(previous->status));
  });
}

void run_starter::on_previous_run(bool ended) {
  const auto policy = state_.settings.overlap;
  if (ended || (policy == overlap_policy::skip && !std::ranges::all_of(state_.queue, &due::catch_up)))
    return send(self_, contract::encode(command(observe_run{state_.previous_run, ended})), version_);
  if (policy != overlap_policy::replace || state_.queue.front().catch_up) return end_step();
  // A run that is parked or past its point of no return rejects this, and is waited for.
  send(run_key(self_, state_.previous_run),
       run::contract::encode(run::command(run::cancel{"replaced by the next run of its schedule"})));
}

void run_starter::count_and_log(const state& next) const {
  const auto report = [&](std::uint64_t counts::*count, runtime::counter& metric, outcome kind) {
    if (next.counts.*count <= state_.counts.*count) return;
    metric.add(next.counts.*count - state_.counts.*count);
    const auto latest = std::ranges::find(next.recent, kind, &entry::outcome);
    if (kind == outcome::started || latest == next.recent.end()) return;
    shared_->notes({kind == outcome::failed ? runtime::note_level::error : runtime::note_level::warning,
                    "schedule " + std::string(self_.id()) + ": " + std::string(to_string(kind)) +
                        (kind == outcome::failed ? " to start the run for " : " the run for ") +
                        to_rfc3339(latest->scheduled_at) + ": " + latest->reason,
                    self_.text()});
  };
  report(&counts::started, shared_->started, outcome::started);
  report(&counts::skipped, shared_->skipped, outcome::skipped);
  report(&counts::missed, shared_->missed, outcome::missed);
  report(&counts::failed, shared_->failed, outcome::failed);
}

}  // namespace bv::sagas::schedule
