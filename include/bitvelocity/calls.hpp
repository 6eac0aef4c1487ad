// Calls: what step lists, workflows and reactions ask the node to do. Building a call has no effect by itself.
//
// An aggregate, query or saga in Lua or in a remote handler has no C++ types. Call it by name, with JSON.
#pragma once

#include <bitvelocity/json_text.hpp>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sagas/engine/call.hpp"
#include "sagas/engine/resilience/retry.hpp"

namespace bv {

/// A request to an entity, a saga, a read model or an external service.
using sagas::call;

/// A call for which a workflow receives a `Result`.
template <class Result>
struct typed_call : call {};

// --- Entities and read models ---

/// `to<card::contract>(id, card::earn{5})`: a command to an entity.
using sagas::to;

/// `to("bike", id, "take", fields)`. The fields are checked against the contract when the call is made.
call to(std::string type, std::string id, std::string command, const json_text& fields = {});

/// Reads the state of an entity. The result is empty if the entity does not exist.
template <class Contract>
typed_call<std::optional<typename Contract::state_type>> to_state(std::string id) {
  return {sagas::to_state<Contract>(std::move(id))};
}
typed_call<std::optional<json_text>> to_state(std::string type, std::string id);

/// Runs a query once the read models are current. The result is the struct that its $Bv.answers names.
template <class Query>
auto to_query(const Query& query) -> typed_call<decltype(response_of(query))> {
  return {sagas::to_query(query)};
}
typed_call<json_text> to_query(std::string name, const json_text& parameters = {});

// --- Sagas ---

/// `to_saga("gift", id, input)`: starts a saga, once for each id. A saga that makes this call waits for the end, and the
/// call fails unless the child completes. `input` is the saga's C++ input type.
using sagas::to_saga;

namespace detail {
template <class Value>
concept json_only = std::convertible_to<const Value&, json_text> && !schema::reflected<Value>;

call start_with_json(std::string name, std::string id, const json_text& input);
}  // namespace detail

/// The same with a `json_text` or a JSON value as the input, for a saga in any language.
template <detail::json_only Json>
call to_saga(std::string name, std::string id, const Json& input) {
  return detail::start_with_json(std::move(name), std::move(id), input);
}

/// What a workflow does when a child has failed, and what happens to a child that outlives its parent's iteration.
using sagas::child_failure;
using sagas::parent_end;

struct start_options {
  std::optional<std::string> owner = {};  ///< default: the user behind the event, or the parent's owner
  std::string signal = {};                ///< delivered with the start, even if the run exists already
  std::string payload = {};

  // Only for the children of a workflow.
  std::uint16_t restarts = 0;  ///< a child that fails runs again under its ID, this often at most
  child_failure on_failure = child_failure::compensate;
  parent_end on_parent_end = parent_end::cancel_if_compensated;
  bool wait = true;       ///< false: the call succeeds once the child has started
  bool detached = false;  ///< the same as `wait = false` with `parent_end::abandon`
};

template <class Input>
call to_saga(std::string name, std::string id, const Input& input, start_options options) {
  auto start = bv::to_saga(std::move(name), std::move(id), input);
  start.owner = std::move(options.owner);
  if (!options.signal.empty()) start.signal = {std::move(options.signal), std::move(options.payload)};
  start.child = {options.restarts, options.on_failure, options.detached ? parent_end::abandon : options.on_parent_end,
                 options.wait && !options.detached};
  return start;
}

/// Sends a signal to the saga that `to_saga(name, id, …)` started. The saga keeps it until a step awaits it, and the
/// payload becomes that step's result. Rejections: `saga_unknown`, `saga_over`, `saga_too_many_signals`.
call signal_saga(std::string_view name, std::string_view id, std::string signal, std::string payload = {});

/// Cancels that saga, without waiting for its compensation. Rejections: `saga_unknown`, `saga_over`, `saga_parked`,
/// `saga_past_point_of_no_return`.
call cancel_saga(std::string_view name, std::string_view id, std::string reason);

/// `to_end_of(name, id)` waits until that saga has ended. The result is its final status, or `unstarted`.
using sagas::to_end_of;

/// `to_cancel(name, id, reason)` cancels that saga if it still can, and then waits like `to_end_of`.
using sagas::to_cancel;

// --- External services ---

/// A path below the service's base URL.
struct url_path {
  /// `{"locks", id, "unlock"}`. Each segment is percent-encoded, so it may be a user's text.
  url_path(std::initializer_list<std::string_view> segments);
  /// `"/locks/"`, which is sent as it is.
  url_path(const char* encoded) : text(encoded) {}  // NOLINT: a literal needs no encoding
  explicit url_path(std::string encoded) : text(std::move(encoded)) {}

  std::string text;
};

using name_value_list = std::vector<std::pair<std::string, std::string>>;

struct http_options {
  json_text json = {};
  std::string body = {};  ///< instead of `json`; add a Content-Type header
  name_value_list query = {};
  name_value_list headers = {};
};

struct http_response {
  std::uint16_t status = 0;
  std::string body = {};
  name_value_list headers = {};

  /// The body. Throws `std::runtime_error` if it is not JSON.
  [[nodiscard]] json_text json() const { return json_text(body); }
  /// The first header with that name, in any letter case.
  [[nodiscard]] std::optional<std::string> header(std::string_view name) const;
};

/// The stored form, which `step_results::result_of<bv::http_response>` reads.
bytes encode(const http_response& response);
result<void> decode(bytes_view data, http_response& response);

/// An HTTP request to the service that the configuration declares as `[services.NAME]`. A final 4xx response is a
/// rejection such as `http_404`.
typed_call<http_response> to_http(std::string service, std::string method, const url_path& path,
                                  const http_options& options = {});

/// `to_service(name, request)`: a request to a C++ adapter that the domain has registered.
using sagas::to_service;

// --- Retry policies ---

using sagas::retry_policy;

/// Their arguments are the first delay, the number of attempts, and optionally the longest delay (default 30 s). Jitter
/// shortens each delay by up to half.
using sagas::exponential;
using sagas::exponential_with_jitter;
using sagas::linear;
using sagas::linear_with_jitter;

/// `no_retry()` makes one attempt.
using sagas::no_retry;

/// Keeps trying for about an hour. Use it for steps after the point of no return.
inline constexpr const auto& persistent_retry = sagas::default_undo_retry;

/// The earlier name of `persistent_retry`.
inline constexpr const auto& patiently = persistent_retry;

}  // namespace bv
