#include "runtime/node/facts_rounds.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/mail_back.hpp"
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
        for (auto& runner : mail.all) models_.push_back({std::move(runner)});
        begun_ = true;
        begin();
      },
      [this](ask_current& mail) {
        if (waiting_.size() + reading_.size() >= waiting_max)
          return mail.done(failure(error{
              error_kind::overloaded, "overloaded", "too many requests are waiting for the read models", {}, 100}));
        waiting_.push_back({clock().now() + mail.at_most, std::move(mail.done), std::move(mail.models)});
        begin();
        keep_time();
      },
  };
}

void facts_rounds::on_exit() {
  models_.clear();
  for (auto* const requests : {&reading_, &asked_, &waiting_})
    for (const auto& request : std::exchange(*requests, {}))
      request.done(failure(error_kind::unavailable, "stopping", "the node is stopping"));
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

bool facts_rounds::uses(const waiting& request, const followed_model& model) {
  if (!request.models) return true;
  return std::ranges::count(*request.models, model.runner.served) > 0 && !mutated("query-skips-its-read-model");
}

void facts_rounds::wait_for_projections() {
  for (auto& model : models_) {
    if (std::ranges::none_of(asked_, [&](const waiting& request) { return uses(request, model); })) continue;
    model.wanted_round = round_;
    catch_up(model);
  }
  for (auto& request : asked_) reading_.emplace_back(std::move(request)).round = round_;
  asked_.clear();
  release_current();
  end({});
}

/// A read model has one question at a time, so one that hangs collects none.
void facts_rounds::catch_up(followed_model& model) {
  if (model.runner.served != nullptr && model.runner.served->is_current()) model.level_round = model.wanted_round;
  if (model.level_round == model.wanted_round || std::exchange(model.is_asked, true)) return;
  caf::anon_send(model.runner.actor, tell_when_level{mail_back(*this, [this, &model, round = model.wanted_round] {
                   model.is_asked = false;
                   model.level_round = std::max(model.level_round, round);
                   catch_up(model);
                   release_current();
                 })});
}

void facts_rounds::release_current() {
  std::erase_if(reading_, [this](const waiting& request) {
    const bool is_current = std::ranges::none_of(models_, [&](const followed_model& model) {
      return model.level_round < request.round && uses(request, model);
    });
    if (is_current) request.done({});
    return is_current;
  });
}

void facts_rounds::end(const result<void>& outcome) {
  ++round_;
  for (const auto& one : std::exchange(asked_, {})) one.done(outcome);
  begin();
}

void facts_rounds::keep_time() {
  if (looks_ || (asked_.empty() && waiting_.empty() && reading_.empty())) return;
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
  for (auto* const all : {&reading_, &asked_, &waiting_}) {
    const auto late =
        std::stable_partition(all->begin(), all->end(), [now](const waiting& one) { return one.until > now; });
    std::vector<waiting> over(std::make_move_iterator(late), std::make_move_iterator(all->end()));
    all->erase(late, all->end());
    for (const auto& one : over) one.done(failure(models_behind()));
  }
  if (under_way && asked_.empty()) end({});
}

}  // namespace bv::runtime
