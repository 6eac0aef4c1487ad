// The part of the shard that asks handlers in other processes, and never waits for one. An entity has at most one question
// out; what comes for it meanwhile stands in its line. All other entities go on.
//
//   command → dedupe → decide? ···· answer → record, as after any decision → the next of the line
//   recovered, with events since the snapshot → evolve? ···· answer → live → all of the line
//
// Nothing of an entity changes while its question is out, and a live entity is never behind. So views of it need no
// handler, and an answer that does not come leaves nothing to take back.
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/signature.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/tracing/command_spans.hpp"

namespace bv::runtime {
namespace {

error decided_too_late() {
  return {error_kind::timeout, "deadline_passed",
          "the handler did not respond before the deadline; retrying with the same command id is safe"};
}

template <class Handler>
Handler giving_back(Handler answer, remote_handlers& to, const remote_type& type) {
  return [answer = std::move(answer), &to, &type](auto said) {
    to.give_back(type);
    answer(std::move(said));
  };
}

/// A request to a handler holds calls of many traces, so each call has its own client span and traceparent. The span
/// ends on the shard's actor, because a handler's link outlives the node and its tracer.
void trace_decision(tracer& tracing, shard_host& host, remote_type::decision& question,
                    remote_type::outcome_handler& done) {
  const auto started =
      tracing.start_child(question.trace, std::string(question.self.type()) + "/decide", span_kind::client);
  if (!started) return;
  started->set_text("rpc.system.name", "bv_remote");
  started->set_text("rpc.method", started->name);
  started->set_entity(question.self);
  question.trace = started->trace();
  done = [&tracing, door = host.door(), started, next = std::move(done)](result<remote_outcome> outcome) {
    if (!outcome) started->set_error(outcome.error());
    door->post([&tracing, started] { tracing.finish(started); });
    next(std::move(outcome));
  };
}

}  // namespace

bool shard::admit_remote(const remote_type& type, admitted_command& command) {
  const auto place = remote_.take(type);
  if (place)
    command.answer = giving_back(std::move(command.answer), remote_, type);
  else
    reply(command.answer, failure(place.error()), command.admitted);
  return place.has_value();
}

/// A view of a live entity waits for no handler.
bool shard::admit_remote(const remote_type& type, admitted_view& view) {
  if (live_.find(view.request.entity)) return true;
  const auto place = remote_.take(type);
  if (place)
    view.answer = giving_back(std::move(view.answer), remote_, type);
  else
    reply(view.answer, failure(place.error()), view.admitted);
  return place.has_value();
}

remote_type::outcome_handler shard::open_line(const entity_key& who, remote_line line) {
  const auto ticket = line.ticket = next_ticket_++;
  lines_.emplace(who, std::move(line));
  return [this, door = around_.host.door(), who, ticket](result<remote_outcome> said) {
    door->post([this, who, ticket, said = std::move(said)]() mutable {
      const auto found = lines_.find(who);
      if (found == lines_.end() || found->second.ticket != ticket) return;  // all of its line were told why not
      auto closed = std::move(lines_.extract(found).mapped());
      remote_.heard(who, said, around_.time.now());
      if (closed.behind) return on_evolved(who, std::move(closed), std::move(said));
      on_decided(*live_.find(who), std::move(closed.waiting), std::move(said));
    });
  };
}

void shard::ask_to_decide(entity& who, const remote_type& type, admitted_command command) {
  if (stopping_) return reply(command.answer, failure(stopping_error()), command.admitted);
  const auto& request = command.request;
  remote_type::decision question{.self = who.key,
                                 .version = who.version,
                                 .state = type.encode(*who.state),
                                 .command = request.command,
                                 .now = around_.time.now(),
                                 .principal = std::string(signature::of(request.from.principal).principal),
                                 .command_id = request.command_id,
                                 .random = random_.next(),
                                 .by_operator = request.from.is_operator,
                                 .trace = request.from.effective_trace()};
  const bool traced = is_traced(around_.tracing, request);
  remote_line line;
  line.waiting.emplace_back(std::move(command));
  auto done = open_line(who.key, std::move(line));
  if (traced) trace_decision(*around_.tracing, around_.host, question, done);
  type.ask(std::move(question), std::move(done));
}

void shard::on_decided(entity& who, std::deque<stashed> waiting, result<remote_outcome> said) {
  if (fenced_) return turn_away(who.key, waiting, *fenced_);
  // The others would each wait as long for the same.
  if (!said && is_of_handler(said.error()) && said.error().kind != error_kind::internal &&
      !is_call_backoff(said.error()))
    return turn_away(who.key, waiting, said.error());
  auto command = std::get<admitted_command>(std::move(waiting.front()));
  waiting.pop_front();
  const auto& request = command.request;
  const auto now = around_.time.now();
  const auto id = request.command_id.empty() ? hash128_value{} : hash128(request.command_id);
  if (said)
    if (auto allowed = check_deletion(*who.type, said->events, around_.known); !allowed)
      said = failure(allowed.error());
  if (request.deadline <= now) {
    reply(command.answer, failure(decided_too_late()), command.admitted);
  } else if (said) {
    if (!said->events.empty()) remote_type::adopt(*who.state, *said);
    who.wake_wanted.reset();
    accept(who, command, id, hash64(request.command), said->events);
  } else {
    reject(who, command, id, hash64(request.command), failure(said.error()));
  }

  for (; !waiting.empty() && !lines_.contains(who.key); waiting.pop_front()) {
    auto* const next = std::get_if<admitted_command>(&waiting.front());
    if (!next)
      check_wake(who);
    else if (next->request.deadline <= now)
      reply(next->answer, failure(decided_too_late()), next->admitted);
    else
      execute(who, std::move(*next));
  }
  if (!waiting.empty()) {
    auto& line = lines_.at(who.key).waiting;
    waiting.push_front(std::move(line.front()));
    line = std::move(waiting);
  }
  schedule_wake();
}

void shard::ask_to_evolve(const entity_key& who, const remote_type& type, std::vector<stashed> waiting,
                          recovered_entity found) {
  auto question = remote_type::to_evolve(who, found.version, *found.state);
  remote_line line{.waiting = {std::make_move_iterator(waiting.begin()), std::make_move_iterator(waiting.end())},
                   .behind = std::make_unique<recovered_entity>(std::move(found))};
  if (stopping_) return turn_away(who, line.waiting, stopping_error());
  type.ask(std::move(question), open_line(who, std::move(line)));
}

void shard::on_evolved(const entity_key& who, remote_line line, result<remote_outcome> said) {
  if (!said) return turn_away(who, line.waiting, said.error());
  remote_type::adopt(*line.behind->state, *said);
  recovering_[who].assign(std::make_move_iterator(line.waiting.begin()), std::make_move_iterator(line.waiting.end()));
  host_entity(who, std::move(*line.behind));
}

void shard::turn_away(const entity_key& who, std::deque<stashed>& waiting, const error& why) {
  for (auto& one : waiting) refuse(who, one, why);
}

void shard::end_lines(const error& why) {
  for (auto& [who, line] : std::exchange(lines_, {}))
    for (auto& one : line.waiting) refuse(who, one, why);
}

}  // namespace bv::runtime
