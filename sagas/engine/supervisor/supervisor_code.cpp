// The part of the supervisor that runs a workflow's ordinary code. It polls the code until it has ended, enforces the
// timeouts, and journals the details of heartbeats for the next attempt.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "sagas/engine/core.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/supervisor/supervisor.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::sagas {

struct supervisor::code_attempt {
  const workflow* function = nullptr;  ///< not owned: the attempt may be destroyed on a thread of the workflow
  code_request request;
  call_ticket ticket;
  position step;
  bool can_be_cancelled = false;
  timestamp ends_at = {};  ///< 0: never
  duration heartbeat_timeout{};
  timestamp heartbeat_at = {};
  std::uint64_t heartbeats = 0;
  std::optional<result<code_progress>> response = {};  ///< written by the thread that responds
};

void supervisor::ask_code(const branch& one) {
  if (!working_.is_workflow)
    return fail_later(one, {error_kind::invalid, "saga_step_invalid", "only a workflow can run a code step"});
  const auto& plan = working_.history[working_.current].plan;
  const auto index = call_index(one.number);
  const auto attempt = std::make_shared<code_attempt>(
      code_attempt{.function = definition_->function.get(),
                   .request = {.name = one.asked.name,
                               .call = index,
                               .compensation = is_compensation(one),
                               .key = http_idempotency_key(self_.tenant(), command_id(one, working_.status)),
                               .attempt = working_.steps[working_.current].failed_attempts + 1},
                   .ticket = {epoch_, one.number},
                   .step = current_position(),
                   // A cancelled call would have to run again if its compensation needs its result.
                   .can_be_cancelled = working_.status == run::status::running &&
                                       (plan.compensations.empty() || !plan.compensations[index].needs_result),
                   .heartbeat_timeout = duration{plan.heartbeat_timeout_ns},
                   .heartbeat_at = services_.now()});
  if (plan.attempt_timeout_ns > 0 || plan.heartbeat_timeout_ns == 0)
    attempt->ends_at =
        services_.now() + (plan.attempt_timeout_ns > 0 ? duration{plan.attempt_timeout_ns} : default_code_timeout);
  const auto recorded = std::ranges::find(latest_.heartbeats, one.number, &run::heartbeat::call);
  if (recorded != latest_.heartbeats.end()) attempt->request.heartbeat = recorded->details;
  execute_code(attempt);
}

void supervisor::execute_code(const std::shared_ptr<code_attempt>& attempt) {
  const auto notify = services_.on_shard([this, attempt](const result<bytes>&) {
    if (auto response = std::exchange(attempt->response, std::nullopt)) on_code_progress(attempt, *std::move(response));
  });
  const auto done = [attempt, notify](result<code_progress> progress) {
    attempt->response = std::move(progress);
    notify(bytes());
  };
  const auto& request = attempt->request;
  if (request.is_poll) return attempt->function->execute(self_, input_, {}, {}, request, done);
  attempt->function->execute(self_, input_, before_current_step(working_),
                             request.compensation ? known_outcomes(working_) : std::vector<run::outcome>(), request,
                             done);
}

void supervisor::on_code_progress(const std::shared_ptr<code_attempt>& attempt, result<code_progress> progress) {
  if (attempt->ticket.epoch < abandoned_before_) return;  // without polls, the code is stopped
  auto& request = attempt->request;
  const auto end_with = [&](call_result answer) {
    answered(attempt->ticket.epoch, attempt->ticket.branch_number, std::move(answer));
  };
  if (!progress) return end_with({.fault = std::move(progress).error()});
  const auto title = "the code step '" + request.name + "'";
  if (progress->has_ended) {
    if (request.compensation) return end_with({});
    if (progress->result.size() <= settings().response_size_bytes_max())
      return end_with({{.body = std::move(progress->result)}});
    return end_with(
        {.fault = payload_too_large(title + " has ended, but its result", settings().response_size_bytes_max())});
  }
  const auto now = services_.now();
  if (std::exchange(attempt->heartbeats, progress->heartbeats) != progress->heartbeats) attempt->heartbeat_at = now;
  if (progress->heartbeat.size() > published_size_bytes_max)
    return end_with({.fault = error{error_kind::internal, std::string(payload_too_large_code),
                                    "a heartbeat of " + title + " exceeds " + std::to_string(published_size_bytes_max) +
                                        " bytes"}});
  if (!progress->heartbeat.empty() && progress->heartbeat != request.heartbeat) {
    request.heartbeat = std::move(progress->heartbeat);
    const run::record_heartbeat record{attempt->step.iteration,
                                       static_cast<std::uint16_t>(attempt->step.step),
                                       attempt->step.direction == run::status::compensating,
                                       {attempt->ticket.branch_number, request.heartbeat}};
    // If it is lost, the next attempt resumes from earlier details.
    services_.ask(request_to(self_, run::contract::encode(run::command(record)), {}), [](const auto&) {});
  }
  if (attempt->ends_at != timestamp{} && attempt->ends_at <= now)
    return end_with({.fault = error{error_kind::timeout, "code_timeout", title + " did not end in time"}});
  if (attempt->heartbeat_timeout > duration::zero() && attempt->heartbeat_at + attempt->heartbeat_timeout <= now)
    return end_with({.fault = error{error_kind::timeout, "heartbeat_timeout", title + " sent no heartbeat in time"}});
  request.is_poll = true;
  request.cancels = attempt->can_be_cancelled && working_.status != run::status::running;
  execute_code(attempt);
}

}  // namespace bv::sagas
