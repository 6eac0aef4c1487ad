// The dead letter of a reaction or a delivery is a run of a one-step saga that is parked from its start. It is
// therefore replicated, listed, redriven and discarded like any parked saga. Its definition names the reaction, its
// step the event type, and its id the entity and the event's version:
//
//   reaction.bikes.return-bike-rental.r7.3.0      call 0 for version 3 of rental/r7
//
// Most dead letters carry a copy of their event: the subscription moves on, and a redrive runs the reaction again.
// A blocking dead letter carries none: the subscription keeps retrying the event until it succeeds or the dead letter
// is discarded. That is for events that must not be overtaken or cannot be copied.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/log/subscription.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

struct dead_letter {
  runtime::logged_event event;
  error fault;
  bytes state = {};                             ///< that the reaction was given
  std::size_t namesake = 0;                     ///< index among the event's reactions of the same name
  std::optional<std::size_t> call_number = {};  ///< nothing: the function failed, so no call was made
  bool blocking = false;
};

using completion = std::function<void(result<void>)>;

/// True if repeating the request is useless until an operator has changed code or data.
bool needs_operator(const error& fault);

/// The definition of the dead letters of `source`, such as "delivery.money". `retry` returns the calls of a redrive.
/// The contracts supply event names and must outlive the definition.
definition dead_letter_definition(std::string_view source, std::vector<const schema::aggregate_contract*> contracts,
                                  std::function<calls(const dead_letter&)> retry = {});

/// Stores a dead letter unless it exists. `done` succeeds if the subscription may move past the event.
/// `entities` and `notes` must outlive the call of `done`.
void record_dead_letter(std::string_view source, dead_letter letter, runtime::gateway& entities,
                        const runtime::note_handler& notes, completion done);

/// Shortens a text from user code and makes it valid UTF-8.
std::string storable(std::string_view text);

/// An error as a saga stores it. Text from user code is shortened and made valid UTF-8.
run::fault to_fault(const error& cause, std::string step);

}  // namespace bv::sagas
