// Workflows: sagas that are written as ordinary functions.
//
//     void rental(bv::workflow_run& run, const ride& input) {
//       run.call(bv::to<bike::contract>(input.bike, bike::take{input.rider}),
//                {.compensate = bv::to<bike::contract>(input.bike, bike::give_back{})});
//       if (!run.wait({"returned"}, std::chrono::hours{24})) run.reject("not_returned", "the bike is overdue");
//     }
//     bv::workflow<ride>("rental", bv::version{1}, rental).owner_signals({"returned"})
//
// Each operation on `run` is a stored step. The function is called from its start after every step, and receives the
// stored results of the earlier ones. It must therefore be deterministic: no clocks, files or global variables.
//
// An operation that has no result yet leaves the function by an exception that is not a `std::exception`. Do not use
// `run` in a destructor or in a `noexcept` function. Any other exception parks the run.
#pragma once

#include <bitvelocity/saga.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <source_location>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <variant>
#include <vector>

namespace bv {

namespace sagas {
class contract_directory;
}
namespace detail {
class workflow_execution;
}  // namespace detail

/// An event of an aggregate that has no C++ types.
struct named_event {
  std::string name;  ///< in camel case
  json_text fields;
};

/// The result of a successful call. An accessor that does not fit the call throws `std::runtime_error`.
class call_result {
 public:
  /// For a command or a state: the entity's version.
  [[nodiscard]] std::uint64_t version() const { return outcome_.version; }

  /// The events that a command caused.
  template <class Contract>
  [[nodiscard]] std::vector<typename Contract::event_type> events() const {
    std::vector<typename Contract::event_type> decoded;
    for (const auto& payload : encoded_events(Contract::reflection().name()))
      detail::throw_if_failed(Contract::decode(payload, decoded.emplace_back()));
    return decoded;
  }
  /// The first of them that is an `Event`.
  template <class Contract, class Event>
  [[nodiscard]] std::optional<Event> event() const {
    for (auto& any : events<Contract>())
      if (auto* found = std::get_if<Event>(&any)) return std::move(*found);
    return std::nullopt;
  }
  /// The same events, for any aggregate.
  [[nodiscard]] std::vector<named_event> named_events() const;

  /// For a saga: its final status.
  [[nodiscard]] const std::string& status() const { return outcome_.name; }
  /// A saga's output, a query's response or an entity's state.
  [[nodiscard]] json_text json() const;
  /// The response of a service or a query, or a state: a struct of a contract, or `bv::http_response`.
  template <class Response>
  [[nodiscard]] Response response() const {
    Response decoded{};
    detail::throw_if_failed(decode(outcome_.body, decoded));
    return decoded;
  }

 private:
  friend class detail::workflow_execution;
  call_result() = default;
  [[nodiscard]] const std::vector<bytes>& encoded_events(std::string_view type) const;

  call::target target_ = {};
  std::string target_name_;
  sagas::run::outcome outcome_;
  std::shared_ptr<const sagas::contract_directory> contracts_;
};

/// Designated initializers must be in this order.
struct step_options {
  /// Runs if the run is compensated later, unless the call was rejected. It must also succeed if the call never arrived.
  std::optional<call> compensate = {};
  std::optional<retry_policy> retry = {};  ///< default: 6 attempts, or `persistent_retry` past the point of no return
  duration timeout = {};                   ///< for all attempts together; default: none
  duration attempt_timeout = {};           ///< default: the service's timeout, or 5 s
  std::string name = {};                   ///< shown to operators
  /// Instead of `compensate`: builds the compensation from the call's result, and only if the call has succeeded. If
  /// the result is unknown when the run compensates, the call is first repeated under its idempotency key.
  std::function<std::optional<call>(const call_result&)> compensate_with = {};
  std::vector<std::string> compensation_accepts = {};  ///< error codes with which a compensation counts as done
};

/// The same for concurrent calls.
struct all_options {
  std::vector<std::optional<call>> compensate = {};  ///< empty, or one element for each call
  std::optional<retry_policy> retry = {};
  duration timeout = {};
  duration attempt_timeout = {};
  std::uint16_t max_concurrency = 16;
  std::string name = {};
  std::function<std::optional<call>(const call_result&, std::size_t index)> compensate_with = {};
  std::vector<std::string> compensation_accepts = {};
};

struct saga_signal {
  std::string name, payload;
};

struct race_options {
  std::vector<std::string> signals = {};  ///< the first of these also ends the race
  std::optional<duration> timeout = {};   ///< and so does this time
  all_options calls = {};
};

/// How a race has ended. If no member has a value, its time has run out.
struct race_result {
  std::optional<std::size_t> winner = {};  ///< the index of the first call that succeeded
  std::optional<call_result> result = {};  ///< of that call
  std::optional<saga_signal> signal = {};
  std::optional<error> fault = {};  ///< all calls have failed; this is the first one's error
};

namespace detail {

template <class Result>
Result typed_result(const call_result& untyped) {
  if constexpr (std::is_same_v<Result, json_text>)
    return untyped.json();
  else if constexpr (requires { Result(std::nullopt).has_value(); })
    return untyped.version() == 0 ? Result() : Result(typed_result<typename Result::value_type>(untyped));
  else
    return untyped.response<Result>();
}

}  // namespace detail

/// The operations of a workflow. Leave each `line` parameter at its default: it identifies the step in messages.
class workflow_run {
 public:
  using location = std::source_location;

  explicit workflow_run(detail::workflow_execution& execution) : execution_(execution) {}
  workflow_run(const workflow_run&) = delete;
  workflow_run& operator=(const workflow_run&) = delete;
  ~workflow_run() = default;

  /// "SAGA-BUSINESS_ID".
  [[nodiscard]] std::string id() const;
  /// How often the run has called `continue_with`.
  [[nodiscard]] std::uint64_t iteration() const;
  /// The user who may send the `owner_signals`; empty if there is none.
  [[nodiscard]] std::string owner() const;
  /// When the previous step ended, or when the iteration started.
  [[nodiscard]] timestamp now() const;

  /// Makes a call. If it fails, the function ends and the run is compensated.
  call_result call(bv::call request, step_options options = {}, location line = location::current());
  template <class Result>
  Result call(typed_call<Result> request, step_options options = {}, location line = location::current()) {
    return detail::typed_result<Result>(call(bv::call(std::move(request)), std::move(options), line));
  }

  /// Makes a call, and returns its error if it fails.
  result<call_result> try_call(bv::call request, step_options options = {}, location line = location::current());
  template <class Result>
  result<Result> try_call(typed_call<Result> request, step_options options = {}, location line = location::current()) {
    return try_call(bv::call(std::move(request)), std::move(options), line).map(detail::typed_result<Result>);
  }
  /// After `try_call`: the response with which an HTTP service rejected it.
  [[nodiscard]] std::optional<http_response> rejected_response() const;

  /// Makes calls concurrently, as one step. The results are in the order of the calls.
  std::vector<call_result> all(std::vector<bv::call> requests, all_options options = {},
                               location line = location::current());
  template <class Result>
  std::vector<Result> all(const std::vector<typed_call<Result>>& requests, all_options options = {},
                          location line = location::current()) {
    std::vector<Result> typed;
    typed.reserve(requests.size());
    for (const auto& untyped : all(std::vector<bv::call>(requests.begin(), requests.end()), std::move(options), line))
      typed.push_back(detail::typed_result<Result>(untyped));
    return typed;
  }
  /// The same, and returns the error of each call that fails.
  std::vector<result<call_result>> try_all(std::vector<bv::call> requests, all_options options = {},
                                           location line = location::current());

  /// Makes calls concurrently, until one succeeds, a signal arrives or the time runs out. The other calls may still
  /// take effect, and are compensated if the run is.
  race_result race(std::vector<bv::call> requests, race_options options = {}, location line = location::current());

  /// Waits for the first of these signals.
  saga_signal wait(std::vector<std::string> signals, location line = location::current());
  /// The same with a limit. Returns nothing if no signal has arrived by then.
  std::optional<saga_signal> wait(std::vector<std::string> signals, duration timeout,
                                  location line = location::current());
  std::optional<saga_signal> wait(std::vector<std::string> signals, timestamp until,
                                  location line = location::current());
  void sleep(duration length, location line = location::current());
  void sleep_until(timestamp until, location line = location::current());

  /// Creates a URL that can be used once. A POST to it sends this signal, with the request's body as the payload.
  std::string callback(std::string signal, location line = location::current());

  /// From here on the run cannot be cancelled and has no deadline, and a failed call parks it.
  void point_of_no_return(location line = location::current());

  // The next operations are not steps. They take effect with the next step or the end, and need no new version.

  /// Sets the status that the run's owner and participants can read and follow.
  void publish(const json_text& status);
  /// Runs can be listed by their attributes. An empty value removes one.
  void set_attribute(std::string name, std::string value);
  /// Lets a user besides the owner read the status and send these signals.
  void admit(std::string user, std::vector<std::string> signals = {});

  /// Identifies the sender of the last signal, for a response after further signals. Empty if it does not wait for one.
  [[nodiscard]] std::string last_request() const;
  /// Gives the sender of the last signal, or of `request`, a result or a rejection. The run goes on.
  void respond(const json_text& result, std::optional<std::string> request = {});
  void reject_signal(std::string code, std::string message, std::optional<std::string> request = {});

  /// False for a run that had passed this place before the function had a patch with this name.
  bool patched(const std::string& name);
  /// A UUID, and a number from 0 up to 1. A replay gets the same values. They are not secret.
  std::string uuid();
  double random();

  /// Ends the function and calls it again with this input. The history and the compensations are dropped.
  template <class Input>
  [[noreturn]] void continue_with(const Input& input, location line = location::current()) {
    if constexpr (detail::json_only<Input>)
      continue_encoded(typeid(json_text), json_text(input).text(), line);
    else
      continue_encoded(typeid(Input), encode(input), line);
  }

  /// Ends the function and compensates the run.
  [[noreturn]] void reject(std::string code, std::string message, location line = location::current());

 private:
  [[noreturn]] void continue_encoded(const std::type_info& type, bytes input, location line);

  detail::workflow_execution& execution_;
};

namespace detail {

struct workflow_function {
  std::function<json_text(workflow_run&, const void* input)> call;
  const std::type_info* input_type;
  std::source_location registered_at;
};

/// A definition without steps whose input is any JSON value.
saga_definition json_input_definition(std::string name, version number);

}  // namespace detail

/// Converts to the `saga_definition` that a domain accepts.
class workflow_builder {
 public:
  workflow_builder(saga_definition definition, detail::workflow_function function);

  /// The signals that a run's owner may send. Operators and other sagas may send any.
  workflow_builder& owner_signals(std::vector<std::string> signals);
  /// A run's owner may read its published status and its outcome.
  workflow_builder& owner_can_read();
  /// Any user with the scope `saga:signal` may start a run, and becomes its owner.
  workflow_builder& users_can_start();
  /// An ended run starts again for a start with a signal, and for the signals that it has not read.
  workflow_builder& repeatable();
  /// A run that has not reached the point of no return by then is compensated. By default there is no deadline.
  workflow_builder& deadline(duration after_start);
  /// Starts no runs with this version, so that it can first be deployed to all nodes.
  workflow_builder& dormant();

  operator saga_definition() const { return definition_; }  // NOLINT: the end of a builder chain

 private:
  saga_definition definition_;
};

/// `function(bv::workflow_run&, const Input&)` returns nothing, or the run's output: anything that converts to
/// `json_text`. `Input` is a struct of a contract, or `json_text`.
template <class Input, class Function>
workflow_builder workflow(std::string name, version number, Function function,
                          std::source_location line = std::source_location::current()) {
  auto erased = [function](workflow_run& run, const void* input) -> json_text {
    const auto& typed = *static_cast<const Input*>(input);
    if constexpr (std::is_void_v<decltype(function(run, typed))>)
      return function(run, typed), json_text();
    else
      return function(run, typed);
  };
  if constexpr (std::is_same_v<Input, json_text>)
    return {detail::json_input_definition(std::move(name), number), {std::move(erased), &typeid(Input), line}};
  else
    return {sagas::definition_with_input<Input>(std::move(name), number), {std::move(erased), &typeid(Input), line}};
}

}  // namespace bv
