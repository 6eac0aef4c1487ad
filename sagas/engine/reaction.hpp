#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/schema/ordinal.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// "When this has happened, that is to be done": an event of one aggregate type, and a pure function from it
/// to calls (commands to aggregates, starts of sagas). Each event's calls are made under ids derived from the
/// event, so that an event which comes again changes nothing.
struct reaction {
  std::string name;           ///< part of the ids: never change it
  std::string type;           ///< aggregate type
  std::uint16_t ordinal = 0;  ///< of the event in the contract's union
  bool needs_state = false;   ///< the function wants the aggregate's present state too
  std::function<result<std::vector<call>>(const runtime::logged_event&, bytes_view state)> respond;
  std::set<std::string, std::less<>> ignored_rejections = {};
  bool needs_entity_order = false;
  /// "TYPE.EVENT" instead of `type` and `ordinal`, which link_domains() then sets. `respond` gets the payload as JSON.
  std::optional<std::string> event_name = {};
  /// See only_if(). Null: none.
  bool (*condition)(const runtime::projection_view&, const runtime::logged_event&) = nullptr;
  std::string condition_read_model = {};

  /// Saves the work for an event whose calls would have no effect: the reaction may be skipped if `is_needed` returns
  /// false for the read model's table. As in a decision, the table can trail the log for a moment. Until it has caught
  /// up after a start, nothing is skipped.
  reaction only_if(std::string read_model, decltype(condition) is_needed) && {
    condition_read_model = std::move(read_model);
    condition = is_needed;
    return std::move(*this);
  }

  /// For a call that depends on the reaction to an earlier event of the same entity. All reactions of the domain then
  /// finish one event of an entity before they start its next.
  reaction in_entity_order() && {
    needs_entity_order = true;
    return std::move(*this);
  }

  /// A rejection with this code is expected and does not become a dead letter.
  reaction ignore_rejection(std::string code) && {
    ignored_rejections.insert(std::move(code));
    return std::move(*this);
  }
};

/// What a reaction's function has returned, as a list. A braced list would copy the call.
inline std::vector<call> as_call_list(std::vector<call> several) { return several; }
inline std::vector<call> as_call_list(call one) {
  std::vector<call> made;
  made.push_back(std::move(one));
  return made;
}

/// `when<cart::contract, cart::checkout_started>("checkout", [](const cart::checkout_started& fact) { return … })`.
/// The function gives a call, or a list of them.
template <class Contract, class Fact, class Respond>
reaction when(std::string name, Respond respond) {
  using event_type = typename Contract::event_type;
  constexpr auto ordinal = schema::ordinal_of<event_type, Fact>();
  return {std::move(name), Contract::reflection().name(), ordinal, false,
          [respond](const runtime::logged_event& event, bytes_view) -> result<std::vector<call>> {
            event_type happened;
            BV_TRY(Contract::decode(event.payload, happened));
            return sagas::as_call_list(respond(std::get<Fact>(happened)));
          }};
}

/// The same for a function that also wants the aggregate's state. That is the state of now, not of the event:
/// use of it only what does not change. Before the fact it may take the event as it is logged.
template <class Contract, class Fact, class Respond>
reaction when_with_state(std::string name, Respond respond) {
  using event_type = typename Contract::event_type;
  constexpr auto ordinal = schema::ordinal_of<event_type, Fact>();
  return {std::move(name), Contract::reflection().name(), ordinal, true,
          [respond](const runtime::logged_event& event, bytes_view state) -> result<std::vector<call>> {
            event_type happened;
            BV_TRY(Contract::decode(event.payload, happened));
            typename Contract::state_type now;
            BV_TRY(Contract::decode(state, now));
            const auto& fact = std::get<Fact>(happened);
            if constexpr (requires { respond(event, fact, now); })
              return sagas::as_call_list(respond(event, fact, now));
            else
              return sagas::as_call_list(respond(fact, now));
          }};
}

struct reaction_options {
  bool replays_history = false;                                 ///< see runtime::event_handler
  std::set<std::string> known_sagas = {};                       ///< names of this node's definitions
  bool catches_up = false;                                      ///< see runtime::follow_rules
  std::optional<std::vector<std::string>> optional_types = {};  ///< see runtime::event_handler
};

/// Reactions under one cursor of the log; `name` is the cursor's. A function that fails, or a call that is rejected,
/// becomes a dead letter. A call that fails temporarily is retried, and holds the cursor back.
std::shared_ptr<runtime::event_handler> make_reactions(std::string name, std::vector<reaction> reactions,
                                                       runtime::note_handler notes, reaction_options options = {});

/// The saga definitions of those dead letters. The contracts must outlive them. A redrive converts a replaced event with
/// the upcasters of `types`.
std::vector<definition> dead_letters_of(const std::string& name, const std::vector<reaction>& reactions,
                                        const std::vector<const schema::aggregate_contract*>& contracts,
                                        const std::vector<std::shared_ptr<const runtime::aggregate_type>>& types = {});

/// What a call amounts to when it comes from outside of a saga. Only commands and starts of sagas. A run's owner
/// is call::owner, or else `default_owner`.
runtime::command_request to_request(const call& asked, std::string_view tenant, std::string command_id,
                                    const runtime::caller& from, std::string_view default_owner = {});

/// The command that starts the saga of a call. `start` has the members that the call does not supply.
run::command start_command(const call& asked, run::start start);

}  // namespace bv::sagas
