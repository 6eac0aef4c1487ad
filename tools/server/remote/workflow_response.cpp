#include "tools/server/remote/workflow_response.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/valid_text.hpp"
#include "base/schema/validation.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::remote {
namespace {

constexpr std::int64_t duration_ms_max = std::chrono::milliseconds{std::chrono::years{100}}.count();
constexpr std::int64_t step_attempts_max = 10'000;

/// An invalid value usually comes from the run's data, which no fix changes, so it counts as the target's rejection.
/// A wrong name or type is a bug.
void set_body(sagas::call& call, result<bytes> body, const json_value& place) {
  if (body)
    call.body = *std::move(body);
  else if (body.error().code == "unknown_field" || body.error().code == "wrong_type")
    place.take(std::move(body));
  else
    call.fault = std::make_shared<const error>(std::move(body).error());
}

sagas::call read_entity_call(const catalog& known, const json_value& declared, bool is_command, bool with_body) {
  sagas::call call{is_command ? sagas::call::target::entity : sagas::call::target::state,
                   declared["type"].text(),
                   declared["id"].text(),
                   {}};
  if (is_command) call.label = declared["command"].text();
  const auto* const aggregate = with_body ? declared.take(known.find_aggregate(call.name)) : nullptr;
  if (!aggregate) return call;
  if (auto key = entity_key::make(entity_key::default_tenant, call.name, call.id); !key)
    set_body(call, failure(key.error()), declared);
  if (!is_command) return call;
  const auto& root = *aggregate->types.command;
  const auto* const command = root.find(call.label);
  if (!command) {
    declared.reject(call.name + " has no command '" + call.label + "'");
    return call;
  }
  const auto fields = declared["fields"];
  const auto message = [&](const bytes&) {
    return schema::to_message(root, "{\"" + command->name + "\":" + (fields ? fields.json() : "{}") + "}");
  };
  set_body(call, message_from(*command->structure, fields.node()).and_then(message), fields);
  return call;
}

sagas::call read_http_call(const json_value& declared) {
  sagas::http_query query;
  for (const auto& [name, value] : declared["query"].members()) query.emplace_back(name, value.text());
  const auto path = declared["path"];
  sagas::http_request request{.method = declared["method"].text(),
                              .path = path.is(schema::json_node::type::array) ? sagas::http_path(path.texts(), query)
                                                                              : sagas::with_query(path.text(), query),
                              .body = declared["body"].text_or("")};
  for (const auto& [name, value] : declared["headers"].members()) request.headers.push_back({name, value.text()});
  return sagas::to_http(declared["service"].text(), request);
}

sagas::supervision read_supervision(const json_value& declared) {
  sagas::supervision child;
  if (const auto count = declared["restarts"])
    child.restarts_max = static_cast<std::uint16_t>(count.integer(0, sagas::child_restarts_max));
  const auto on_failure = declared["onFailure"].text_or("compensate");
  if (on_failure == "continue")
    child.on_failure = sagas::child_failure::proceed;
  else if (on_failure == "escalate")
    child.on_failure = sagas::child_failure::escalate;
  else if (on_failure != "compensate")
    declared["onFailure"].reject("must be compensate, continue or escalate");
  const auto on_parent_end = declared["onParentEnd"].text_or("cancelIfCompensated");
  if (on_parent_end == "cancel")
    child.on_parent_end = sagas::parent_end::cancel;
  else if (on_parent_end == "abandon")
    child.on_parent_end = sagas::parent_end::abandon;
  else if (on_parent_end != "cancelIfCompensated")
    declared["onParentEnd"].reject("must be cancelIfCompensated, cancel or abandon");
  child.waits = !declared["wait"] || declared["wait"].flag();
  return child;
}

sagas::call read_saga_call(const catalog& known, const json_value& declared, std::string_view kind, bool with_body) {
  const auto saga = declared["saga"].text(), id = declared["id"].text();
  if (with_body) declared.take(known.find_saga(saga));
  const auto send = [&](auto command) {
    return sagas::to<sagas::run::contract>(sagas::saga_id(saga, id), std::move(command));
  };
  if (kind == "cancel") return send(sagas::run::cancel{declared["reason"].text_or("")});
  if (kind == "signal")
    return send(sagas::run::receive{signal_name(declared["name"]), declared["payload"].text_or("")});
  sagas::call start{sagas::call::target::saga, saga, id, declared["input"] ? declared["input"].json() : "{}"};
  start.body_is_json = true;
  start.child = read_supervision(declared);
  if (const auto owner = declared["owner"]) start.owner = owner.text();
  if (const auto signal = declared["signal"])
    start.signal = sagas::call::named_signal{signal_name(signal["name"]), signal["payload"].text_or("")};
  return start;
}

/// A replayed call needs only its target.
sagas::call read_call(const catalog& known, const json_value& declared, bool with_body) {
  declared.allow_only({"kind",    "type",    "id",       "command",   "fields",      "query", "service", "method",
                       "path",    "headers", "body",     "saga",      "input",       "owner", "signal",  "name",
                       "payload", "reason",  "restarts", "onFailure", "onParentEnd", "wait"});
  const auto kind = declared["kind"].text();
  if (kind == "command" || kind == "state") return read_entity_call(known, declared, kind == "command", with_body);
  if (kind == "http") return read_http_call(declared);
  if (kind == "saga" || kind == "signal" || kind == "cancel") return read_saga_call(known, declared, kind, with_body);
  if (kind == "code") return {sagas::call::target::code, declared["name"].text(), {}, {}};
  if (kind != "query") declared["kind"].reject("must be command, state, query, http, saga, signal, cancel or code");
  sagas::call call{sagas::call::target::query, declared["query"].text(), {}, {}};
  if (const auto* const query = with_body ? declared.take(known.find_query(call.name)) : nullptr)
    set_body(call, message_from(query->parameters(), declared["fields"].node()), declared["fields"]);
  return call;
}

/// Never 0, which means no limit.
timestamp read_until(const json_value& until, timestamp now) {
  until.allow_only({"afterMs", "at", "rule", "zone"});
  timestamp end;
  if (const auto span = until["afterMs"])
    end = now + std::chrono::milliseconds{span.integer(-duration_ms_max, duration_ms_max)};
  else if (const auto rule = until["rule"])
    end = until.take(sagas::schedule::next_time(rule.text(), until["zone"].text_or(""), now));
  else
    end = until.take(parse_rfc3339(until["at"].text()));
  return std::max(end, timestamp{1});
}

/// What a replay must repeat of a step.
sagas::step_request read_step_identity(const catalog& known, const json_value& declared, bool with_bodies) {
  declared.allow_only({"source", "name", "calls", "compensations", "returnsFaults", "attempts", "timeoutMs",
                       "attemptTimeoutMs", "maxConcurrency", "signals", "until", "callback", "pointOfNoReturn", "race",
                       "compensationAccepts", "retryDelayMs", "retryDelayMaxMs", "heartbeatTimeoutMs"});
  sagas::step_request step{.source = declared["source"].text_or("")};
  for (const auto& call : declared["calls"].elements()) step.calls.push_back(read_call(known, call, with_bodies));
  for (const auto& signal : declared["signals"].elements()) step.signals.push_back(signal_name(signal));
  if (const auto signals = declared["signals"]; signals && step.signals.empty()) signals.reject("must not be empty");
  if (declared["until"]) step.until = timestamp{1};
  if (const auto signal = declared["callback"]) step.callback = signal_name(signal);
  step.point_of_no_return = declared["pointOfNoReturn"].flag();
  step.race = declared["race"].flag();
  return step;
}

sagas::call read_compensation(const catalog& known, const json_value& declared) {
  if (declared["kind"].text() != "fromResult") return read_call(known, declared, true);
  declared.allow_only({"kind"});
  return sagas::compensation_from_result();
}

std::optional<sagas::retry_policy> read_retry(const json_value& declared, const run_outline& run) {
  const auto attempts = declared["attempts"], first = declared["retryDelayMs"], longest = declared["retryDelayMaxMs"];
  if (!attempts && !first && !longest) return std::nullopt;
  auto retry = run.past_point_of_no_return ? sagas::default_undo_retry : sagas::default_retry;
  if (attempts) retry.attempts_max = static_cast<std::uint32_t>(attempts.integer(1, step_attempts_max));
  if (first) retry.first = duration_of(first);
  retry.longest = longest ? duration_of(longest) : std::max(retry.longest, retry.first);
  if (first && retry.longest < retry.first) longest.reject("must not be less than retryDelayMs");
  return retry;
}

sagas::step_request read_new_step(const catalog& known, const json_value& declared, const run_outline& run) {
  auto step = read_step_identity(known, declared, true);
  step.name = declared["name"].text_or("");
  step.returns_faults = declared["returnsFaults"].flag() || step.race;
  for (const auto& call : declared["compensations"].elements()) {
    // A call that is never sent needs no compensation, which often has the same invalid ID.
    const auto index = step.compensations.size();
    const bool never_sent = index < step.calls.size() && step.calls[index].fault != nullptr;
    const auto& added = step.compensations.emplace_back(
        call && !never_sent ? std::optional(read_compensation(known, call)) : std::nullopt);
    if (added && added->fault) call.reject(describe(*added->fault));
    if (added && run.past_point_of_no_return) call.reject("a step after the point of no return cannot be compensated");
  }
  step.accepted_codes = declared["compensationAccepts"].texts();
  step.retry = read_retry(declared, run);
  step.retry_sets_only_delays = step.retry && !declared["attempts"];
  step.heartbeat_timeout = duration_of(declared["heartbeatTimeoutMs"]);
  step.timeout = duration_of(declared["timeoutMs"]);
  step.attempt_timeout = duration_of(declared["attemptTimeoutMs"]);
  if (const auto count = declared["maxConcurrency"])
    step.max_concurrency = static_cast<std::uint16_t>(count.integer(1, sagas::calls_per_step_max));
  if (const auto until = declared["until"]) step.until = read_until(until, run.now);
  return step;
}

sagas::workflow_decision read_end(const json_value& response, const schema::struct_type& input) {
  if (const auto rejected = response["rejected"])
    return sagas::workflow_rejection{rejected["code"].text(), rejected["message"].text_or("")};
  if (const auto next = response["continued"]) {
    next.take(message_from(input, next.node()));
    return sagas::workflow_continuation{next.take(checked_input(input, next.json()))};
  }
  const auto returned = response["returned"];
  returned.allow_only({"output"});
  return sagas::workflow_result{returned["output"] ? returned["output"].json() : ""};
}

/// A string that holds JSON; empty if it is absent.
std::string json_in_text(const json_value& value) {
  auto text = value.text_or("");
  if (!value) return text;
  if (const auto parsed = schema::json_tape::parse(text); !parsed) value.reject(describe(parsed.error()));
  return text;
}

std::string limited_message(std::string_view text) {
  return schema::valid_prefix(text, message_to_client_size_bytes_max);
}

sagas::run::update read_update(const json_value& declared, sagas::replay& replay) {
  declared.allow_only({"status", "attributes", "participants", "responses", "patches"});
  if (const auto status = declared["status"]) replay.publish(json_in_text(status));
  for (const auto& [name, value] : declared["attributes"].members()) replay.set_attribute(name, value.text());
  for (const auto& [user, signals] : declared["participants"].members()) {
    sagas::run::participant participant{user, {}};
    for (const auto& signal : signals.elements()) participant.signals.push_back(signal_name(signal));
    replay.admit(std::move(participant));
  }
  for (const auto& element : declared["responses"].elements()) {
    element.allow_only({"request", "result", "rejected"});
    sagas::run::response response{element["request"].text(), json_in_text(element["result"]), {}};
    if (const auto rejected = element["rejected"])
      response.fault =
          sagas::to_fault({error_kind::conflict, rejected["code"].text(), rejected["message"].text_or("")}, {});
    replay.respond(std::move(response));
  }
  auto update = replay.update();
  update.patches = declared["patches"].texts();
  return update;
}

error read_step_rejection(const json_value& rejected) {
  rejected.allow_only({"code", "message", "kind", "forNow"});
  const auto kind = rejected["kind"].text_or("conflict");
  if (kind != "conflict" && kind != "not_found" && kind != "forbidden" && kind != "invalid")
    rejected["kind"].reject("must be conflict, not_found, forbidden or invalid");
  const auto code = rejected["code"].text();
  if (code.empty()) rejected["code"].reject("must not be empty");
  return {rejected["forNow"].flag() ? error_kind::unavailable : error_kind_from(kind), code,
          limited_message(rejected["message"].text_or(code))};
}

error read_execution_failure(const json_value& response) {
  if (const auto rejected = response["rejected"]) return read_step_rejection(rejected);
  if (const auto thrown = response["threw"])
    return {error_kind::unavailable, "code_failed", limited_message(thrown.text())};
  if (const auto cause = response["unrecordable"])
    return {error_kind::internal, "code_result_invalid",
            "the code has run, but its result cannot be recorded: " + limited_message(cause.text()) +
                "; correct the code and redrive, or supply a result"};
  if (const auto cause = response["failed"]) return code_step_diverged(cause.text());
  if (response["busy"].flag())
    return {error_kind::overloaded,
            "handler_busy",
            "the handler runs its maximum number of code steps",
            {},
            runtime::passing_retry_after_ms};
  if (!response["unknown"].flag())
    response.reject("must have one of running, ended, rejected, threw, unrecordable, unknown, busy and failed");
  return {error_kind::unavailable, "code_lost",
          "the handler no longer knows this attempt; it has restarted, or another process has received the request"};
}

}  // namespace

result<sagas::workflow_decision> read_decision(const catalog& known, const schema::struct_type& input,
                                               const run_outline& run, const schema::json_node& node) {
  json_fault fault;
  const json_value response(node, fault);
  auto source = response["step"] ? response["step"]["source"].text_or("") : response["source"].text_or("");
  const auto invalid = [&] {
    return failure(error_kind::internal, "handler_answer_invalid", "the handler's response is invalid",
                   (source.empty() ? "" : source + ": ") + fault.value_or(""));
  };
  response.allow_only({"id", "replayed", "source", "step", "returned", "continued", "rejected", "failed", "update"});
  int decisions = 0;
  for (const auto* name : {"step", "returned", "continued", "rejected", "failed"}) decisions += response[name] ? 1 : 0;
  if (decisions != 1) response.reject("must have one of step, returned, continued, rejected and failed");
  const auto replayed = response["replayed"].elements();
  if (replayed.size() > run.state.history.size()) response["replayed"].reject("has more steps than the history");

  // A function that diverges gets outcomes that it does not expect, so divergence explains a failure too.
  sagas::replay replay;
  for (const auto& declared : replayed) {
    const auto step = read_step_identity(known, declared, false);
    if (fault) return invalid();
    BV_TRY(replay.next(run.state, step));
  }
  if (const auto failed = response["failed"]) return failure(handler_failure(failed.text()));
  if (fault) return invalid();
  BV_TRY(replay.finish(run.state, source));
  auto decision = response["step"] ? read_new_step(known, response["step"], run) : read_end(response, input);
  if (const auto update = response["update"])
    std::visit([&](auto& decided) { decided.update = read_update(update, replay); }, decision);
  if (fault) return invalid();
  return decision;
}

result<execution_report> read_execution(const schema::json_node& node) {
  json_fault fault;
  const json_value response(node, fault);
  response.allow_only({"id", "running", "ended", "rejected", "threw", "unrecordable", "unknown", "busy", "failed"});
  execution_report report;
  std::optional<error> failed;
  if (const auto running = response["running"]) {
    constexpr auto count_max = std::numeric_limits<std::int64_t>::max();
    running.allow_only({"elapsedMs", "heartbeats", "heartbeat"});
    report.elapsed = std::chrono::milliseconds{running["elapsedMs"].integer(0, duration_ms_max)};
    report.progress.heartbeats = static_cast<std::uint64_t>(running["heartbeats"].integer(0, count_max));
    report.progress.heartbeat = json_in_text(running["heartbeat"]);
  } else if (const auto ended = response["ended"]) {
    ended.allow_only({"result"});
    report.progress = {.has_ended = true, .result = json_in_text(ended["result"])};
  } else {
    failed = read_execution_failure(response);
  }
  if (fault)
    return failure(error_kind::internal, "handler_answer_invalid", "the handler's response is invalid", *fault);
  if (failed) return failure(*std::move(failed));
  return report;
}

error code_step_diverged(std::string_view cause) {
  return {error_kind::internal, "saga_diverged",
          "the function no longer reaches its code step: " + limited_message(cause) +
              "; restore the function, declare the change as a new version, then redrive"};
}

result<std::string> checked_input(const schema::struct_type& type, std::string_view json) {
  BV_ASSIGN(const auto message, schema::to_message(type, json));
  BV_ASSIGN(auto whole, schema::to_json(type, message));
  // The engine applies the configured limit when it stores an input.
  if (whole.size() <= sagas::configurable_payload_size_bytes_max) return whole;
  return failure(
      error_kind::invalid, "too_long",
      "a saga's input must not exceed " + std::to_string(sagas::configurable_payload_size_bytes_max) + " bytes");
}

std::string signal_name(const json_value& name) {
  auto text = name.text();
  if (!sagas::run::validate(sagas::run::receive{text, {}}))
    name.reject("a signal's name has 1 to 64 letters, digits and . _ -");
  return text;
}

duration duration_of(const json_value& milliseconds) {
  return std::chrono::milliseconds{milliseconds ? milliseconds.integer(1, duration_ms_max) : 0};
}

}  // namespace bv::remote
