#include "protocols/edge/sagas/run_access.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "base/schema/sagas/saga.hpp"
#include "protocols/edge/door/guard_parts.hpp"
#include "protocols/edge/receipts/request_ids.hpp"

namespace bv::edge {
namespace {

/// How many events after a request are searched for a response that the run's state no longer has.
constexpr std::size_t events_after_request_max = 1000;

/// The same for a run that does not exist and for that of another user.
error unknown_run() {
  return {error_kind::not_found, "saga_unknown", "there is no such run, or it is not shared with you"};
}

/// Policies for `saga.read` apply to it too.
element summary_of(const schema::aggregate_contract& sagas) { return {element::deed::read, saga_signal_scope, &sagas}; }

result<std::string> response_result(const sagas::run::response& response) {
  if (response.fault) return failure(error_kind::conflict, response.fault->code, response.fault->message);
  return workflow_json(response.result);
}

/// Shows each new version of a run to `is_last`, until that returns true or the time is over.
struct run_watch {
  runtime::gateway& entities;
  time_source now;
  entity_key run;
  timestamp until;
  bool skips_progress;  ///< only the end matters, so the shard need not encode the states before it
  std::function<bool(const runtime::entity_view&, const sagas::run::state&)> is_last;
  door::handler<void> done;
};

/// With `at_least` 0, it does not wait.
void watch_run(const std::shared_ptr<run_watch>& watch, std::uint64_t at_least = 0, bool is_final = false) {
  const bool waits = at_least > 0;
  const auto on_view = [watch, waits, is_final](const result<runtime::entity_view>& seen) {
    if (!seen) return waits ? watch_run(watch, 0, true) : watch->done(failure(seen.error()));
    sagas::run::state state;
    if (auto decoded = decode(seen->state, state); !decoded) return watch->done(std::move(decoded));
    if (watch->is_last(*seen, state) || is_final || watch->now() >= watch->until) return watch->done({});
    watch_run(watch, seen->version + 1);
  };
  watch->entities.view({.entity = watch->run,
                        .deadline = waits ? watch->until : timestamp{},
                        .at_least = at_least,
                        .when_finished = waits && watch->skips_progress},
                       on_view);
}

}  // namespace

void run_access::admit(const caller& who, const entity_key& run, door::handler<run_reader> answer) const {
  const auto& checks = *gateway_->entities().parts_;
  const auto& contract = *checks.contracts.find(run.type());
  const auto state = element::state_of(contract);
  const auto may_read_state = checks.weigh(checks.rules().get(), {who, state, &run}).said;
  const auto allowed = checks.let_in({who, may_read_state ? state : summary_of(contract), &run});
  if (!allowed) return answer(failure(allowed.error()));
  auto with_guests = [who, run, answer = std::move(answer)](result<std::vector<std::string>> principals) {
    if (!principals) return answer(failure(principals.error()));
    principals->insert(principals->begin(), who.principal());
    answer(run_reader{who, run, *std::move(principals)});
  };
  if (may_read_state == verdict::granted || !checks.with.joined_guests) return with_guests(std::vector<std::string>{});
  checks.with.joined_guests(who, std::move(with_guests));
}

void run_access::read(const run_reader& reader, run_wait wait, door::handler<run_summary> answer) const {
  const auto checks = gateway_->entities().parts_;
  const auto& contract = *checks->contracts.find(reader.run.type());
  if (const auto valid = checks->callers.check_time(reader.who); !valid) return answer(failure(valid.error()));
  if (!checks->take_place(reader.who, summary_of(contract), reader.run, answer)) return;
  const auto latest = std::make_shared<result<run_summary>>(failure(unknown_run()));
  const auto until = checks->now() + wait.at_most;
  const bool skips_progress = wait.for_end;
  auto is_last = [checks, &contract, reader, wait = std::move(wait), latest](const runtime::entity_view& seen,
                                                                             const sagas::run::state& state) {
    const auto grants = [&](const element& what) {
      return checks->weigh(checks->rules().get(), {reader.who, what, &reader.run, {}, seen.state}).said ==
             verdict::granted;
    };
    const bool reads_state = grants(element::state_of(contract));
    if (state.status == sagas::run::status::unstarted ||
        !(reads_state || (is_run_reader(state, reader.principals) && grants(summary_of(contract))))) {
      *latest = failure(unknown_run());
      return !wait.for_start;
    }
    *latest = summarize_run(reader.run.id(), state, reads_state);
    const auto& summary = **latest;
    return (!wait.for_end || summary.has_ended || summary.is_parked) && !(wait.is_known && wait.is_known(summary));
  };
  auto done = [checks, who = reader.who, latest, answer = std::move(answer)](const result<void>& watched) {
    const auto valid = watched.and_then([&] { return checks->callers.check_time(who); });
    valid ? answer(std::move(*latest)) : answer(failure(valid.error()));
  };
  watch_run(std::make_shared<run_watch>(
      run_watch{checks->behind, checks->now, reader.run, until, skips_progress, std::move(is_last), std::move(done)}));
}

result<void> run_access::watch(const run_reader& reader, const hub::listener_maker& make) const {
  return gateway_->watch(reader.who, reader.run, make);
}

void run_access::await_response(const caller& who, const entity_key& run, std::string_view command_id,
                                const runtime::receipt& receipt, duration at_most,
                                door::handler<std::string> answer) const {
  const auto checks = gateway_->entities().parts_;
  if (!checks->take_place(who, summary_of(*checks->contracts.find(run.type())), run, answer)) return;
  struct progress {
    std::optional<sagas::run::response> response;
    bool has_ended = false;
  };
  const auto latest = std::make_shared<progress>();
  const auto request = saga_request_id(who, command_id);
  const auto is_last = [request, latest](const runtime::entity_view& /*seen*/, const sagas::run::state& state) {
    const auto found = std::ranges::find(state.responses, request, &sagas::run::response::request);
    if (found != state.responses.end()) latest->response = *found;
    latest->has_ended = has_run_ended(state);
    return latest->response || latest->has_ended;
  };
  const auto done = [self = *this, who, run, request, latest, version = receipt.version,
                     answer](const result<void>& watched) {
    if (!watched) return answer(failure(watched.error()));
    if (latest->response) return answer(response_result(*latest->response));
    self.find_stored_response(who, run, request, version, answer, [latest, answer] {
      if (latest->has_ended)
        return answer(failure(error_kind::conflict, "saga_no_response",
                              "the run accepted the signal, but has ended without responding to it"));
      answer(failure(error_kind::timeout, "saga_response_timeout",
                     "the run accepted the signal, but has not responded yet; to wait again, repeat the request with "
                     "the same Idempotency-Key"));
    });
  };
  const auto watch = std::make_shared<run_watch>(
      run_watch{checks->behind, checks->now, run, checks->now() + at_most, false, is_last, done});
  if (!receipt.repeated) return watch_run(watch);
  find_stored_response(who, run, request, receipt.version, answer, [watch] { watch_run(watch); });
}

void run_access::find_stored_response(const caller& who, const entity_key& run, const std::string& request,
                                      std::uint64_t version, door::handler<std::string> answer,
                                      std::function<void()> if_absent) const {
  auto search = [request, answer = std::move(answer),
                 if_absent = std::move(if_absent)](const result<std::vector<runtime::logged_event>>& events) {
    if (!events) return answer(failure(events.error()));
    for (const auto& stored : *events) {
      sagas::run::event event;
      if (!decode(stored.payload, event)) continue;  // written by a later release
      const auto* const responded = std::get_if<sagas::run::responded>(&event);
      if (responded && responded->response.request == request) return answer(response_result(responded->response));
    }
    if_absent();
  };
  gateway_->stored_history(who, run, version, events_after_request_max, std::move(search));
}

}  // namespace bv::edge
