// An actor that its sender may run, so that no worker has to be woken (ADR 0048).
//
// One runner at a time. A CAF mailbox is blocked while its actor is idle. The one enqueue that unblocks it gets the
// actor's turn and a reference, and passes both to an execution unit, normally the scheduler. Here the sender keeps them
// instead. They end in one of two ways: the mailbox is empty and blocks again, or they go to the scheduler after all.
//
//     idle ── mail ──→ held by the sender ── next message is brief ──→ handled, one at a time ── no mail ──→ idle
//                              └── it is not, or the turn is used up ──→ scheduler
//
// Order. Messages stay in the mailbox and are handled from its front, whichever thread runs the actor.
#pragma once

#include <cstddef>

#include "runtime/mailed_actor.hpp"

namespace bv::runtime {

class inline_actor : public mailed_actor {
 public:
  using mailed_actor::mailed_actor;

  /// If the actor is idle and the calling thread has inline_turns, the actor's turn is deferred to these.
  void enqueue(caf::mailbox_element_ptr mail, caf::execution_unit* on) override;
  resume_result resume(caf::execution_unit* on, std::size_t messages_max) override;

  /// Whether the next message may be handled in a nonblocking_scope. Only for the thread that has the actor's turn.
  [[nodiscard]] bool next_is_brief();

 protected:
  /// True only if handling `mail` now takes bounded time, never waits, and does not end the actor.
  [[nodiscard]] virtual bool is_brief(const caf::type_erased_tuple& mail) = 0;
  /// Begins each turn on a thread that may block: finishes what a brief message had to leave undone.
  virtual void before_blocking_turn() {}

 private:
  class deferring_unit;

  std::size_t run_inline(std::size_t messages_max);
};

}  // namespace bv::runtime
