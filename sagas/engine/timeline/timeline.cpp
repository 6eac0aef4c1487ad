// A page is made by reading a run's events backwards. An event does not say in which iteration it occurred, or whether
// the run was compensating by then. Both follow from the current state for the newest event, and the cursor carries
// them from page to page.
#include "sagas/engine/timeline/timeline.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "sagas/engine/core.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/timeline/event_window.hpp"
#include "sagas/engine/timeline/redaction.hpp"
#include "sagas/engine/timeline/step_calls.hpp"
#include "sagas/engine/timeline/timeline_cursor.hpp"

namespace bv::sagas {
namespace {

using saga_timeline::bv_saga_attempt;
using saga_timeline::bv_saga_entry;
using saga_timeline::bv_saga_entry_kind;
using saga_timeline::bv_saga_timeline;
using saga_timeline::bv_saga_wait_kind;

constexpr std::size_t calls_shown_max = 20;
constexpr std::size_t entities_shown_max = 100;  // the contract's

/// From the last outcome of a race that has not failed.
std::string race_result_text(const run::outcome& result) {
  if (result.version > 0) return "call " + std::to_string(result.version) + " won";
  return result.name.empty() ? "the time ran out" : "the signal " + result.name + " won";
}

class timeline_page {
 public:
  struct subject {
    const entity_key& key;
    const run::state& state;
    timestamp now;
  };

  timeline_page(const subject& saga, timeline_cursor start, runtime::event_log& log, const definitions& known,
                call_renderer& renderer)
      : saga_(saga), cursor_(start), events_(log, saga.key, start.version), known_(known), renderer_(renderer) {}

  result<void> add_current(bv_saga_timeline& page);
  void add_entities(bv_saga_timeline& page);
  result<void> add_entries(bv_saga_timeline& page, std::size_t count_max);

 private:
  const result<std::vector<branch>>& calls_of(std::uint32_t step, bool compensation);
  void add_waits(bv_saga_timeline& page, bool compensating);
  /// The attempt that was open before the event with that version.
  result<std::optional<bv_saga_attempt>> attempt_before(std::uint64_t version,
                                                        std::span<const run::outcome> outcomes = {});
  /// False if the event has no entry of its own.
  result<bool> describe(const run::event& event, bv_saga_entry& entry);
  /// The same for the events that end no attempt and do not change the run's status.
  bool describe_change(const run::event& event, bv_saga_entry& entry);
  void describe_repair(const run::repaired& repair, bv_saga_entry& entry);
  result<void> describe_step_end(const run::step_ended& ended, bv_saga_entry& entry);
  result<void> describe_step_end(const run::step_done& done, bv_saga_entry& entry);

  const subject saga_;
  timeline_cursor cursor_;
  event_window events_;
  const definitions& known_;
  call_renderer& renderer_;
  std::map<std::pair<std::uint32_t, bool>, result<std::vector<branch>>> calls_;
};

const result<std::vector<branch>>& timeline_page::calls_of(std::uint32_t step, bool compensation) {
  auto found = calls_.find({step, compensation});
  if (found == calls_.end())
    found =
        calls_.try_emplace({step, compensation}, calls_of_step(known_, saga_.key.id(), saga_.state, step, compensation))
            .first;
  return found->second;
}

result<std::optional<bv_saga_attempt>> timeline_page::attempt_before(std::uint64_t version,
                                                                     std::span<const run::outcome> outcomes) {
  BV_ASSIGN(const auto position, events_.position_before(version));
  if (!position) return std::nullopt;
  bv_saga_attempt attempt{
      .number = position->attempt, .compensation = cursor_.compensating, .started_at = position->since};
  const auto& state = saga_.state;
  result<std::vector<branch>> calls;
  // The state has only the current iteration, and only the last plan of a step that was redriven.
  const run::step_planned* planned = nullptr;
  const std::vector<run::stored_call>* compensations = nullptr;
  if (state.is_workflow && (!cursor_.compensating || cursor_.iteration != state.iteration)) {
    BV_ASSIGN(planned, events_.plan_before(version, position->step));
  }
  if (state.is_workflow && cursor_.compensating) {
    BV_ASSIGN(compensations, events_.compensations_before(version, position->step));
  }
  if (planned) {
    attempt.step = planned->name;
    attempt.source = planned->plan.source;
    calls = planned_calls(compensations ? *compensations : planned->plan.calls);
  } else if (cursor_.iteration != state.iteration) {
    attempt.step = "step " + std::to_string(position->step + 1);
  } else if (position->step < state.steps.size()) {
    attempt.step = state.steps[position->step].name;
    if (state.is_workflow) attempt.source = state.history[position->step].plan.source;
    calls = compensations ? planned_compensations(state, position->step, *compensations)
                          : calls_of(position->step, cursor_.compensating);
  } else {
    return std::nullopt;
  }
  attempt.step = without_callback_secrets(std::move(attempt.step));
  if (!calls) {
    attempt.calls.push_back({.omitted = calls.error().message});
    return attempt;
  }
  for (const auto& one : std::span(*calls).first(std::min(calls->size(), calls_shown_max)))
    attempt.calls.push_back(
        renderer_.render(one.asked, one.number < outcomes.size() ? &outcomes[one.number] : nullptr));
  attempt.more_calls = static_cast<std::uint32_t>(calls->size() - attempt.calls.size());
  return attempt;
}

result<void> timeline_page::describe_step_end(const run::step_ended& ended, bv_saga_entry& entry) {
  BV_ASSIGN(entry.attempt, attempt_before(entry.version, ended.outcomes));
  const auto call_count = entry.attempt ? entry.attempt->calls.size() + entry.attempt->more_calls : 0;
  if (const bool is_race = call_count > 0 && ended.outcomes.size() == call_count + 1; is_race) {
    const auto& last = ended.outcomes.back();
    entry.kind = last.fault ? bv_saga_entry_kind::step_failed : bv_saga_entry_kind::step_completed;
    entry.fault = last.fault;
    if (!last.fault) entry.name = race_result_text(last);
    if (!last.name.empty()) entry.data = renderer_.payload(last.body);
    return {};
  }
  const auto failed = std::ranges::find_if(ended.outcomes, [](const auto& one) { return one.fault.has_value(); });
  entry.kind = failed == ended.outcomes.end() ? bv_saga_entry_kind::step_completed : bv_saga_entry_kind::step_failed;
  if (failed != ended.outcomes.end()) entry.fault = failed->fault;
  const bool signalled =
      entry.attempt && entry.attempt->calls.empty() && !ended.outcomes.empty() && !ended.outcomes[0].name.empty();
  if (signalled) {
    entry.name = ended.outcomes[0].name;
    entry.data = renderer_.payload(ended.outcomes[0].body);
  }
  return {};
}

result<void> timeline_page::describe_step_end(const run::step_done& done, bv_saga_entry& entry) {
  const auto outcomes = outcomes_of(done);
  BV_ASSIGN(entry.attempt, attempt_before(entry.version, outcomes));
  entry.kind = bv_saga_entry_kind::step_completed;
  if (entry.attempt && entry.attempt->calls.empty() && !outcomes.empty())
    entry.data = renderer_.payload(outcomes[0].body);
  return {};
}

void timeline_page::describe_repair(const run::repaired& repair, bv_saga_entry& entry) {
  switch (repair.kind) {
    case run::repair_kind::skip: entry.kind = bv_saga_entry_kind::compensation_skipped; break;
    case run::repair_kind::supply: entry.kind = bv_saga_entry_kind::result_supplied; break;
    case run::repair_kind::compensate: entry.kind = bv_saga_entry_kind::compensation_requested; break;
  }
  entry.name = repair.reason;
  if (!repair.outcome || repair.calls.empty() || cursor_.iteration != saga_.state.iteration) return;
  if (const auto& calls = calls_of(repair.step, false))
    for (const auto& one : *calls)
      if (one.number == repair.calls.front()) entry.data = renderer_.render(one.asked, &*repair.outcome).response;
}

bool timeline_page::describe_change(const run::event& event, bv_saga_entry& entry) {
  using kind = bv_saga_entry_kind;
  if (const auto* signalled = std::get_if<run::signalled>(&event)) {
    entry.kind = kind::signal_received;
    entry.name = signalled->signal.name;
    entry.data = renderer_.payload(signalled->signal.payload);
  } else if (const auto* other = std::get_if<run::member_ended>(&event)) {
    entry.kind = kind::saga_ended;
    entry.name = std::string(to_string(other->member.status));
    entry.fault = other->member.fault;
  } else if (const auto* delayed = std::get_if<run::delayed>(&event)) {
    entry.kind = kind::delayed;
    entry.fault = delayed->fault;
  } else if (const auto* child = std::get_if<run::child_restarted>(&event)) {
    entry.kind = kind::child_restarted;
    entry.fault = child->fault;
    entry.retry_at = child->retry_at;
  } else if (const auto* published = std::get_if<run::published>(&event)) {
    entry.kind = kind::status_published;
    entry.data = renderer_.payload(published->status);
  } else if (const auto* repair = std::get_if<run::repaired>(&event)) {
    describe_repair(*repair, entry);
  } else if (const auto* planned = std::get_if<run::compensation_planned>(&event)) {
    entry.kind = kind::compensation_planned;
    if (cursor_.iteration == saga_.state.iteration && planned->step < saga_.state.steps.size())
      entry.name = without_callback_secrets(saga_.state.steps[planned->step].name);
  } else {
    return false;
  }
  return true;
}

result<bool> timeline_page::describe(const run::event& event, bv_saga_entry& entry) {
  using kind = bv_saga_entry_kind;
  const auto& state = saga_.state;
  bool ends_attempt = false;
  if (const auto* ended = std::get_if<run::step_ended>(&event)) {
    BV_TRY(describe_step_end(*ended, entry));
  } else if (const auto* done = std::get_if<run::step_done>(&event)) {
    BV_TRY(describe_step_end(*done, entry));
  } else if (const auto* failed = std::get_if<run::attempt_failed>(&event)) {
    entry.kind = kind::attempt_failed;
    entry.fault = failed->fault;
    entry.retry_at = failed->retry_at;
    ends_attempt = true;
  } else if (const auto* began = std::get_if<run::compensation_began>(&event)) {
    entry.kind = kind::compensation_started;
    entry.fault = began->fault;
    cursor_.compensating = false;
    ends_attempt = true;
  } else if (const auto* parked = std::get_if<run::parked>(&event)) {
    entry.kind = kind::parked;
    entry.fault = parked->fault;
    ends_attempt = true;
  } else if (std::holds_alternative<run::step_undone>(event)) {
    entry.kind = kind::step_compensated;
    ends_attempt = true;
  } else if (const auto* started = std::get_if<run::started>(&event)) {
    entry.kind = kind::started;
    entry.data = renderer_.input(state.definition, started->version, started->input);
  } else if (const auto* continued = std::get_if<run::continued>(&event)) {
    entry.kind = kind::continued;
    entry.data = renderer_.input(state.definition, continued->version, continued->input);
    if (cursor_.iteration > 0) --cursor_.iteration;
  } else if (const auto* restarted = std::get_if<run::restarted>(&event)) {
    entry.kind = kind::restarted;
    entry.data = renderer_.input(state.definition, restarted->start.version, restarted->start.input);
    if (cursor_.iteration > 0) --cursor_.iteration;
  } else if (const auto* returned = std::get_if<run::returned>(&event)) {
    entry.kind = kind::returned;
    entry.data = renderer_.payload(returned->output);
  } else if (const auto* discarded = std::get_if<run::discarded>(&event)) {
    entry.kind = kind::discarded;
    entry.name = discarded->reason;
  } else if (const auto* compensated = std::get_if<run::compensated>(&event)) {
    entry.kind = compensated->cause == run::cause::cancel ? kind::cancelled : kind::compensated;
    cursor_.compensating = true;  // also if the run has restarted since
  } else if (std::holds_alternative<run::completed>(event)) {
    entry.kind = kind::completed;
  } else if (const auto* redriven = std::get_if<run::redriven>(&event)) {
    entry.kind = kind::redriven;
    entry.name = redriven->reason;
  } else if (!describe_change(event, entry)) {
    return false;
  }
  if (ends_attempt) {
    BV_ASSIGN(entry.attempt, attempt_before(entry.version));
  }
  if (entry.fault) entry.fault = without_callback_secrets(*std::move(entry.fault));
  const bool knows_calls = entry.attempt && (state.is_workflow || cursor_.iteration == state.iteration);
  return entry.kind != kind::step_compensated || !knows_calls || !entry.attempt->calls.empty();
}

result<void> timeline_page::add_entries(bv_saga_timeline& page, std::size_t count_max) {
  for (; cursor_.version > 0 && page.items.size() < count_max; --cursor_.version) {
    BV_ASSIGN(const auto* stored, events_.at(cursor_.version));
    if (!stored) {
      page.older_dropped = true;
      return {};
    }
    bv_saga_entry entry{.version = cursor_.version, .at = stored->at, .iteration = cursor_.iteration};
    if (!stored->principal.empty()) entry.by = stored->principal;
    BV_ASSIGN(const bool shown, describe(stored->event, entry));
    if (shown) page.items.push_back(std::move(entry));
  }
  if (cursor_.version > 0) page.next_cursor = cursor_.text();
  return {};
}

void timeline_page::add_waits(bv_saga_timeline& page, bool compensating) {
  using kind = bv_saga_wait_kind;
  const auto& state = saga_.state;
  auto& waits = page.waiting_for;
  const auto limit = wake_at(state);
  for (const auto& signal : state.awaited_signals) waits.push_back({kind::signal, signal, limit});
  if (waits.empty() && !state.awaited_signal.empty()) waits.push_back({kind::signal, state.awaited_signal, limit});
  if (waits.empty() && state.waits_until != timestamp{}) waits.push_back({kind::time, std::nullopt, state.waits_until});
  if (waits.empty() && needs_function(state)) waits.push_back({kind::response, std::nullopt, limit});
  const bool races_calls = page.current && !page.current->calls.empty() && !compensating && state.is_workflow &&
                           state.history[state.current].plan.race;
  if ((!waits.empty() && !races_calls) || !page.current) return;
  const auto other_waits = waits.size();
  if (const auto retry_at = state.steps[state.current].retry_at; retry_at > saga_.now) {
    waits.push_back({kind::retry, std::nullopt, retry_at});
    return;
  }
  const auto has_ended = [&](const branch& one) {
    return std::ranges::any_of(state.members, [&](const run::member& ended) {
      return ended.step == state.current && ended.branch == (compensating ? one.number | undo_place : one.number);
    });
  };
  if (const auto& calls = calls_of(state.current, compensating))
    for (const auto& one : *calls)
      if (awaits_saga(one.asked) && waits.size() < calls_shown_max && !has_ended(one))
        waits.push_back({kind::saga, saga_id(one.asked.name, one.asked.id), limit});
  if (waits.size() == other_waits) waits.push_back({kind::response, std::nullopt, limit});
}

result<void> timeline_page::add_current(bv_saga_timeline& page) {
  const auto& state = saga_.state;
  if (is_over(state.status)) return {};
  if (state.status == run::status::parked) {
    page.waiting_for.push_back({.kind = bv_saga_wait_kind::operator_action});
    return {};
  }
  if (state.current < state.steps.size()) {
    BV_ASSIGN(page.current, attempt_before(cursor_.version + 1));
  }
  add_waits(page, cursor_.compensating);
  return {};
}

void timeline_page::add_entities(bv_saga_timeline& page) {
  const auto& state = saga_.state;
  std::set<std::string> seen{""};
  const auto add = [&](const std::string& entity) {
    if (!seen.insert(entity).second) return;
    if (page.entities.size() < entities_shown_max)
      page.entities.push_back(entity);
    else
      ++page.more_entities;
  };
  const auto add_step = [&](std::uint32_t step, bool compensation) {
    if (const auto& calls = calls_of(step, compensation))
      for (const auto& one : *calls) add(entity_of(one.asked));
  };
  if (state.parent) add(std::string(saga_type_name) + "/" + *state.parent);
  for (const auto& follower : state.followers) add(std::string(saga_type_name) + "/" + follower.saga);
  for (std::uint32_t step = 0; step < state.steps.size(); ++step) {
    const auto status = state.steps[step].status;
    if (status != run::step_status::pending || step == state.current) add_step(step, false);
    if (status == run::step_status::undone || (cursor_.compensating && step == state.current)) add_step(step, true);
  }
}

class timeline_query final : public runtime::query_handler {
 public:
  timeline_query(const runtime::inspector& inspector, runtime::event_log& log, call_catalog catalog)
      : inspector_(inspector), log_(log), catalog_(std::move(catalog)) {}

  const schema::query_contract& contract() const override { return contract_of(saga_timeline::get_bv_saga_timeline{}); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& caller, std::string_view tenant) const override {
    saga_timeline::get_bv_saga_timeline query;
    BV_TRY(decode(parameters, query));
    BV_TRY(validate(query));
    BV_ASSIGN(const auto key, entity_key::make(tenant, saga_type_name, query.id));
    BV_TRY(caller.check_read(key));
    BV_ASSIGN(const auto view, inspector_.state_of(key));
    run::state state;
    BV_TRY(run::contract::decode(view.state, state));
    if (state.status == run::status::unstarted)
      return failure(error_kind::not_found, "saga_unknown", "there is no saga '" + query.id + "'");

    const bool is_first = query.cursor.value_or("").empty();
    const auto start = is_first ? timeline_cursor{view.version, state.iteration, state.cause != run::cause::none}
                                : timeline_cursor::parse(*query.cursor);
    if (!start || start->version > view.version)
      return failure(error_kind::invalid, "cursor_invalid", "the cursor was not returned by this list", "cursor");
    call_renderer renderer(catalog_, caller, tenant, catalog_.sagas.find(state.definition, state.version));
    timeline_page builder({key, state, caller.now}, *start, log_, catalog_.sagas, renderer);
    bv_saga_timeline page{.definition = state.definition, .status = state.status};
    if (is_first) {
      BV_TRY(builder.add_current(page));
      builder.add_entities(page);
    }
    BV_TRY(builder.add_entries(page, query.limit));
    return encode(page);
  }

 private:
  const runtime::inspector& inspector_;
  runtime::event_log& log_;
  const call_catalog catalog_;
};

}  // namespace

std::unique_ptr<runtime::query_handler> make_timeline_query(const runtime::inspector& inspector,
                                                            runtime::event_log& log, call_catalog catalog) {
  return std::make_unique<timeline_query>(inspector, log, std::move(catalog));
}

}  // namespace bv::sagas
