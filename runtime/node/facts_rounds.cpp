#include "runtime/node/facts_rounds.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <utility>

#include "runtime/read_models/projection_runner.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime {
namespace {

error models_behind() {
  return {error_kind::unavailable,
          "read_models_behind",
          "this node's read models did not catch up in time; nothing was done, so retry",
          {},
          1000};
}

}  // namespace

caf::behavior facts_rounds::make_behavior() {
  return {
      [](const run_action& mail) { mail.action(); },
      [this](follow_runners& mail) {
        runners_ = std::move(mail.all);
        begun_ = true;
        begin();
      },
      [this](ask_current& mail) {
        if (waiting_.size() >= waiting_max)
          return mail.done(failure(error{
              error_kind::overloaded, "overloaded", "too many requests are waiting for the read models", {}, 100}));
        waiting_.push_back({clock().now() + mail.at_most, std::move(mail.done)});
        begin();
        keep_time();
      },
  };
}

void facts_rounds::on_exit() {
  runners_.clear();
  asked_.insert(asked_.end(), std::make_move_iterator(waiting_.begin()), std::make_move_iterator(waiting_.end()));
  waiting_.clear();
  for (const auto& one : std::exchange(asked_, {}))
    one.done(failure(error_kind::unavailable, "stopping", "the node is stopping"));
}

std::function<void(result<void>)> facts_rounds::mailed(std::function<void(const result<void>&)> action) {
  return [this, to = caf::actor_cast<caf::weak_actor_ptr>(this), round = round_,
          action = std::move(action)](result<void> outcome) {
    const auto there = caf::actor_cast<caf::actor>(to);
    if (!there) return;
    caf::anon_send(there, run_action{[this, round, action, outcome = std::move(outcome)] {
                     if (round == round_) action(outcome);
                   }});
  };
}

void facts_rounds::begin() {
  if (!begun_ || !asked_.empty() || waiting_.empty()) return;
  asked_ = std::exchange(waiting_, {});
  ++round_;
  const auto last = std::ranges::max_element(asked_, {}, &waiting::until)->until;
  const auto left = std::max(std::chrono::duration_cast<duration>(last - clock().now()), duration::zero());
  level_(left, mailed([this](const result<void>& outcome) { outcome ? wait_for_projections() : end(outcome); }));
}

void facts_rounds::wait_for_projections() {
  if (runners_.empty()) return end({});
  behind_ = runners_.size();
  const auto one_more = mailed([this](const result<void>&) {
    if (--behind_ == 0) end({});
  });
  for (const auto& one : runners_) caf::anon_send(one, tell_when_level{[one_more] { one_more({}); }});
}

void facts_rounds::end(const result<void>& outcome) {
  ++round_;
  for (const auto& one : std::exchange(asked_, {})) one.done(outcome);
  begin();
}

void facts_rounds::keep_time() {
  if (looks_ || (asked_.empty() && waiting_.empty())) return;
  looks_ = true;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), between_looks, run_action{[this] {
                           looks_ = false;
                           give_up_late();
                           keep_time();
                         }});
}

/// A round that nobody waits for any more is over, whatever holds it up: the next one may be quicker.
void facts_rounds::give_up_late() {
  const auto now = clock().now();
  const bool under_way = !asked_.empty();
  for (auto* const all : {&asked_, &waiting_}) {
    const auto late =
        std::stable_partition(all->begin(), all->end(), [now](const waiting& one) { return one.until > now; });
    std::vector<waiting> over(std::make_move_iterator(late), std::make_move_iterator(all->end()));
    all->erase(late, all->end());
    for (const auto& one : over) one.done(failure(models_behind()));
  }
  if (under_way && asked_.empty()) end({});
}

}  // namespace bv::runtime
