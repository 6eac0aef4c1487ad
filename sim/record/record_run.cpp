#include "sim/record/record_run.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/restricted/redaction.hpp"
#include "base/text/base64.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/timeline/redaction.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/record/recorded_entities.hpp"

namespace bv::sim {
namespace {

bool has_secret_input(const sagas::definition& saga) {
  return saga.input_type && (saga.input_type().restrictions() & schema::restriction::secret) != 0;
}

/// A stored input with placeholders for its `$Bv.secret` fields. Empty if it has such fields and cannot be read.
bytes without_secrets(const sagas::definition& saga, const bytes& input) {
  if (!has_secret_input(saga)) return input;
  const auto& type = saga.input_type();
  const bool is_json = schema::is_plain_text(input);
  const auto message = is_json ? schema::to_message(type, input) : input;
  const auto json = message ? scenario_json(type, *message) : message;
  return (json && !is_json ? schema::to_message(type, *json) : json).value_or(bytes());
}

using namespace std::chrono_literals;

constexpr std::size_t scenario_size_bytes_max = std::size_t{4} << 20;
constexpr std::size_t expected_steps_max = 50;
/// A signal must not overtake the start of its run, or the previous signal, on the simulated network.
constexpr duration signal_margin = 10ms;

duration in_whole_ms(duration time) {
  return std::max<duration>(std::chrono::round<std::chrono::milliseconds>(time), {});
}

/// Writes what others did to one run, and what is expected of it.
class run_writer {
 public:
  run_writer(const recorded_run& saga, const recorded_runs& all, recording& out)
      : saga_(saga), all_(all), out_(out), entity_(std::string(sagas::saga_type_name) + "/" + saga.id) {}

  void write(const sagas::definitions& known) {
    if (saga_.first_iteration > 0 || is_external(saga_.events.front())) add_start(known);
    add_commands(known);
    saga_.unfinished() ? expect_progress() : expect_end();
  }

 private:
  [[nodiscard]] bool is_external(const recorded_run::step_event& event) const {
    return !all_.own_ids.contains(event.command_id);
  }
  [[nodiscard]] duration start_time() const { return in_whole_ms(saga_.events.front().at - all_.began); }

  void send(const trigger& when, const char* command, const boost::json::object& body) {
    const ask_step step{entity_, command, boost::json::serialize(body), 1, true};
    out_.what.faults.push_back({when, 0, command_fault{step}});
  }

  /// The input is JSON, which a developer can edit, wherever that gives the same run.
  void add_start(const sagas::definitions& known) {
    const auto& state = saga_.last;
    const auto* definition = known.find(state.definition, saga_.first_version);
    boost::json::object body{{"definition", state.definition}, {"owner", state.owner.value_or("")}};
    // A dead letter's input is another entity's event or command.
    const bool is_typed = definition && !definition->starts_parked;
    if (!is_typed) out_.notes.push_back("the input of " + saga_.id + " is omitted, because it may contain secrets");
    const auto input = is_typed ? without_secrets(*definition, saga_.input) : bytes();
    if (is_typed && definition == known.find(state.definition) && definition->input_to_json &&
        definition->input_from_json) {
      const auto json = definition->input_to_json(input);
      if (json && definition->input_from_json(*json).and_then(definition->input_to_json) == json) {
        body["input"] = sagas::without_callback_secrets(*json);
        return send({.at = start_time()}, "startRun", body);
      }
    }
    body["version"] = saga_.first_version;
    body["input"] = to_base64(sagas::without_callback_secrets(input));
    send({.at = start_time()}, "start", body);
  }

  /// Signals keep their order and times. An operator's action follows the event that preceded it, because retry delays
  /// vary in a replay, and a redrive must not come before the run is parked.
  void add_commands(const sagas::definitions& known) {
    const bool has_unique_prefix = std::ranges::count_if(all_.runs, [&](const recorded_run& other) {
                                     return other.id.starts_with(saga_.id);
                                   }) == 1;
    std::map<std::string, std::pair<std::uint32_t, timestamp>> seen;  // by event: how many records had it, and the last
    trigger::event_match anchor{.type = "saga.started", .id_prefix = saga_.id};
    auto anchored_at = saga_.events.front().at;
    const recorded_run::step_event* previous = nullptr;
    const sagas::run::event* cause = nullptr;  // the first event of the same command
    for (const auto& next : saga_.events) {
      const trigger timed{.at = std::max(in_whole_ms(next.at - all_.began), start_time() + signal_margin)};
      const auto when =
          has_unique_prefix ? trigger{.on_event = anchor, .then_after = in_whole_ms(next.at - anchored_at)} : timed;
      const bool begins_record = !previous || previous->command_id != next.command_id || previous->at != next.at;
      if (begins_record) cause = &next.event;
      previous = &next;
      const auto* restarted = std::get_if<sagas::run::restarted>(cause);
      if (const auto* signalled = std::get_if<sagas::run::signalled>(&next.event); signalled && restarted) {
        if (is_external(next)) add_restart(known, restarted->start, signalled->signal, timed);
      } else if (is_external(next) && (begins_record || !std::holds_alternative<sagas::run::repaired>(*cause))) {
        add_command(next.event, timed, when);
      }
      const auto& name = sagas::run::contract::reflection().events().at(next.event.index()).name;
      if (name != "parked" && name != "stepPlanned" && name != "stepDone") continue;
      auto& [records, last_at] = seen[name];
      if (std::exchange(last_at, next.at) != next.at) ++records;
      anchor.type = "saga." + name;
      anchor.nth = records;
      anchored_at = next.at;
    }
  }

  /// Delays a signal that was close to the previous one. Commands are sent during the chaos phase only.
  trigger after_previous_signal(const trigger& timed) {
    last_signal_at_ = std::max(timed.at.value_or(duration{}), last_signal_at_ + signal_margin);
    auto& chaos = out_.what.time.chaos;
    chaos = std::max<duration>(chaos, std::chrono::ceil<std::chrono::seconds>(last_signal_at_) + 1s);
    return {.at = last_signal_at_};
  }

  void add_command(const sagas::run::event& event, const trigger& timed, const trigger& anchored) {
    if (const auto* signalled = std::get_if<sagas::run::signalled>(&event))
      send(after_previous_signal(timed), "receive",
           {{"name", signalled->signal.name}, {"payload", sagas::without_callback_secrets(signalled->signal.payload)}});
    else if (const auto* began = std::get_if<sagas::run::compensation_began>(&event);
             began && began->cause == sagas::run::cause::cancel)
      send(anchored, "cancel", {{"reason", began->fault.message}});
    else if (const auto* discarded = std::get_if<sagas::run::discarded>(&event))
      send(anchored, "discard", {{"reason", discarded->reason}});
    else if (std::holds_alternative<sagas::run::redriven>(event))
      send(anchored, "redrive", {});
    else if (const auto* repair = std::get_if<sagas::run::repaired>(&event))
      add_repair(*repair, anchored);
  }

  /// A start with a signal, for a repeatable run that has ended.
  void add_restart(const sagas::definitions& known, const sagas::run::started& start, const sagas::run::signal& signal,
                   const trigger& timed) {
    const auto* definition = known.find(start.definition, start.version);
    if (!definition || !definition->input_to_json) return;
    const auto input = definition->input_to_json(without_secrets(*definition, start.input)).value_or("");
    send(after_previous_signal(timed), "startRun",
         {{"definition", start.definition},
          {"owner", start.owner.value_or("")},
          {"input", sagas::without_callback_secrets(input)},
          {"signal",
           boost::json::object{{"name", signal.name}, {"payload", sagas::without_callback_secrets(signal.payload)}}}});
  }

  void add_repair(const sagas::run::repaired& repair, const trigger& anchored) {
    boost::json::object body{{"reason", repair.reason}};
    if (repair.calls.size() == 1) body["call"] = repair.calls.front() + 1;
    if (repair.outcome) {
      const auto& stored = repair.outcome->body;  // JSON, or an HTTP response
      sagas::http_response response;
      const bool is_http = !schema::is_plain_text(stored) && decode(stored, response);
      body["result"] = sagas::without_callback_secrets(is_http ? response.body : stored);
    }
    send(anchored, std::string(to_string(repair.kind)).c_str(), body);
  }

  void expect(std::string path, std::string_view value) {
    out_.what.expectations.push_back({entity_, std::move(path), {std::string(value)}});
  }

  void expect_end() {
    const auto& state = saga_.last;
    expect("status", to_string(state.status));
    if (state.fault) expect("fault.code", state.fault->code);
    if (state.fault && (state.fault->code == "script_failed" || state.fault->code == "handler_failed"))
      out_.notes.push_back("the code of " + saga_.id + " failed, which a replay reports as a violation");
    if (state.iteration > 0) expect("iteration", std::to_string(state.iteration - saga_.first_iteration));
    if (state.output && all_.is_volatile(*state.output))
      out_.notes.push_back("the output of " + saga_.id + " is not compared, because it contains a time or a secret");
    else if (state.output)
      expect("output", *state.output);
    if (!state.is_workflow) return;
    for (std::size_t step = 0; step < std::min(state.steps.size(), expected_steps_max); ++step)
      if (!all_.is_volatile(state.steps[step].name))
        expect("steps." + std::to_string(step) + ".name", state.steps[step].name);
  }

  /// The run goes on after the recording ends, so a client checks how far it has come by then.
  void expect_progress() {
    const auto& state = saga_.last;
    out_.what.expectations.push_back(
        {entity_, "status", {"running", "compensating", "completed", "compensated", "cancelled", "parked"}});
    client_script observer{.name = "observer-" + std::to_string(out_.what.clients.size() + 1),
                           .start = in_whole_ms(saga_.events.back().at - all_.began)};
    const auto await = [&](std::string path, std::vector<std::string> values) {
      observer.steps.emplace_back(await_step{entity_, std::move(path), std::move(values), out_.what.time.chaos, true});
    };
    await("iteration", {std::to_string(state.iteration - saga_.first_iteration)});
    for (std::size_t step = 0; step < std::min(state.steps.size(), expected_steps_max); ++step)
      if (state.steps[step].status == sagas::run::step_status::done)
        await("steps." + std::to_string(step) + ".status", {"done", "undone"});
    out_.what.clients.push_back(std::move(observer));
  }

  const recorded_run& saga_;
  const recorded_runs& all_;
  recording& out_;
  const std::string entity_;
  duration last_signal_at_{};
};

/// Jitter can double the pauses between attempts, and commands are sent during the chaos phase only.
duration chaos_for(const recorded_runs& recorded) {
  duration pauses{};
  for (const auto& call : recorded.calls)
    if (call.retry_at != timestamp{}) pauses += std::min(call.retry_at, recorded.ended) - call.ended;
  const auto length = recorded.ended - recorded.began;
  return std::chrono::ceil<std::chrono::seconds>(length + std::clamp(pauses, {}, length)) + 2s;
}

}  // namespace

result<recording> record_run(journal_source& source, const std::string& saga_id, const record_environment& env) {
  BV_ASSIGN(const auto recorded, read_runs(source, saga_id, env.known));
  recording out;
  out.notes = recorded.notes;
  out.unfinished = std::ranges::any_of(recorded.runs, &recorded_run::unfinished);
  out.head.about = "Recorded from saga " + saga_id + ", from " + to_rfc3339(recorded.began) + " to " +
                   to_rfc3339(recorded.ended) + (out.unfinished ? ", while it was still running." : ".");
  auto& replay = out.what;
  replay.hosted = env.hosted;
  replay.scenario = saga_id;
  replay.start = to_rfc3339(recorded.began);
  replay.reactions = false;
  replay.saga_options = env.known.settings();
  // The others judge a whole system, of which a recording has only a part.
  replay.invariants = {"log_sound", "acknowledged_once"};
  replay.time.chaos = chaos_for(recorded);

  for (const auto& saga : recorded.runs) run_writer(saga, recorded, out).write(env.known);
  BV_TRY(record_entities(source, recorded, out));
  record_services(recorded, out);
  // A request may hold a copy of a secret, for which the replay has only a placeholder.
  const auto has_secrets = [&](const recorded_run& saga) {
    const auto* definition = env.known.find(saga.last.definition, saga.first_version);
    return definition && has_secret_input(*definition);
  };
  if (std::ranges::any_of(recorded.runs, has_secrets))
    for (auto& expected : replay.call_expectations) expected.body_contains.clear();
  BV_TRY(record_queries(recorded, env.may_read_query, out));

  const auto problems = check_scenario(replay);
  if (problems.empty()) return out;
  return failure(error_kind::conflict, "saga_not_recordable",
                 "the recording is not a valid scenario: " + describe(problems.front()), saga_id);
}

sagas::saga_timeline::bv_saga_scenario to_scenario_file(const recording& recorded) {
  std::string comments;
  for (auto note : recorded.notes) {
    std::ranges::replace_if(
        note, [](unsigned char letter) { return letter < ' ' || letter == 0x7f; }, ' ');
    comments += "# Note: " + note + ".\n";
  }
  return {comments + write_scenario(recorded.what, recorded.head), recorded.unfinished, recorded.notes};
}

result<sagas::saga_timeline::bv_saga_scenario> record_scenario(journal_source& source, const std::string& saga_id,
                                                               const record_environment& env) {
  BV_ASSIGN(const auto key, entity_key::make(entity_key::default_tenant, sagas::saga_type_name, saga_id));
  BV_ASSIGN(const auto version, source.version_of(key));
  // A domain would read the whole history before it finds that the saga is not its own.
  const bool is_long = version > run_events_max;
  auto recorded = is_long ? record_run(source, saga_id, env) : record_saga(source, saga_id, env.hosted);
  if (!is_long && !recorded && recorded.error().code == "saga_not_recordable")
    recorded = record_run(source, saga_id, env);
  if (!recorded) return failure(recorded.error());
  auto file = to_scenario_file(*recorded);
  if (file.scenario.size() <= scenario_size_bytes_max) return file;
  return failure(error_kind::conflict, "saga_not_recordable",
                 "the scenario would exceed " + std::to_string(scenario_size_bytes_max) + " bytes", saga_id);
}

}  // namespace bv::sim
