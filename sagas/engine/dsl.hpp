// How a saga is written. A definition reads as the business rule; each named function is pure and turns the
// saga's input (and, if it asks for it, the story so far) into calls:
//
//   saga<purchase>("checkout", version{1})
//       .deadline(30s)
//       .step("reserve stock")
//           .call(place_order).compensate(cancel_order)
//           .for_each(&purchase::lines, reserve).compensate(release)
//       .step("capture payment").point_of_no_return()
//           .call(capture)
//
// A function is `call (const Input&)` or `call (const Input&, const story&)`; for_each adds the element after
// the input; `std::optional<call>` instead of `call` may have nothing to do. What an earlier step was answered, the
// story tells by its step_name.
#pragma once

#include <functional>
#include <string>
#include <tuple>
#include <type_traits>
#include <typeindex>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/reflected.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

struct version {
  std::uint32_t number;
};

/// Lets other languages, schedules and operators pass and inspect the input as JSON.
inline void convert_input_by(definition& saga, const schema::struct_type& (*input_type)()) {
  saga.input_type = input_type;
  saga.input_from_json = [input_type](std::string_view json) { return schema::to_message(input_type(), json); };
  saga.input_to_json = [input_type](bytes_view input) { return schema::to_json(input_type(), input); };
}

/// A definition that has no steps yet.
template <class Input>
definition definition_with_input(std::string name, version v) {
  definition made;
  made.name = std::move(name);
  made.version = v.number;
  made.decode_input = [](bytes_view data) -> result<saga_input> {
    auto typed = std::make_shared<Input>();
    BV_TRY(decode(data, *typed));  // both generated beside Input
    BV_TRY(validate(*typed));
    return saga_input(std::move(typed));
  };
  if constexpr (schema::reflected<Input>) convert_input_by(made, &schema::type_of<Input>);
  return made;
}

/// Puts what a step function has returned into an empty list.
template <class Returned>
void add_calls(calls& made, Returned&& returned) {
  if constexpr (std::is_same_v<std::remove_cvref_t<Returned>, calls>)
    made = std::forward<Returned>(returned);
  else
    made.emplace_back(std::forward<Returned>(returned));
}

template <class Input>
class saga_builder {
 public:
  saga_builder(std::string name, version v) : made_(definition_with_input<Input>(std::move(name), v)) {}

  // --- Saga options ---
  /// A run that has not reached the point of no return by then is compensated; 0 means no deadline. The default is
  /// 30 seconds, plus the sum of the step timeouts if that is 30 seconds or more.
  saga_builder& deadline(duration after_start) { return deadline_ = after_start, *this; }
  /// Takes the deadline from the input, for the runs for which the function returns one.
  saga_builder& deadline_from(std::optional<timestamp> (*deadline_of)(const Input&)) {
    made_.deadline_of = [deadline_of](const void* input) { return deadline_of(*static_cast<const Input*>(input)); };
    return *this;
  }
  /// Sends a command if the run is still running `delay` after its start, and repeats it while the run is running and
  /// the command has no response. No step waits for it, it is not compensated, and a rejection is ignored.
  template <class... Args>
  saga_builder& when_slow(duration delay, std::optional<sagas::call> (*ask)(Args...)) {
    made_.when_slow = single(ask);
    made_.slow_after = delay;
    return *this;
  }
  /// For built-in sagas: new runs use the previous version until the cluster has this feature level.
  saga_builder& from_feature_level(std::uint32_t level) { return made_.feature_level = level, *this; }
  /// The signals that a run's owner may send. Operators and other sagas may send any.
  saga_builder& owner_signals(std::vector<std::string> names) { return made_.owner_signals = std::move(names), *this; }
  /// A run's owner may read its status and its outcome.
  saga_builder& owner_can_read() { return made_.owner_can_read = true, *this; }
  /// Any user with the scope `saga:signal` may start a run, and becomes its owner.
  saga_builder& users_can_start() { return made_.users_can_start = true, *this; }
  /// Starts no sagas with this version, so that it can first be deployed to all nodes.
  saga_builder& dormant() { return made_.dormant = true, *this; }
  /// Lets quick steps run ahead of the journal, see progress::checkpoints.
  saga_builder& journal_at_checkpoints() { return made_.journaled = progress::checkpoints, *this; }
  saga_builder& step(std::string name) {
    made_.steps.emplace_back().name = std::move(name);
    return *this;
  }
  saga_builder& step(step_name asked_about_later) { return step(std::string(asked_about_later.text)); }

  // --- Step actions. The calls of a step run concurrently; the step completes when all have succeeded. ---
  template <class Made, class... Args>
  saga_builder& call(Made (*ask)(Args...)) {
    current().acts.push_back({single(ask), {}, {}});
    return *this;
  }

  /// One call for each element of a list in the input.
  template <class List, class Made, class Element, class... Args>
  saga_builder& for_each(List Input::*list, Made (*ask)(const Input&, const Element&, Args...)) {
    elements_ = {typeid(Element), [list](const void* input, const element_visitor& visit) {
                   for (const Element& one : static_cast<const Input*>(input)->*list) visit(&one);
                 }};
    current().acts.push_back({each(ask), {}, {}});
    return *this;
  }

  /// Compensates the preceding calls if the saga fails later or their outcome is unknown. The compensation must also
  /// succeed if the calls never took effect.
  template <class Made, class... Args>
  saga_builder& compensate(Made (*ask)(Args...)) {
    auto& undone = last_act();
    if constexpr (takes_element<Args...>())
      undone.backward = each(ask);
    else
      undone.backward = single(ask);
    return *this;
  }

  /// An additional call to make when the saga is compensated, whether or not this step had any effect.
  template <class Made, class... Args>
  saga_builder& on_compensation(Made (*ask)(Args...)) {
    current().acts.push_back({[](const void*, const story&, calls& made) { made.emplace_back(); }, single(ask), {}});
    return *this;
  }

  /// Treats a rejection with this code as success.
  saga_builder& ignore_rejection(std::string code) {
    last_act().tolerated.insert(std::move(code));
    return *this;
  }

  /// Waits for an external signal. Its payload is the step's result.
  saga_builder& await_signal(std::string name) { return current().signal = std::move(name), *this; }

  // --- Step options ---
  saga_builder& retry(retry_policy how) { return current().retry = how, *this; }
  saga_builder& retry_compensation(retry_policy how) { return current().undo_retry = how, *this; }
  saga_builder& timeout(duration whole_step) { return current().timeout = whole_step, *this; }
  saga_builder& attempt_timeout(duration one_attempt) { return current().answer_within = one_attempt, *this; }
  saga_builder& max_concurrency(std::size_t calls_max) { return current().at_once_max = calls_max, *this; }
  /// From this step on, the saga cannot be cancelled and has no deadline. It runs until it completes or is parked.
  saga_builder& point_of_no_return() { return current().point_of_no_return = true, *this; }
  /// From the point of no return on: if a call of this step is rejected, the saga is compensated instead of parked.
  saga_builder& compensate_if_rejected() { return current().compensates_if_rejected = true, *this; }
  /// Overload does not count as a failed attempt: the step is retried until the deadline.
  saga_builder& wait_out_overload() { return current().waits_out_overload = true, *this; }
  /// Retries a call that is rejected with `pending_code`, by the retry policy, and at once when `signal` arrives.
  saga_builder& poll(std::string pending_code, std::string signal) {
    current().pending_code = std::move(pending_code);
    current().wake_signal = std::move(signal);
    return *this;
  }

  // --- Earlier names of compensate, on_compensation, retry_compensation, ignore_rejection, attempt_timeout and
  // max_concurrency ---
  template <class Made, class... Args>
  saga_builder& or_else_undo(Made (*ask)(Args...)) {
    return compensate(ask);
  }
  template <class Made, class... Args>
  saga_builder& when_undone(Made (*ask)(Args...)) {
    return on_compensation(ask);
  }
  saga_builder& retry_undo(retry_policy how) { return retry_compensation(how); }
  saga_builder& even_if(std::string code) { return ignore_rejection(std::move(code)); }
  saga_builder& answer_within(duration one_attempt) { return attempt_timeout(one_attempt); }
  saga_builder& at_once(std::size_t calls_max) { return max_concurrency(calls_max); }

  operator definition() const {  // NOLINT: a chain of words ends as the thing that it describes
    BV_ASSERT(!made_.steps.empty(), "a saga has at least one step");
    for (const auto& one : made_.steps)
      BV_ASSERT(one.signal.empty() || one.acts.empty(), "a step awaits a signal or makes calls");
    auto complete = made_;
    complete.deadline = deadline_.value_or(default_deadline(made_.steps));
    return complete;
  }

 private:
  using element_visitor = std::function<void(const void* element)>;
  struct element_source {
    std::type_index type = typeid(void);
    std::function<void(const void* input, const element_visitor&)> visit;
  };

  template <class... Args>
  static consteval bool takes_element() {
    if constexpr (sizeof...(Args) < 2)
      return false;
    else
      return !std::is_same_v<std::remove_cvref_t<std::tuple_element_t<1, std::tuple<Args...>>>, story>;
  }

  sagas::step& current() {
    BV_ASSERT(!made_.steps.empty(), "call .step(\"name\") first");
    return made_.steps.back();
  }
  act& last_act() {
    BV_ASSERT(!current().acts.empty(), "call .call or .for_each first");
    return current().acts.back();
  }

  template <class Made, class... Args>
  static auto single(Made (*ask)(Args...)) {
    return [ask](const void* input, const story& so_far, calls& made) {
      const auto& typed = *static_cast<const Input*>(input);
      if constexpr (sizeof...(Args) == 1)
        sagas::add_calls(made, ask(typed));
      else
        sagas::add_calls(made, ask(typed, so_far));
    };
  }

  template <class Made, class Element, class... Args>
  auto each(Made (*ask)(const Input&, const Element&, Args...)) const {
    BV_ASSERT(elements_.type == typeid(Element), "the compensation of a for_each must take the same element type");
    return [ask, visit = elements_.visit](const void* input, const story& so_far, calls& made) {
      const auto& typed = *static_cast<const Input*>(input);
      const auto add = [&](const void* element) {
        const auto& one = *static_cast<const Element*>(element);
        if constexpr (sizeof...(Args) == 0)
          made.push_back(ask(typed, one));
        else
          made.push_back(ask(typed, one, so_far));
      };
      visit(input, std::cref(add));
    };
  }

  definition made_;
  std::optional<duration> deadline_;
  element_source elements_;
};

template <class Input>
saga_builder<Input> saga(std::string name, version v) {
  return {std::move(name), v};
}

}  // namespace bv::sagas
