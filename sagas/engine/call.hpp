#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/decoded_value.hpp"
#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "base/heap_size.hpp"
#include "base/schema/contract.hpp"

namespace bv::sagas {

/// What a workflow does when a child has failed and has no restarts left.
enum class child_failure : std::uint8_t {
  compensate,  ///< the call fails
  proceed,     ///< the call succeeds without an output, and its status says how the child ended
  escalate     ///< the workflow is parked, so that an operator decides
};

/// What happens to a child that is still running when its parent's iteration ends.
enum class parent_end : std::uint8_t {
  cancel_if_compensated,  ///< it keeps running if the parent completes or continues
  cancel,
  abandon  ///< it always keeps running
};

/// How a workflow supervises a child.
struct supervision {
  std::uint16_t restarts_max = 0;  ///< a child that ends `compensated` runs again under its ID, this often at most
  child_failure on_failure = child_failure::compensate;
  parent_end on_parent_end = parent_end::cancel_if_compensated;
  bool waits = true;  ///< false: the call succeeds once the child has started

  friend bool operator==(const supervision&, const supervision&) = default;
};

inline constexpr std::uint16_t child_restarts_max = 1000;

/// One thing that a step asks of somebody else. A value: which calls a step makes is a pure function of the
/// saga's input and of what it has learnt so far.
struct call {
  enum class target {
    entity,       ///< a command to an aggregate of the saga's tenant
    service,      ///< a request to an external service of the engine
    saga,         ///< starts another saga and waits for its end; good only if that is `completed`
    saga_end,     ///< waits for the end of a saga that runs, or has run; any end is good
    saga_cancel,  ///< the same, and cancels it if it still can be
    http,         ///< an http_request to a service (http/http_call.hpp)
    query,        ///< `name` is the query's, `body` its parameters
    state,        ///< reads the state of an entity
    code          ///< runs the workflow's own code that is called `name` (workflow::execute); the result is JSON
  };

  struct named_signal {
    std::string name, payload;
  };

  target to = target::entity;
  std::string name = {};                       ///< aggregate type, service or definition
  std::string id = {};                         ///< of the entity; for a saga, the business id
  bytes body = {};                             ///< command, request, input, or the reason of a cancel
  std::shared_ptr<const call> otherwise = {};  ///< of a reaction: what is to be done if this is refused; null: nothing
  std::string command_id = {};                 ///< of a redriven reaction; empty: derived from the saga and the step
  std::shared_ptr<const error> fault = {};     ///< see failed_call()
  bool body_is_json = false;                   ///< of a start: the input is JSON, whatever the saga's language
  std::optional<std::string> owner = {};       ///< of a start; absent: the user behind the event, or the parent's owner
  std::optional<named_signal> signal = {};     ///< of a start: delivered with it, also if the run exists
  std::string label = {};                      ///< the command, or an HTTP method and path: part of a step's signature
  decoded_value value = {};                    ///< of a command: see runtime::command_request::value
  bool blocks_later_calls = false;             ///< the later calls of its step start only once it has succeeded
  bool needs_result = false;                   ///< see compensation_from_result()
  supervision child = {};                      ///< of a workflow's start
};

/// What a step function returns if it cannot build its call. A fault of kind `internal` parks the saga; any other
/// counts as the response to the call.
inline call failed_call(error fault) {
  call made;
  made.fault = std::make_shared<const error>(std::move(fault));
  return made;
}

/// Stands for a compensation that a workflow can build only from its call's result. See
/// workflow_session::plan_compensation().
inline call compensation_from_result() { return {.needs_result = true}; }

inline bool targets_saga(const call& asked) {
  return asked.to == call::target::saga || asked.to == call::target::saga_end || asked.to == call::target::saga_cancel;
}

/// Whether the call is made to another saga, whose end is then its result.
inline bool awaits_saga(const call& asked) { return targets_saga(asked) && asked.child.waits; }

/// A command to an aggregate: `to<inventory::contract>(line.sku, inventory::reserve{…})`.
template <class Contract, class Command>
call to(std::string id, Command command) {
  typename Contract::command_type member(std::move(command));
  call made{call::target::entity, Contract::reflection().name(), std::move(id), Contract::encode(member)};
  made.label = Contract::reflection().commands().at(member.index()).name;
  // Decoding a command that owns no memory allocates nothing, and sharing its value would.
  if (heap_size(member) > 0) made.value = decoded_value(std::move(member), made.body);
  return made;
}

/// Runs a query once the read models are current. The call's result is the query's response.
template <class Query>
call to_query(const Query& parameters) {
  return {call::target::query, contract_of(parameters).name(), {}, encode(parameters)};
}

/// Reads an entity's state. The call's result is empty if the entity has no events.
template <class Contract>
call to_state(std::string id) {
  return {call::target::state, Contract::reflection().name(), std::move(id), {}};
}

/// A request to an external service; what it answers is the call's result.
template <class Request>
call to_service(std::string service, const Request& request) {
  return {call::target::service, std::move(service), {}, encode(request)};
}

/// Another saga as a part of this one.
template <class Input>
call to_saga(std::string definition, std::string business_id, const Input& input) {
  return {call::target::saga, std::move(definition), std::move(business_id), encode(input)};
}

/// The end of another saga; the call's result is the name of its last status ("completed"). None at all is
/// fine too: the result is then "unstarted".
inline call to_end_of(std::string definition, std::string business_id) {
  return {call::target::saga_end, std::move(definition), std::move(business_id), {}};
}
inline call to_cancel(std::string definition, std::string business_id, std::string reason) {
  return {call::target::saga_cancel, std::move(definition), std::move(business_id), std::move(reason)};
}

/// The id of a saga's entity. A business id that is too long for one, or has other characters, is there by its hash.
inline std::string saga_id(std::string_view definition, std::string_view business_id) {
  std::string id;
  id.reserve(definition.size() + 1 + business_id.size());
  id.append(definition).append("-").append(business_id);
  if (entity_key::is_id(id)) return id;
  return std::string(definition).append("-").append(to_hex(hash128(business_id)));
}

}  // namespace bv::sagas
