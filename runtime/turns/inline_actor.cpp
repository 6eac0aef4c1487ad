#include "runtime/turns/inline_actor.hpp"

#include <algorithm>
#include <caf/actor_system.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <utility>

#include "base/threads/inline_turns.hpp"
#include "runtime/turns/executors.hpp"

namespace bv::runtime {
namespace {

/// After this time, an actor with slow handlers lets the waiting actors run.
constexpr duration turn_duration_max = std::chrono::milliseconds{5};
constexpr std::size_t messages_between_checks_max = 8;

}  // namespace

/// Gets the actor's turn if an enqueue finds the actor idle.
class inline_actor::deferring_unit final : public caf::execution_unit {
 public:
  explicit deferring_unit(inline_actor& actor) : caf::execution_unit(&actor.home_system()), actor_(actor) {}

  void exec_later(caf::resumable*) override {
    inline_turns::defer([actor = &actor_](std::size_t messages_max) { return actor->run_inline(messages_max); });
  }

 private:
  inline_actor& actor_;
};

void inline_actor::enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* on) {
  if (on != nullptr || !inline_turns::accepts()) return mailed_actor::enqueue(std::move(mail), on);
  deferring_unit unit(*this);
  mailed_actor::enqueue(std::move(mail), &unit);
}

caf::resumable::resume_result inline_actor::resume(caf::execution_unit* on, std::size_t messages_max) {
  if (may_block()) {
    observe_earlier_turns();
    before_blocking_turn();
  }
  if (messages_max == 1) return mailed_actor::resume(on, 1);
  const auto yield_at = monotonic_now() + turn_duration_max;
  for (std::size_t count = 1;; count = std::min({2 * count, messages_between_checks_max, messages_max})) {
    // After any other outcome the actor may be another thread's, or gone.
    if (const auto outcome = mailed_actor::resume(on, count); outcome != resume_later) return outcome;
    messages_max -= count;
    if (messages_max == 0 || monotonic_now() >= yield_at) return resume_later;
  }
}

bool inline_actor::next_is_brief() {
  if (!getf(is_initialized_flag)) return false;
  const auto* const next = peek_at_next_mailbox_element();
  observe_earlier_turns();
  return next != nullptr && is_brief(next->content());
}

std::size_t inline_actor::run_inline(std::size_t messages_max) {
  auto& actors = home_system();
  std::size_t handled = 0;
  while (handled < messages_max && next_is_brief()) {
    ++handled;
    if (resume(actors.dummy_execution_unit(), 1) == resume_later) continue;
    // The mailbox is blocked, so another thread may already run the actor. Only the reference is left to release.
    caf::intrusive_ptr_release(ctrl());
    return handled;
  }
  actors.scheduler().enqueue(this);
  return handled;
}

}  // namespace bv::runtime
