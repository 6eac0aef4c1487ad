#include "sim/record/recorded_runs.hpp"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "base/schema/nearest.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/timeline/step_calls.hpp"

namespace bv::sim {
namespace {

constexpr std::size_t runs_max = 32;
constexpr std::size_t last_iterations_max = 10;
constexpr std::size_t calls_max = 50'000;

tl::unexpected<error> unrecordable(const std::string& saga_id, const std::string& reason) {
  return failure(error_kind::conflict, "saga_not_recordable", "saga \"" + saga_id + "\" can't be recorded: " + reason);
}

tl::unexpected<error> unknown_run(journal_source& source, const std::string& saga_id) {
  const auto similar = source.sagas_like(saga_id).value_or(std::vector<std::string>{});
  const auto nearest = schema::nearest_name(saga_id, std::vector<std::string_view>(similar.begin(), similar.end()));
  return failure(error_kind::not_found, "saga_unknown",
                 "there is no saga \"" + saga_id + "\"" +
                     (nearest.empty() ? "" : "; did you mean \"" + std::string(nearest) + "\"?"));
}

/// Drops all but the last iterations of a long run, and sets `last` to the state before them. `first_version` is that
/// of the first event.
result<void> keep_last_iterations(recorded_run& saga, std::uint64_t first_version,
                                  const std::optional<recorded_state>& snapshot) {
  std::vector<std::size_t> starts;
  for (std::size_t index = 0; index < saga.events.size(); ++index)
    if (std::holds_alternative<sagas::run::continued>(saga.events[index].event) ||
        std::holds_alternative<sagas::run::restarted>(saga.events[index].event))
      starts.push_back(index);
  if (starts.empty() || !snapshot || snapshot->version + 1 < first_version)
    return unrecordable(saga.id, "its last iteration has more than " + std::to_string(run_events_max) + " events");
  sagas::run::state known;
  BV_TRY(sagas::run::contract::decode(snapshot->state, known));
  const auto in_snapshot =
      std::ranges::count_if(starts, [&](std::size_t index) { return first_version + index <= snapshot->version; });
  const auto skipped = starts.size() - std::min(starts.size(), last_iterations_max);
  saga.last.definition = known.definition;
  saga.last.version = known.version;
  saga.last.status = sagas::run::status::running;
  saga.last.is_workflow = true;
  saga.last.owner = known.owner;
  saga.last.iteration = known.iteration - static_cast<std::uint64_t>(in_snapshot) + skipped;
  saga.first_iteration = saga.last.iteration + 1;
  saga.events.erase(saga.events.begin(), saga.events.begin() + static_cast<std::ptrdiff_t>(starts[skipped]));
  return {};
}

/// Follows the events of one run, and notes each attempt of each call.
class run_reader {
 public:
  run_reader(recorded_run& saga, const sagas::definitions& known, recorded_runs& all)
      : saga_(saga), state_(saga.last), known_(known), all_(all) {}

  result<void> read() {
    const recorded_run::step_event* previous = nullptr;
    for (const auto& next : saga_.events) {
      // A signal that ends the pause before a retry is stored with a copy of the last failure.
      const bool with_signal =
          previous && previous->at == next.at && std::holds_alternative<sagas::run::signalled>(previous->event);
      if (const auto* failed = std::get_if<sagas::run::attempt_failed>(&next.event); failed && with_signal)
        since_ = failed->retry_at;
      else
        see(next.event, next.at);
      sagas::evolve(state_, next.event);
      if (!previous) {
        saga_.input = state_.input;
        saga_.first_version = state_.version;
      }
      previous = &next;
      if (all_.calls.size() > calls_max)
        return unrecordable(saga_.id, "it has made more than " + std::to_string(calls_max) + " calls");
    }
    if (saga_.unfinished()) interrupt(std::max(since_, saga_.events.back().at));
    return {};
  }

 private:
  struct open_call {
    std::uint16_t number;
    std::shared_ptr<const sagas::call> request;
  };

  [[nodiscard]] bool compensating() const { return state_.status == sagas::run::status::compensating; }

  /// The calls of the current step. They are computed once for all its attempts.
  const std::vector<open_call>& open_calls() {
    const std::tuple step{state_.iteration, state_.current, state_.steps.size(), compensating()};
    if (std::exchange(open_step_, step) == step) return open_;
    open_.clear();
    // If a step's function failed in production too, it made no calls.
    auto calls = sagas::calls_of_step(known_, saga_.id, state_, state_.current, compensating());
    if (calls)
      for (auto& one : *calls)
        if (!one.asked.fault) open_.push_back({one.number, std::make_shared<sagas::call>(std::move(one.asked))});
    return open_;
  }

  recorded_call& add(const open_call& call, timestamp ended) {
    const auto id = [&] {
      return sagas::call_id(saga_.id, state_, state_.current, call.number, compensating(), call.request->command_id);
    };
    const auto command_id = hash128(id());
    all_.own_ids.insert(command_id);
    state_.iteration -= saga_.first_iteration;
    auto replay_id = id();
    state_.iteration += saga_.first_iteration;
    return all_.calls.emplace_back(
        recorded_call{call.request, command_id, std::move(replay_id), std::min(since_, ended), ended});
  }

  void succeed(std::span<const sagas::run::outcome> outcomes, timestamp at) {
    // An operator's skip or result is no response.
    if (std::exchange(repaired_, false) && open_calls().size() == 1) return;
    const bool is_race = state_.is_workflow && !compensating() && state_.history[state_.current].plan.race;
    for (const auto& call : open_calls()) {
      auto outcome = call.number < outcomes.size() ? outcomes[call.number] : sagas::run::outcome{};
      const bool has_lost = is_race && outcome.fault && !outcome.rejected;
      auto& attempt = add(call, at);
      if (!has_lost) attempt.outcome = std::move(outcome);
    }
  }

  void interrupt(timestamp at) {
    if (since_ > at) return;  // between two attempts
    for (const auto& call : open_calls()) add(call, at);
  }

  /// A step stores one error for all its calls. The error of a service names the service and the request.
  std::optional<std::uint16_t> likely_culprit(const sagas::run::fault& fault) {
    const auto& calls = open_calls();
    const auto names = [&](const std::string& text) {
      return !text.empty() && fault.message.find(text) != std::string::npos;
    };
    auto found = std::ranges::find_if(calls, [&](const open_call& one) { return names(http_label_of(*one.request)); });
    if (found == calls.end())
      found = std::ranges::find_if(calls, [&](const open_call& one) { return names(one.request->name); });
    if (found == calls.end()) found = calls.begin();
    return found == calls.end() ? std::nullopt : std::optional(found->number);
  }

  /// `retry_at` is 0 if the step is given up.
  void fail(const sagas::run::fault& fault, const std::vector<std::uint16_t>& rejected, timestamp at,
            timestamp retry_at) {
    if (since_ > at) return;  // a timeout between two attempts
    const auto culprit = likely_culprit(fault);
    if (open_calls().size() > 1)
      note(
          "a step with several calls failed; the journal has one error per attempt, so the other calls are assumed to "
          "succeed");
    for (const auto& call : open_calls()) {
      const bool failed = rejected.empty() ? call.number == culprit : std::ranges::count(rejected, call.number) > 0;
      if (!failed && retry_at != timestamp{}) continue;
      auto& attempt = add(call, at);
      attempt.outcome.emplace();
      if (failed) attempt.outcome->fault = fault;
      attempt.retry_at = retry_at;
    }
  }

  /// A step list with checkpoints may have begun steps after the one in the journal.
  void add_unjournaled_steps(std::uint32_t last_step, timestamp at) {
    const auto current = state_.current;
    for (state_.current = current + 1; state_.current <= last_step; ++state_.current)
      for (const auto& call : open_calls()) add(call, at);
    state_.current = current;
  }

  void see(const sagas::run::event& event, timestamp at) {
    auto next_attempt = at;
    if (const auto* ended = std::get_if<sagas::run::step_ended>(&event)) {
      succeed(ended->outcomes, at);
    } else if (const auto* done = std::get_if<sagas::run::step_done>(&event)) {
      succeed(sagas::outcomes_of(*done), at);
    } else if (std::holds_alternative<sagas::run::step_undone>(event)) {
      succeed({}, at);
    } else if (const auto* failed = std::get_if<sagas::run::attempt_failed>(&event)) {
      fail(failed->fault, {}, at, failed->retry_at);
      next_attempt = failed->retry_at;
    } else if (const auto* parked = std::get_if<sagas::run::parked>(&event)) {
      if (!state_.replans) fail(parked->fault, parked->refused, at, {});
    } else if (const auto* began = std::get_if<sagas::run::compensation_began>(&event)) {
      began->cause == sagas::run::cause::failure ? fail(began->fault, began->refused, at, {}) : interrupt(at);
      add_unjournaled_steps(began->from, at);
    } else if (std::holds_alternative<sagas::run::step_planned>(event) ||
               std::holds_alternative<sagas::run::compensation_planned>(event)) {
      open_step_.reset();
    } else if (const auto* repair = std::get_if<sagas::run::repaired>(&event)) {
      repaired_ = repair->kind == sagas::run::repair_kind::skip || (repair->kind == sagas::run::repair_kind::supply &&
                                                                    state_.parked_while == sagas::run::status::running);
    } else if (!std::holds_alternative<sagas::run::started>(event) &&
               !std::holds_alternative<sagas::run::restarted>(event) &&
               !std::holds_alternative<sagas::run::redriven>(event)) {
      return;
    }
    since_ = next_attempt;
  }

  void note(std::string text) {
    if (std::ranges::count(all_.notes, text) == 0) all_.notes.push_back(std::move(text));
  }

  recorded_run& saga_;
  sagas::run::state& state_;
  const sagas::definitions& known_;
  recorded_runs& all_;
  timestamp since_;  ///< when the current attempt began, or is due
  std::optional<std::tuple<std::uint64_t, std::uint32_t, std::size_t, bool>> open_step_;
  std::vector<open_call> open_;
  bool repaired_ = false;  ///< an operator has settled a call of the current step
};

/// Adds a run that has this many events, and its calls.
result<void> add_run(journal_source& source, const entity_key& key, std::uint64_t version,
                     const sagas::definitions& known, recorded_runs& all) {
  recorded_run saga{.id = std::string(key.id())};
  const auto skipped = version - std::min(version, run_events_max);
  BV_ASSIGN(const auto snapshot, source.known_state(key));
  BV_ASSIGN(const auto events, source.between(key, skipped, std::max(version, snapshot ? snapshot->version : 0)));
  for (const auto& stored : events) {
    sagas::run::event event;
    BV_TRY(sagas::run::contract::decode(stored.payload, event));
    // The start repeats the early signals that it accepts.
    if (skipped > 0 || !std::holds_alternative<sagas::run::signalled_early>(event))
      saga.events.push_back({std::move(event), stored.at, stored.command_id});
  }
  if (saga.events.empty()) return {};
  if (skipped > 0) {
    BV_TRY(keep_last_iterations(saga, skipped + 1, snapshot));
    all.notes.push_back("the recording begins with iteration " + std::to_string(saga.first_iteration) +
                        ", which is iteration 0 in a replay; signals that were pending then are omitted");
  }
  BV_TRY(run_reader(saga, known, all).read());
  if (!known.find(saga.last.definition, saga.last.version))
    return unrecordable(saga.id, "this program has no version " + std::to_string(saga.last.version) + " of '" +
                                     saga.last.definition + "'; with --data-dir, pass its file with --lua");
  all.runs.push_back(std::move(saga));
  return {};
}

}  // namespace

std::string http_label_of(const sagas::call& request) {
  sagas::http_request sent;
  return request.to == sagas::call::target::http && decode(request.body, sent) ? sagas::label_of(sent) : std::string();
}

bool recorded_run::unfinished() const {
  return !sagas::is_over(last.status) && last.status != sagas::run::status::parked;
}

bool recorded_runs::is_volatile(std::string_view text) const {
  constexpr std::size_t second_digits = 10;
  constexpr auto near = std::chrono::years{5};
  if (sagas::find_callback(text) || text.find("sealed:") != std::string_view::npos) return true;
  for (auto begin = text.find_first_of("0123456789"); begin != std::string_view::npos;) {
    const auto rest = text.substr(begin);
    const auto digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
    const bool is_date_and_time = digits == 4 && rest.size() > 13 && rest[4] == '-' && rest[13] == ':';
    if (is_date_and_time) return true;
    if (digits >= second_digits) {
      const std::chrono::seconds seconds{std::stoll(std::string(rest.substr(0, second_digits)))};
      if (std::chrono::abs(seconds - std::chrono::floor<std::chrono::seconds>(began - timestamp{})) < near) return true;
    }
    begin = text.find_first_of("0123456789", begin + digits);
  }
  return false;
}

result<recorded_runs> read_runs(journal_source& source, const std::string& saga_id, const sagas::definitions& known) {
  BV_ASSIGN(const auto first, entity_key::make(entity_key::default_tenant, sagas::saga_type_name, saga_id));
  BV_ASSIGN(const auto first_version, source.version_of(first));
  recorded_runs all;
  BV_TRY(add_run(source, first, first_version, known, all));
  if (all.runs.empty()) return unknown_run(source, saga_id);

  const auto prefix = std::string(sagas::saga_type_name) + "/";
  std::set<std::string> seen{prefix + saga_id};
  std::size_t omitted = 0;
  // Each run that is added appends its own calls.
  for (std::size_t index = 0; index < all.calls.size(); ++index) {
    const auto entity = sagas::entity_of(*all.calls[index].request);
    if (!entity.starts_with(prefix) || !seen.insert(entity).second) continue;
    const auto key = entity_key::make(entity_key::default_tenant, sagas::saga_type_name, entity.substr(prefix.size()));
    if (!key) continue;
    BV_ASSIGN(const auto version, source.version_of(*key));
    if (version > run_events_max || (version > 0 && all.runs.size() == runs_max))
      ++omitted;
    else if (version > 0)
      BV_TRY(add_run(source, *key, version, known, all));
  }
  if (omitted > 0)
    all.notes.push_back(std::to_string(omitted) + " other sagas are omitted: a recording has at most " +
                        std::to_string(runs_max) + " runs of " + std::to_string(run_events_max) + " events each");

  std::ranges::stable_sort(all.calls, {}, &recorded_call::ended);
  all.began = all.ended = all.runs.front().events.front().at;
  for (const auto& saga : all.runs) {
    all.began = std::min(all.began, saga.events.front().at);
    all.ended = std::max(all.ended, saga.events.back().at);
  }
  return all;
}

}  // namespace bv::sim
