// Calls the overload of `decide` or `evolve` for the command or event that a variant holds. The overloads are found by
// argument-dependent lookup, so they must be in the contract's namespace.
//
// Every alternative converts implicitly to its variant. A plain call with a missing overload would therefore reach a
// handler of the whole variant, possibly the caller itself. The deleted templates below match better than that
// conversion and worse than any real overload, which turns the mistake into a compile error.
#pragma once

#include <variant>
#include <vector>

#include "base/result.hpp"

namespace bv::runtime {

struct context;

namespace rules {

/// An event that is converted to its successor before any handler sees it.
template <class Contract, class Event>
concept replaced = requires(const Event& event) {
  Contract::successor_of(event);
};

namespace exact {

template <class State, class Command, class Context>
void decide(State&&, Command&&, Context&&) = delete;
template <class State, class Event>
void evolve(State&&, Event&&) = delete;

template <class State, class Command>
inline constexpr bool has_decide = requires(const State& state, const Command& command, const context& ctx) {
  decide(state, command, ctx);
};
template <class State, class Event>
inline constexpr bool has_evolve = requires(State& state, const Event& event) {
  evolve(state, event);
};

template <class Contract, class Command>
struct command_handler {
  using state_type = typename Contract::state_type;
  static_assert(has_decide<state_type, Command>,
                "this command has no handler: define decide(const state&, const COMMAND&, const bv::context&) in the "
                "contract's namespace, not in an unnamed one");

  static result<std::vector<typename Contract::event_type>> call(const state_type& state, const Command& command,
                                                                 const context& ctx) {
    if constexpr (has_decide<state_type, Command>) return decide(state, command, ctx);
    return {};
  }
};

template <class Contract, class Event>
struct event_handler {
  using state_type = typename Contract::state_type;
  static_assert(has_evolve<state_type, Event> || replaced<Contract, Event>,
                "this event has no handler: define evolve(state&, const EVENT&) in the contract's namespace, not in an "
                "unnamed one");

  static void call(state_type& state, const Event& event) {
    if constexpr (has_evolve<state_type, Event>) evolve(state, event);
  }
};

}  // namespace exact

/// The handlers are base classes so that a missing one is reported here, and not from deep inside std::visit.
template <class Contract, template <class, class> class Handler, class Variant>
struct handlers;
template <class Contract, template <class, class> class Handler, class... Alternatives>
struct handlers<Contract, Handler, std::variant<Alternatives...>> : Handler<Contract, Alternatives>... {
  using Handler<Contract, Alternatives>::call...;
};

/// Calls the `decide` overload for the command's own type.
template <class Contract>
result<std::vector<typename Contract::event_type>> dispatch_command(const typename Contract::state_type& state,
                                                                    const typename Contract::command_type& command,
                                                                    const context& ctx) {
  const handlers<Contract, exact::command_handler, typename Contract::command_type> all{};
  return std::visit([&](const auto& alternative) { return all.call(state, alternative, ctx); }, command);
}

/// Calls the `evolve` overload for the event's own type.
template <class Contract>
void dispatch_event(typename Contract::state_type& state, const typename Contract::event_type& event) {
  const handlers<Contract, exact::event_handler, typename Contract::event_type> all{};
  std::visit([&](const auto& alternative) { all.call(state, alternative); }, event);
}

// A handler of the whole variant takes precedence. No template parameter is deduced from a braced argument, so a generic
// overload such as `evolve(state&, const auto&)` is not mistaken for one.

template <class Contract>
auto call_decide(const typename Contract::state_type& state, const typename Contract::command_type& command,
                 const context& ctx) {
  if constexpr (requires { decide(state, {command}, ctx); })
    return decide(state, command, ctx);
  else
    return dispatch_command<Contract>(state, command, ctx);
}

template <class Contract>
void call_evolve(typename Contract::state_type& state, const typename Contract::event_type& event) {
  if constexpr (requires { evolve(state, {event}); })
    evolve(state, event);
  else
    dispatch_event<Contract>(state, event);
}

}  // namespace rules
}  // namespace bv::runtime
