#pragma once

#include <caf/execution_unit.hpp>
#include <utility>

#include "runtime/log/yielding_actor.hpp"
#include "runtime/turns/executors.hpp"

namespace bv::runtime {

/// An actor whose turns let those of shards pass for a moment (job_class::background).
class background_actor : public yielding_actor {
 public:
  using yielding_actor::yielding_actor;

  void enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* on) override {
    if (executors_ == nullptr) return yielding_actor::enqueue(std::move(mail), on);
    submitting_unit unit(*this);
    yielding_actor::enqueue(std::move(mail), &unit);
  }

 private:
  /// Gets the actor's turn if an enqueue finds the actor idle.
  struct submitting_unit final : caf::execution_unit {
    explicit submitting_unit(background_actor& actor)
        : caf::execution_unit(&actor.home_system()), target(*actor.executors_) {}
    void exec_later(caf::resumable* job) override { target.submit(job, job_class::background); }
    executors& target;
  };

  executors* const executors_ = executors::of(home_system());
};

}  // namespace bv::runtime
