// The part of the supervisor that deals with other runs: those that it starts, awaits or cancels, and those that await it.
#include <algorithm>
#include <memory>
#include <utility>

#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "base/text/utf8.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/decisions/restart_count.hpp"
#include "sagas/engine/reaction.hpp"
#include "sagas/engine/supervisor/supervisor.hpp"

namespace bv::sagas {
namespace {

constexpr std::size_t reason_size_max = 200;  // the contract's

/// The limit counts characters, and text that is cut within one is invalid.
std::string truncated_reason(std::string_view reason) {
  std::size_t size = 0;
  for (std::size_t characters = 0; size < reason.size(); ++size) {
    if (starts_character(reason[size]) && ++characters > reason_size_max) break;
  }
  return std::string(reason.substr(0, size));
}

run::start_child as_start_of_child(run::command start, std::string parent) {
  if (auto* plain = std::get_if<run::start>(&start)) return {{std::move(*plain)}, std::move(parent)};
  return {std::get<run::start_with>(std::move(start)), std::move(parent)};
}

}  // namespace

void supervisor::ask_saga(const branch& one) {
  const auto who = entity_key::make(self_.tenant(), saga_type_name, saga_id(one.asked.name, one.asked.id));
  if (!who) return fail_later(one, who.error());
  if (*who == self_) {
    const bool cancels = one.asked.to == call::target::saga_cancel;
    if (cancels && working_.status == run::status::compensating)
      return services_.after({}, [this, epoch = epoch_, number = one.number] { answered(epoch, number, {}); });
    if (!cancels || working_.is_workflow)
      return fail_later(one, {error_kind::conflict, "saga_awaits_itself", "a run cannot start or wait for itself"});
  }
  const auto restarts = restarts_of(working_.steps[working_.current], place_of(one));
  const run::follower me{
      std::string(self_.id()), static_cast<std::uint16_t>(working_.current),
      place_of(one),           false,
      working_.iteration,      restart_count{restarts, restarts < one.asked.child.restarts_max}.stored()};
  const bool starts = one.asked.to == call::target::saga;
  const bool waits = one.asked.child.waits;
  auto wish =
      starts ? start_command(one.asked, {.follower = waits ? std::optional(me) : std::nullopt,
                                         .trace = trace_ ? trace_->step_trace() : latest_.trace,
                                         .correlation = latest_.correlation,
                                         .owner = working_.owner.value_or("")})
             : run::command(run::join{me, one.asked.to == call::target::saga_cancel, truncated_reason(one.asked.body)});
  if (starts && (restarts > 0 || !waits)) wish = as_start_of_child(std::move(wish), me.saga);
  auto request = request_for(one, *who, run::contract::encode(wish));
  services_.ask(std::move(request),
                [this, epoch = epoch_, number = one.number, starts, waits](result<runtime::receipt> done) {
                  if (done && !waits)
                    return answered(epoch, number, {{.name = std::string(to_string(run::status::running))}});
                  if (!done && !starts && done.error().code == "saga_unknown")
                    return answered(epoch, number, {{.name = std::string(to_string(run::status::unstarted))}});
                  if (!done && done.error().code == "unknown_member")
                    done.error().kind = error_kind::unavailable;  // an older leader
                  if (!done) return answered(epoch, number, {.fault = std::move(done).error()});
                  if (epoch < abandoned_before_) return;
                  --under_way_;
                  if (epoch == epoch_) open_->waits(number);
                  drive();  // its end comes with a commit of this saga
                });
}

/// Does not wait for their ends. The cancellation is idempotent, so it needs no command ID.
void supervisor::cancel_children() {
  if (std::exchange(cancelling_children_, true)) return;
  struct round {
    std::vector<std::string> reached;
    std::size_t unanswered = 0;
  };
  const auto again_after = [this](duration pause) {
    services_.after(pause, [this] {
      cancelling_children_ = false;
      settle();
    });
  };
  const auto& children = working_.children_to_cancel;
  const auto count = std::min(children.size(), cancellations_at_once_max);
  const auto progress = std::make_shared<round>(round{{}, count});
  const run::join cancellation{{.saga = std::string(self_.id()), .told = true}, true, "its parent has ended"};
  for (std::size_t i = 0; i < count; ++i) {
    auto request = request_to(entity_key::trusted(self_.tenant(), saga_type_name, children[i]),
                              run::contract::encode(run::command(cancellation)), {});
    services_.ask(std::move(request), [this, progress, again_after, id = children[i]](const auto& done) {
      if (done || is_refusal(done.error().kind)) progress->reached.push_back(id);
      if (--progress->unanswered > 0) return;
      const run::children_cancelled report{std::move(progress->reached)};
      services_.ask(request_to(self_, run::contract::encode(run::command(report)), {}),
                    [again_after](const result<runtime::receipt>& stored) {
                      again_after(stored && !stored->events.empty() ? duration{} : own_retry);
                    });
    });
  }
}

void supervisor::tell_followers() {
  if (telling_ > 0 || !is_over(working_.status) || std::ranges::all_of(working_.followers, &run::follower::told))
    return;
  if (told_version_ != known_version_ || mutated("followers-notified-from-the-start")) first_unreached_.reset();
  told_version_ = known_version_;
  for (auto i = std::exchange(first_unreached_, std::nullopt).value_or(0); i < working_.followers.size(); ++i) {
    const auto& follower = working_.followers[i];
    if (follower.told) continue;
    ++telling_;
    const auto who = entity_key::trusted(self_.tenant(), saga_type_name, follower.saga);
    const run::member_ends news{{follower.step, follower.branch, working_.status, working_.fault, working_.output,
                                 follower.iteration, follower.restarts}};
    auto id = std::string(self_.id()).append("#end>").append(follower.saga) + "#" + std::to_string(follower.step) +
              "." + std::to_string(follower.branch);
    // The command is idempotent, and a workflow that loops would have to remember an id for each iteration.
    id = follower.iteration == 0 && follower.restarts == 0 ? "saga-end:" + to_hex(hash128(id)) : "";
    services_.ask(request_to(who, run::contract::encode(run::command(news)), std::move(id)),
                  [this, i](const auto& done) { follower_told(i, done || is_refusal(done.error().kind)); });
  }
}

void supervisor::follower_told(std::size_t index, bool reached) {
  if (!reached) first_unreached_ = std::min(index, first_unreached_.value_or(index));
  if (--telling_ > 0) return;
  if (first_unreached_ && !mutated("follower-not-told-again"))
    return services_.after(own_retry, [this] { tell_followers(); });
  auto request = request_to(self_, run::contract::encode(run::command(run::followers_told{})), {});
  if (!mutated("late-follower-not-told")) request.expected_version = told_version_;  // later followers were not told
  services_.ask(std::move(request), [this](result<runtime::receipt> done) {
    if (!done) services_.after(own_retry, [this] { tell_followers(); });
  });
}

}  // namespace bv::sagas
