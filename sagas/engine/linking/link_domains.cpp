#include "sagas/engine/linking/link_domains.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/restricted/personal.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas {
namespace {

using shared_directory = std::shared_ptr<const contract_directory>;

template <class Part>
result<void> link_part(std::shared_ptr<const Part>& part, const shared_directory& contracts,
                       const runtime::note_handler& notes) {
  if (const auto* unlinked = dynamic_cast<const linkable<Part>*>(part.get())) {
    BV_ASSIGN(part, unlinked->link(contracts, notes));
  }
  return {};
}

void link_step_function(step_function& function, const shared_directory& contracts) {
  if (!function) return;
  function = [inner = std::move(function), contracts](const void* input, const step_results& results, calls& requests) {
    inner(input, results, requests);
    for (auto& request : requests)
      if (request) contracts->encode_body(*request);
  };
}

void link_reaction(reaction& rule, const std::optional<found_event>& named, const shared_directory& contracts) {
  if (named) {
    rule.type = named->contract->name();
    rule.ordinal = named->ordinal;
  }
  rule.respond = [inner = std::move(rule.respond), named, contracts](const runtime::logged_event& event,
                                                                     bytes_view state) -> result<std::vector<call>> {
    std::optional<runtime::logged_event> converted;
    if (named) {
      BV_ASSIGN(converted.emplace(event).payload, named->to_json(event.payload));
    }
    BV_ASSIGN(auto requests, inner(converted ? *converted : event, state));
    for (auto& request : requests) {
      const bool was_json = request.body_is_json;
      contracts->encode_body(request);
      if (was_json && request.fault) return failure(*request.fault);
    }
    return requests;
  };
}

result<void> link_reactions(std::vector<reaction>& rules, const shared_directory& contracts,
                            const runtime::note_handler& notes) {
  std::vector<reaction> linked;
  linked.reserve(rules.size());
  for (auto& rule : rules) {
    std::optional<found_event> named;
    if (rule.event_name) {
      BV_ASSIGN(named, link_event(*contracts, *rule.event_name, "reaction '" + rule.name + "'", notes));
      if (!named) continue;
    }
    link_reaction(rule, named, contracts);
    linked.push_back(std::move(rule));
  }
  rules = std::move(linked);
  return {};
}

/// A remote handler converts a replaced event only for its own state, so followers get both events as they were stored.
void warn_of_missed_events(const std::vector<domain>& all, const schema::aggregate_contract& contract,
                           const schema::event_type& replaced, const runtime::note_handler& notes) {
  const auto& successor = contract.events()[replaced.replaced_by.value()];
  const auto warn = [&](const std::string& follower, const schema::event_type& handled) {
    const auto& missed = &handled == &replaced ? successor : replaced;
    notes({runtime::note_level::warning,
           follower + " handles " + contract.name() + "." + handled.name + " but not " + contract.name() + "." +
               missed.name + "; the replaced events of a remote aggregate are not converted, so handle both"});
  };
  for (const auto& hosted : all) {
    for (const auto& model : hosted.views) {
      const auto interests = model.rules->interests();
      const bool handles_old = runtime::wanted(interests, contract.name(), replaced.ordinal);
      if (handles_old != runtime::wanted(interests, contract.name(), successor.ordinal))
        warn("the read model " + model.rules->name(), handles_old ? replaced : successor);
    }
    const auto reaction_to = [&](const schema::event_type& event) -> const reaction* {
      const auto found = std::ranges::find_if(hosted.reactions, [&](const reaction& rule) {
        return rule.type == contract.name() && rule.ordinal == event.ordinal;
      });
      return found == hosted.reactions.end() ? nullptr : &*found;
    };
    const auto *const to_old = reaction_to(replaced), *const to_new = reaction_to(successor);
    if (to_old && !to_new) warn("the reaction " + to_old->name, replaced);
    // Other reactions never see the events from before their deployment.
    if (to_new && !to_old && hosted.replays_history) warn("the reaction " + to_new->name, successor);
  }
}

/// Only the personal fields of commands are encrypted. A run gets their ciphertext from an event.
result<void> check_user_input(const definition& saga) {
  if (!saga.users_can_start || !saga.input_type || !schema::has_personal(saga.input_type())) return {};
  return failure(error_kind::invalid, "personal_input_not_encrypted",
                 "users can start the saga '" + saga.name +
                     "', so its input cannot have personal fields: they would be stored unencrypted and could not be "
                     "erased. Send them in a command to an entity, and start the saga from its event");
}

}  // namespace

result<std::optional<found_event>> link_event(const contract_directory& contracts, std::string_view name,
                                              const std::string& follower, const runtime::note_handler& notes) {
  const auto found = contracts.event(name);
  if (found) return *found;
  if (found.error().code != "unknown_type")
    return failure(error_kind::invalid, found.error().code, found.error().message, follower);
  if (notes)
    notes({runtime::note_level::warning,
           follower + " will not receive " + std::string(name) + ": " + found.error().message});
  return std::nullopt;
}

result<std::vector<domain>> link_domains(std::vector<domain> all, const runtime::note_handler& notes) {
  const auto contracts = std::make_shared<const contract_directory>(all);
  for (auto& hosted : all) {
    BV_TRY(link_reactions(hosted.reactions, contracts, notes));
    for (auto& model : hosted.views) BV_TRY(link_part(model.rules, contracts, notes));
    for (auto& saga : hosted.definitions) {
      BV_TRY(check_user_input(saga));
      BV_TRY(link_part(saga.function, contracts, notes));
      for (auto& listed : saga.steps)
        for (auto& action : listed.acts) {
          link_step_function(action.forward, contracts);
          link_step_function(action.backward, contracts);
        }
    }
  }
  for (const auto& hosted : all)
    for (const auto& type : hosted.aggregates)
      for (const auto& event : type->contract().events())
        if (event.replaced_by && !type->upcasts() && notes) warn_of_missed_events(all, type->contract(), event, notes);
  return all;
}

}  // namespace bv::sagas
