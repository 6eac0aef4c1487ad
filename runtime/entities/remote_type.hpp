#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/refusal.hpp"

namespace bv::runtime {

/// What a handler has made of a question, already held against the contract.
struct remote_outcome {
  std::vector<encoded_event> events;  ///< of a decision. If there are none, the rest means nothing
  bytes state;                        ///< message of the contract's State, after the events
  timestamp wake_at;                  ///< of that state; 0: never
  bytes wake_command;
};

/// An aggregate type whose rules are not in this process (docs/adr/0019-remote-handlers.md). The node keeps the state
/// and the log; a handler, which keeps nothing, is asked to decide and to evolve, and nobody waits for it.
///
/// Events that are read back from the journal are only noted. Such a state is *behind* until the handler has evolved it,
/// and nothing but behind(), to_evolve() and adopt() may be asked about it.
class remote_type : public aggregate_type {
 public:
  /// As `context`, but that it owns what it says.
  struct decision {
    entity_key self;
    std::uint64_t version = 0;
    bytes state, command;
    timestamp now;
    std::string principal, command_id;
    std::uint64_t random = 0;
    bool by_operator = false;
    std::string trace = {};  ///< the command's trace (base/trace_context.hpp), or empty
  };
  struct evolution {
    entity_key self;
    std::uint64_t version = 0;  ///< of `state`
    bytes state;
    std::vector<bytes> events;  ///< none if only the wake-up is not known
  };
  /// Called exactly once, on any thread, within a bounded time. An error is a refusal by the rules, or has a code of
  /// which is_of_handler() is true: of kind unavailable or overloaded if no other question would have fared better.
  using outcome_handler = std::function<void(result<remote_outcome>)>;

  /// `handler`: its name in notes; the types of one handler share its room. `initial`: the state before any event.
  remote_type(std::string handler, bytes initial, bool has_timer);

  /// Neither blocks. Threads: any.
  virtual void ask(decision question, outcome_handler done) const = 0;
  virtual void ask(evolution question, outcome_handler done) const = 0;

  [[nodiscard]] const std::string& handler() const { return handler_; }
  [[nodiscard]] static bool behind(const entity_state& state);
  /// Takes the noted events out of a state that is behind. `version`: the entity's, with them.
  [[nodiscard]] static evolution to_evolve(const entity_key& self, std::uint64_t version, entity_state& state);
  /// Takes state and wake-up out of `said`.
  static void adopt(entity_state& state, remote_outcome& said);

  std::unique_ptr<entity_state> create() const final;
  /// Error `handler_unavailable`, always: for hosts that can't wait.
  result<std::vector<encoded_event>> handle(entity_state&, bytes_view, const context&) const final;
  result<void> replay(entity_state& state, bytes_view payload) const final;
  /// The handler converts replaced events itself.
  bool upcasts() const final { return false; }
  bytes encode(const entity_state& state) const final;
  result<std::unique_ptr<entity_state>> decode(bytes_view data) const final;
  std::size_t size_bytes(const entity_state& state) const final;
  timestamp wake_at(const entity_state& state) const final;
  bytes wake_command(const entity_state& state) const final;

 private:
  const std::string handler_;
  const bytes initial_;
  const bool has_timer_;
};

/// Whether it is the handler's fault, and neither the node's nor the command's.
inline bool is_of_handler(const error& why) { return why.code.starts_with("handler_"); }

/// Whether the handler hangs on this one call and answers others. Such an error carries the call's own backoff, which
/// is longer than the retry hint for a handler that is down.
inline bool is_call_backoff(const error& why) {
  return why.kind == error_kind::unavailable && why.retry_after_ms > passing_retry_after_ms;
}

}  // namespace bv::runtime
