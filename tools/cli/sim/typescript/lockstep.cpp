#include "tools/cli/sim/typescript/lockstep.hpp"

#include <algorithm>
#include <utility>

namespace bv::tools {
namespace {

/// Sends the call that `add` puts into a batch.
template <class Add>
result<runtime::remote_outcome> call_handler(handler_host& host, const Add& add, std::string_view digest = {}) {
  for (bool wide = false;; wide = true) {
    remote::batch calls(1);
    BV_TRY(add(calls, wide));
    BV_ASSIGN(const auto response, host.exchange(calls.request(digest)));
    auto outcome = std::move(calls.read(response).front());
    if (outcome || wide || outcome.error().code != remote::needs_wide_id) return outcome;
  }
}

result<void> call_with_follow_ups(handler_host& host, remote::json_call call, std::string_view digest) {
  const auto add = [&](remote::batch& calls, bool wide) { return calls.add(call, wide), result<void>(); };
  do {
    // A node would wait for a corrected handler. None will come during a simulation.
    if (const auto outcome = call_handler(host, add, digest); !outcome)
      return failure(outcome.error().code == "handler_mismatch" ? remote::handler_failure(outcome.error().context)
                                                                : outcome.error());
    call.object = call.next ? std::exchange(*call.next, {}).object : "";
  } while (!call.object.empty());
  return {};
}

/// Unlike a runtime::remote_type, it evolves a state at once, which the checkers need.
class lockstep_type final : public runtime::aggregate_type {
 public:
  lockstep_type(std::shared_ptr<handler_host> host, std::shared_ptr<const remote::handlers_contract> types,
                std::uint64_t revision)
      : host_(std::move(host)), types_(std::move(types)), revision_(revision) {}

  const schema::aggregate_contract& contract() const override { return *types_->whole; }
  std::uint64_t revision() const override { return revision_; }
  bool upcasts() const override { return false; }
  std::unique_ptr<runtime::entity_state> create() const override {
    return std::make_unique<held_state>(types_->initial_state);
  }

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& state, bytes_view command,
                                                     const runtime::context& ctx) const override {
    const runtime::remote_type::decision question{.self = ctx.self,
                                                  .version = ctx.version,
                                                  .state = encode(state),
                                                  .command = bytes(command),
                                                  .now = ctx.now,
                                                  .principal = std::string(ctx.principal),
                                                  .command_id = std::string(ctx.command_id),
                                                  .random = ctx.random,
                                                  .by_operator = ctx.by_operator,
                                                  .trace = std::string(ctx.trace)};
    const auto add = [&](remote::batch& calls, bool wide) { return calls.add(*types_, question, wide); };
    BV_ASSIGN(auto outcome, call_handler(*host_, add));
    auto events = std::exchange(outcome.events, {});
    if (!events.empty()) static_cast<held_state&>(state).last = std::move(outcome);
    return events;
  }

  result<void> replay(runtime::entity_state& state, bytes_view payload) const override {
    return evolve(static_cast<held_state&>(state), {bytes(payload)});
  }

  /// A snapshot lacks the timer, which only the handler can compute.
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    auto state = std::make_unique<held_state>(data);
    if (std::ranges::count(types_->sent_by_timer, true) > 0) BV_TRY(evolve(*state, {}));
    return state;
  }

  bytes encode(const runtime::entity_state& state) const override { return last_of(state).state; }
  timestamp wake_at(const runtime::entity_state& state) const override { return last_of(state).wake_at; }
  bytes wake_command(const runtime::entity_state& state) const override { return last_of(state).wake_command; }

 private:
  struct held_state final : runtime::entity_state {
    explicit held_state(bytes_view message) { last.state = message; }
    runtime::remote_outcome last;
  };

  static const runtime::remote_outcome& last_of(const runtime::entity_state& state) {
    return static_cast<const held_state&>(state).last;
  }

  /// The SDK's `evolve` sees neither the entity nor its version.
  result<void> evolve(held_state& state, std::vector<bytes> events) const {
    const runtime::remote_type::evolution question{entity_key::trusted("default", contract().name(), "unknown"), 0,
                                                   state.last.state, std::move(events)};
    const auto add = [&](remote::batch& calls, bool wide) {
      return calls.add(*types_, question, question.events.size(), wide);
    };
    BV_ASSIGN(state.last, call_handler(*host_, add));
    return {};
  }

  const std::shared_ptr<handler_host> host_;
  const std::shared_ptr<const remote::handlers_contract> types_;
  const std::uint64_t revision_;
};

}  // namespace

remote::synchronous_handler in_lockstep(const std::shared_ptr<handler_host>& host) {
  return {.make_type =
              [host](std::shared_ptr<const remote::handlers_contract> types, std::uint64_t revision) {
                return std::make_shared<lockstep_type>(host, std::move(types), revision);
              },
          .call = [host](remote::json_call call,
                         std::string_view digest) { return call_with_follow_ups(*host, std::move(call), digest); }};
}

}  // namespace bv::tools
