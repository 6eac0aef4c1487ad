#include "protocols/connector/inbound/command_sender.hpp"

#include <algorithm>
#include <utility>

#include "base/backoff.hpp"
#include "base/mutation.hpp"
#include "runtime/handler_fault.hpp"
#include "runtime/refusal.hpp"

namespace bv::connector::inbound {
namespace {

constexpr std::uint32_t first_chain_length = 64;
/// A bug in a handler would otherwise block the record's partition until the code is changed.
constexpr std::uint32_t handler_attempts_max = 3;
constexpr std::uint32_t attempts_before_problem = 5;

duration retry_delay(std::uint32_t failed_attempts, const error& cause, const consumer_options& options,
                     runtime::random_source& random) {
  const auto longest = backoff{options.first_retry_delay, options.retry_delay_max}.after(failed_attempts);
  const duration jitter{static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(longest.count() / 2) + 1))};
  return std::max<duration>(longest / 2, std::chrono::milliseconds{cause.retry_after_ms}) + jitter;
}

/// Ends the span of a record that is dropped without a final outcome. It is the parent of its attempts' spans.
void abandon_span(const edge::request_span& span) {
  if (auto* const open = span.get()) open->fail("record_abandoned");
  span.end();
}

}  // namespace

command_sender::command_sender(const edge::guard& entities, edge::caller principal, const consumer_options& options,
                               runtime::random_source& random)
    : entities_(entities), principal_(std::move(principal)), options_(options), random_(random) {
  buffer_->wake = options.wake;
}

command_sender::~command_sender() {
  for (const auto& entry : queues_)
    for (const auto* const commands : {&entry.second.sent, &entry.second.waiting})
      for (const auto& queued : *commands) abandon_span(queued.command.span);
  const std::lock_guard lock(buffer_->mutex);
  buffer_->wake = nullptr;
}

void command_sender::add(record original, record_command command) {
  const auto [found, is_new] = queues_.try_emplace(command.request.entity);
  auto& queue = found->second;
  if (is_new) {
    queue.entity = found->first;
    queue.chain_length_max = std::min(first_chain_length, options_.in_flight_per_entity_max);
  }
  queue.waiting.push_back({std::move(original), std::move(command)});
  schedule(queue);
}

std::vector<record> command_sender::revoke(partition_id partition) {
  std::vector<record> dropped;
  for (auto& [entity, queue] : queues_) {
    for (auto* const commands : {&queue.sent, &queue.waiting})
      for (auto& command : *commands) {
        if (command.revoked || command.original.at.partition != partition) continue;
        command.revoked = true;
        if (commands == &queue.waiting) abandon_span(command.command.span);
        dropped.push_back(std::move(command.original));
      }
    std::erase_if(queue.waiting, [](const queued_command& command) { return command.revoked; });
    if (queue.waiting.empty() && queue.sent.empty()) blocked_.erase(entity);
  }
  return dropped;
}

std::vector<settled_record> command_sender::turn(timestamp now) {
  std::vector<arrived_response> responses;
  {
    const std::lock_guard lock(buffer_->mutex);
    responses.swap(buffer_->responses);
  }
  std::vector<settled_record> settled;
  for (auto& [queue, command, outcome] : responses) {
    --in_flight_;
    --queue->unanswered;
    if (!outcome && runtime::is_handler_fault(outcome.error())) ++command->handler_faults;
    command->response = std::move(outcome);
    settle(*queue, now, settled);
  }
  while (!retry_timers_.empty() && retry_timers_.begin()->first <= now)
    ready_.push_back(retry_timers_.extract(retry_timers_.begin()).mapped());
  while (!ready_.empty() && in_flight_ < options_.in_flight_max) {
    auto& queue = *ready_.front();
    ready_.pop_front();
    queue.scheduled = false;
    while (can_send(queue) && in_flight_ < options_.in_flight_max) send_next(queue);
    schedule(queue);
  }
  return settled;
}

bool command_sender::is_final(const queued_command& answered) {
  if (*answered.response) return true;
  const auto& cause = answered.response->error();
  // The gateway may have checked permissions against a state without the earlier commands of the chain.
  if (cause.kind == error_kind::forbidden) return answered.command.request.link.after == 0;
  return runtime::is_refusal(cause.kind) || answered.handler_faults >= handler_attempts_max ||
         mutated("connector-temporary-error-is-dead-letter");
}

void command_sender::settle(entity_queue& queue, timestamp now, std::vector<settled_record>& settled) {
  while (!queue.sent.empty() && queue.sent.front().response && is_final(queue.sent.front())) {
    auto& first = queue.sent.front();
    const auto& outcome = *first.response;
    // The same record can be encoded differently after an upgrade, or be encrypted for another owner.
    const bool is_duplicate =
        outcome ? outcome->repeated
                : first.command.id_from != id_source::sender && outcome.error().code == "command_id_reused";
    first.command.span.end(outcome || is_duplicate ? nullptr : &outcome.error());
    if (!first.revoked)
      settled.push_back({std::move(first.original),
                         outcome || is_duplicate ? std::nullopt : std::optional(outcome.error()), is_duplicate});
    queue.sent.pop_front();
    if (std::exchange(queue.failed_attempts, 0) > 0) blocked_.erase(queue.entity);
    queue.chain_length_max = std::min(queue.chain_length_max + 1, options_.in_flight_per_entity_max);
  }
  if (queue.unanswered == 0 && !queue.sent.empty()) requeue(queue, now);
  schedule(queue);
}

void command_sender::requeue(entity_queue& queue, timestamp now) {
  const auto cause = queue.sent.front().response->error();
  for (; !queue.sent.empty(); queue.sent.pop_back()) {
    auto& last = queue.sent.back();
    last.response.reset();
    if (last.revoked)
      abandon_span(last.command.span);
    else
      queue.waiting.push_front(std::move(last));
  }
  queue.chain_length_max = 1;
  // These two only say that the command must be the first of a chain.
  if (cause.code == "out_of_order" || cause.kind == error_kind::forbidden) return;
  ++retries_;
  ++queue.failed_attempts;
  if (queue.failed_attempts >= attempts_before_problem) blocked_[queue.entity] = cause;
  if (queue.scheduled) std::erase(ready_, &queue);
  queue.scheduled = true;
  retry_timers_.emplace(now + retry_delay(queue.failed_attempts, cause, options_, random_), &queue);
}

/// Destroys the queue if it is empty.
void command_sender::schedule(entity_queue& queue) {
  if (queue.scheduled) return;
  if (queue.waiting.empty() && queue.sent.empty()) {
    blocked_.erase(queue.entity);
    queues_.erase(queues_.find(queue.entity));
  } else if (can_send(queue)) {
    queue.scheduled = true;
    ready_.push_back(&queue);
  }
}

bool command_sender::can_send(const entity_queue& queue) {
  if (queue.waiting.empty()) return false;
  if (queue.sent.empty()) return true;
  const bool has_failed = queue.sent.front().response.has_value();
  return !has_failed && queue.sent.size() < queue.chain_length_max && !queue.sent.back().command.has_personal_fields &&
         !queue.waiting.front().command.has_personal_fields;
}

void command_sender::send_next(entity_queue& queue) {
  const bool starts_chain = queue.sent.empty() || mutated("connector-inbound-out-of-order");
  const runtime::command_link link{random_.next() | 1U, starts_chain ? 0 : queue.sent.back().command.request.link.id};
  auto& next = queue.sent.emplace_back(std::move(queue.waiting.front()));
  queue.waiting.pop_front();
  next.command.request.link = link;
  ++queue.unanswered;
  ++in_flight_;
  entities_.ask(principal_, next.command.request,
                [buffer = buffer_, owner = &queue, command = &next](result<runtime::receipt> outcome) {
                  const std::lock_guard lock(buffer->mutex);
                  buffer->responses.push_back({owner, command, std::move(outcome)});
                  if (buffer->responses.size() == 1 && buffer->wake) buffer->wake();
                });
}

std::optional<timestamp> command_sender::due() const {
  if (retry_timers_.empty()) return std::nullopt;
  return retry_timers_.begin()->first;
}

std::optional<error> command_sender::problem() const {
  if (blocked_.empty()) return std::nullopt;
  auto [entity, cause] = *blocked_.begin();
  cause.message = "records of the type " + std::string(entity.type()) + " are waiting: " + cause.message;
  return std::optional(std::move(cause));
}

}  // namespace bv::connector::inbound
