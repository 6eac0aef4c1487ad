// The part of the shard that does not take "it is not there" for an answer: what somebody was told
// before exists, though the read models of this node, or the shard itself, have yet to hear of it.
//
//   decide → refused, after looking into read models → set aside → they have all that was committed → decide again
//   decide → a row is on another node → set aside → it has been fetched → decide again
//   a saga's command for a remote handler → set aside → all that was appended is committed → deliver
//   view of version 1 → it is at 0 → wait → committed → answer
#include <algorithm>
#include <optional>
#include <utility>

#include "runtime/shards/shard.hpp"

namespace bv::runtime {

bool shard::may_have_uncommitted_cause(const admitted_command& command) const {
  return (around_.order || command.own_tenure) && command.request.from.source == origin::saga &&
         !command.passed_barrier;
}

/// It keeps its place among the requests in flight: their limit bounds how many there are.
void shard::deliver_after_barrier(admitted_command command) {
  command.passed_barrier = true;
  const bool is_committed =
      (!around_.order || around_.order->uncommitted() == 0) && (!command.own_tenure || pipeline_.idle());
  if (behind_barrier_.empty() && is_committed) return deliver(std::move(command));
  const auto number = next_undecided_++;
  behind_barrier_.emplace(number, std::move(command));
  when_all_committed([this, door = around_.host.door(), number](const result<void>& committed) {
    door->post([this, number, committed] { on_barrier(number, committed); });
  });
}

/// A barrier includes all earlier ones, so commands keep their order whichever barrier reports first.
void shard::on_barrier(std::uint64_t number, const result<void>& committed) {
  while (!behind_barrier_.empty() && behind_barrier_.begin()->first <= number) {
    auto command = std::move(behind_barrier_.extract(behind_barrier_.begin()).mapped());
    if (committed)
      deliver(std::move(command));
    else
      reply(command.answer, failure(committed.error()), command.admitted);
  }
}

/// It keeps its place among the requests in flight: their limit bounds how many there are.
void shard::decide_when_current(admitted_command command) {
  const auto number = next_undecided_++;
  const auto deadline = command.request.deadline;
  const bool needs_barrier = may_have_uncommitted_cause(command);
  command.facts_current = true;
  command.fetched.reset();
  undecided_.emplace(number, std::move(command));
  const auto resume = [this, door = around_.host.door(), number](result<void> current) {
    door->post([this, number, current = std::move(current)] { decide_again(number, current); });
  };
  if (!needs_barrier) return around_.entities.when_current(deadline, resume);
  // The missing row may come from an earlier step that is only appended.
  when_all_committed([&entities = around_.entities, deadline, resume](const result<void>& committed) {
    committed ? entities.when_current(deadline, resume) : resume(committed);
  });
}

void shard::decide_when_fetched(admitted_command command) {
  if (stopping_) return reply(command.answer, failure(stopping_error()), command.admitted);
  const auto number = next_undecided_++;
  const auto rows = command.fetched;
  undecided_.emplace(number, std::move(command));
  rows->fetch([this, door = around_.host.door(), number](result<void> fetched) {
    door->post([this, number, fetched = std::move(fetched)] { decide_again(number, fetched); });
  });
}

void shard::decide_again(std::uint64_t number, const result<void>& current) {
  auto found = undecided_.extract(number);
  if (found.empty()) return;  // the shard has stopped serving meanwhile, and has said so
  auto& command = found.mapped();
  if (!current) return reply(command.answer, failure(current.error()), command.admitted);
  deliver(std::move(command));
}

bool shard::must_wait(const entity& who, const view_request& request) {
  return who.version < request.at_least || (request.when_finished && who.type->in_progress(*who.state));
}

void shard::await_version(admitted_view view) {
  look_at_awaited(view.request.deadline);
  auto& waiting = awaited_[view.request.entity];
  waiting.push_back(std::move(view));
}

void shard::look_at_awaited(timestamp at) {
  if (awaited_due_ != timestamp{} && awaited_due_ <= at) return;
  awaited_due_ = at;
  around_.host.post_after(std::max(at - around_.time.now(), duration::zero()), [this, at] {
    if (awaited_due_ != at) return;  // an earlier one has come
    awaited_due_ = {};
    time_out_awaited(around_.time.now());
  });
}

void shard::show_awaited(const entity& who) {
  const auto found = awaited_.find(who.key);
  if (found == awaited_.end()) return;
  // In a cluster, each delivery of a view costs a round of confirmation. A discarded entity's state is not valid.
  const auto still_waits = [&](const admitted_view& view) { return must_wait(who, view.request); };
  if (!who.state->half_evolved && std::ranges::all_of(found->second, still_waits)) return;
  auto waiting = awaited_.extract(found);
  for (auto& view : waiting.mapped()) deliver(std::move(view));
}

void shard::time_out_awaited(timestamp now) {
  std::optional<timestamp> next;
  for (auto at = awaited_.begin(); at != awaited_.end();) {
    std::erase_if(at->second, [&](const admitted_view& one) {
      if (one.request.deadline > now) return false;
      const bool wants_version = one.request.at_least > 0 || one.request.when_finished;
      reply(one.answer,
            failure(error_kind::timeout, "deadline_passed",
                    wants_version ? "the entity did not reach that version before the deadline"
                                  : "the entity's state was not committed before the deadline"),
            one.admitted);
      return true;
    });
    for (const auto& one : at->second) next = std::min(next.value_or(one.request.deadline), one.request.deadline);
    at = at->second.empty() ? awaited_.erase(at) : std::next(at);
  }
  if (next) look_at_awaited(*next);
}

void shard::end_waits(const error& why) {
  on_barrier(next_undecided_, failure(why));
  for (auto& [number, command] : std::exchange(undecided_, {})) reply(command.answer, failure(why), command.admitted);
  for (auto& [who, views] : std::exchange(awaited_, {}))
    for (auto& view : views) reply(view.answer, failure(why), view.admitted);
}

}  // namespace bv::runtime
