// The handler runs the function from its start for every decision. It reports the targets of the steps that it has
// replayed, and the node compares them with the stored ones, so a handler needs no knowledge of signatures.
#include "tools/server/remote/remote_workflow.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/schema/tombstone.hpp"
#include "base/schema/validation.hpp"
#include "base/text/base64.hpp"
#include "base/trace_context.hpp"
#include "protocols/edge/json_text.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::remote {
namespace {

constexpr std::int64_t duration_ms_max = std::chrono::milliseconds{std::chrono::years{100}}.count();
constexpr std::int64_t step_attempts_max = 10'000;

// From the history to the handler

result<void> write_response(edge::json_text& out, bytes_view encoded) {
  sagas::http_response response;
  if (!decode(encoded, response))
    return failure(error_kind::internal, "malformed_message", "a stored HTTP response cannot be read");
  std::map<std::string, std::string> headers;
  for (const auto& [name, value] : response.headers) {
    auto& joined = headers[name];
    joined.append(joined.empty() ? "" : ", ").append(value);
  }
  std::string members;
  for (const auto& [name, value] : headers) {
    schema::append_json_string(members.append(members.empty() ? "" : ","), name);
    schema::append_json_string(members += ':', value);
  }
  out.number("status", response.status).raw("headers", "{" + members + "}").text("body", response.body);
  if (!schema::is_utf8(response.body)) out.text("bodyBase64", to_base64(response.body));
  return {};
}

result<void> write_value(edge::json_text& out, const catalog& known, const sagas::run::stored_call& call,
                         const sagas::run::outcome& outcome) {
  using kind = sagas::run::call_kind;
  constexpr auto exact = schema::instants::exact;
  if (call.kind == kind::query) {
    BV_ASSIGN(const auto* query, known.find_query(call.name));
    return out.message("value", query->answer(), outcome.body, exact);
  }
  if (call.kind == kind::state) {
    BV_ASSIGN(const auto* aggregate, known.find_aggregate(call.name));
    if (outcome.version > 0 && !schema::is_gone(aggregate->contract(), outcome.body))
      return out.message("value", aggregate->state(), outcome.body, exact);
    out.raw("value", "null");
  } else if (call.kind == kind::entity) {
    BV_ASSIGN(const auto* aggregate, known.find_aggregate(call.name));
    out.open('{', "value").number("version", outcome.version);
    if (!outcome.events_unavailable) {
      out.open('[', "events");
      for (const auto& event : outcome.events) BV_TRY(out.message({}, aggregate->event(), event, exact));
      out.close(']');
    }
    out.close('}');
  } else if (call.kind == kind::http) {
    BV_TRY(write_response(out.open('{', "value"), outcome.body));
    out.close('}');
  } else if (call.kind == kind::saga && !outcome.body.empty()) {
    BV_TRY(schema::json_tape::parse(outcome.body));
    out.raw("value", outcome.body);
  }
  return {};
}

result<std::string> record_json(const catalog& known, const sagas::run::step_record& record, timestamp ended) {
  const auto& plan = record.plan;
  edge::json_text out;
  out.open('{').text("at", to_rfc3339(ended)).open('[', "outcomes");
  for (std::size_t index = 0; index < record.outcomes.size(); ++index) {
    const auto& outcome = record.outcomes[index];
    const auto* const call = index < plan.calls.size() ? &plan.calls[index] : nullptr;
    out.open('{');
    if (const auto& fault = outcome.fault) {
      out.open('{', "fault").text("kind", fault->kind).text("code", fault->code).text("message", fault->message);
      if (call && call->kind == sagas::run::call_kind::http && !outcome.body.empty())
        BV_TRY(write_response(out, outcome.body));
      out.close('}');
    } else if (call) {
      BV_TRY(write_value(out, known, *call, outcome));
    } else if (!plan.callback.empty()) {
      out.text("value", outcome.body);
    } else if (outcome.name.empty()) {
      out.raw("value", "null");
    } else {
      out.open('{', "value").text("name", outcome.name).text("payload", outcome.body).close('}');
    }
    out.close('}');
  }
  return out.close(']').close('}').take();
}

// From the handler to the engine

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
  if (const auto owner = declared["owner"]) start.owner = owner.text();
  if (const auto signal = declared["signal"])
    start.signal = sagas::call::named_signal{signal_name(signal["name"]), signal["payload"].text_or("")};
  return start;
}

/// A replayed call needs only its target.
sagas::call read_call(const catalog& known, const json_value& declared, bool with_body) {
  declared.allow_only({"kind", "type", "id", "command", "fields", "query", "service", "method", "path", "headers",
                       "body", "saga", "input", "owner", "signal", "name", "payload", "reason"});
  const auto kind = declared["kind"].text();
  if (kind == "command" || kind == "state") return read_entity_call(known, declared, kind == "command", with_body);
  if (kind == "http") return read_http_call(declared);
  if (kind == "saga" || kind == "signal" || kind == "cancel") return read_saga_call(known, declared, kind, with_body);
  if (kind != "query") declared["kind"].reject("must be command, state, query, http, saga, signal or cancel");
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
                       "attemptTimeoutMs", "maxConcurrency", "signals", "until", "callback", "pointOfNoReturn"});
  sagas::step_request step{.source = declared["source"].text_or("")};
  for (const auto& call : declared["calls"].elements()) step.calls.push_back(read_call(known, call, with_bodies));
  for (const auto& signal : declared["signals"].elements()) step.signals.push_back(signal_name(signal));
  if (const auto signals = declared["signals"]; signals && step.signals.empty()) signals.reject("must not be empty");
  if (declared["until"]) step.until = timestamp{1};
  if (const auto signal = declared["callback"]) step.callback = signal_name(signal);
  step.point_of_no_return = declared["pointOfNoReturn"].flag();
  return step;
}

/// What the link's thread needs of a run's state.
struct run_outline {
  sagas::run::state state;  ///< has only the signatures, sources and numbers of calls of its history
  timestamp now;
  bool past_point_of_no_return = false;
};

sagas::step_request read_new_step(const catalog& known, const json_value& declared, const run_outline& run) {
  auto step = read_step_identity(known, declared, true);
  step.name = declared["name"].text_or("");
  step.returns_faults = declared["returnsFaults"].flag();
  for (const auto& call : declared["compensations"].elements()) {
    // A call that is never sent needs no compensation, which often has the same invalid ID.
    const auto index = step.compensations.size();
    const bool never_sent = index < step.calls.size() && step.calls[index].fault != nullptr;
    const auto& added = step.compensations.emplace_back(
        call && !never_sent ? std::optional(read_call(known, call, true)) : std::nullopt);
    if (added && added->fault) call.reject(describe(*added->fault));
    if (added && run.past_point_of_no_return) call.reject("a step after the point of no return cannot be compensated");
  }
  if (const auto attempts = declared["attempts"]) {
    step.retry = run.past_point_of_no_return ? sagas::default_undo_retry : sagas::default_retry;
    step.retry->attempts_max = static_cast<std::uint32_t>(attempts.integer(1, step_attempts_max));
  }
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

result<sagas::workflow_decision> read_decision(const catalog& known, const schema::struct_type& input,
                                               const run_outline& run, const schema::json_node& node) {
  json_fault fault;
  const json_value response(&node, "", fault);
  auto source = response["step"] ? response["step"]["source"].text_or("") : response["source"].text_or("");
  const auto invalid = [&] {
    return failure(error_kind::internal, "handler_answer_invalid", "the handler's response is invalid",
                   (source.empty() ? "" : source + ": ") + fault.value_or(""));
  };
  response.allow_only({"id", "replayed", "source", "step", "returned", "continued", "rejected", "failed"});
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
  if (fault) return invalid();
  return decision;
}

class remote_session final : public sagas::workflow_session {
 public:
  remote_session(std::shared_ptr<const remote_function> function, entity_key run, sagas::saga_input input)
      : function_(std::move(function)), run_(std::move(run)), input_(std::move(input)) {}

  void resume(const sagas::run::state& state, sagas::decision_handler done) override {
    if (auto added = add_new_steps(state); !added) return done(failure(added.error()));
    outline_.now = sagas::workflow_time(state, state.history.size());
    edge::json_text out;
    out.open('{').text("op", "resume").text("tenant", run_.tenant()).text("saga", function_->saga);
    out.number("version", function_->version).text("run", run_.id()).number("iteration", state.iteration);
    if (state.owner) out.text("owner", *state.owner);
    if (!state.trace.empty()) out.text("traceparent", traceparent_in(state.trace));
    if (const auto tracestate = tracestate_in(state.trace); !tracestate.empty()) out.text("tracestate", tracestate);
    out.text("startedAt", to_rfc3339(sagas::workflow_time(state, 0)));
    out.raw("input", *static_cast<const std::string*>(input_.get())).raw("history", "[" + history_ + "]");
    const auto& context = function_->context;
    context.ask<sagas::workflow_decision>(
        "the function of " + run_.text(), out.close('}').take(),
        [known = context.known, types = context.types, input = function_->input,
         run = outline_](const schema::json_node& response) { return read_decision(*known, *input, run, response); },
        std::move(done));
  }

 private:
  result<void> add_new_steps(const sagas::run::state& state) {
    auto& outlined = outline_.state.history;
    while (outlined.size() < state.history.size()) {
      const auto& record = state.history[outlined.size()];
      BV_ASSIGN(const auto json,
                record_json(*function_->context.known, record, sagas::workflow_time(state, outlined.size() + 1)));
      history_.append(history_.empty() ? "" : ",").append(json);
      auto& plan = outlined.emplace_back().plan;
      plan.signature = record.plan.signature;
      plan.source = record.plan.source;
      plan.calls.resize(record.plan.calls.size());
      outline_.past_point_of_no_return = outline_.past_point_of_no_return || record.plan.point_of_no_return;
    }
    return {};
  }

  const std::shared_ptr<const remote_function> function_;
  const entity_key run_;
  const sagas::saga_input input_;
  run_outline outline_;
  std::string history_;  ///< the steps of the outline as elements of a JSON array
};

class remote_workflow final : public sagas::workflow {
 public:
  explicit remote_workflow(remote_function function)
      : function_(std::make_shared<const remote_function>(std::move(function))) {}

  std::unique_ptr<sagas::workflow_session> open(const entity_key& run, sagas::saga_input input) const override {
    return std::make_unique<remote_session>(function_, run, std::move(input));
  }
  [[nodiscard]] bool is_remote() const override { return true; }

 private:
  const std::shared_ptr<const remote_function> function_;
};

}  // namespace

std::shared_ptr<const sagas::workflow> make_remote_workflow(remote_function function) {
  return std::make_shared<const remote_workflow>(std::move(function));
}

result<std::string> checked_input(const schema::struct_type& type, std::string_view json) {
  BV_ASSIGN(const auto message, schema::to_message(type, json));
  BV_ASSIGN(auto whole, schema::to_json(type, message));
  if (whole.size() <= sagas::input_size_bytes_max) return whole;
  return failure(error_kind::invalid, "too_long",
                 "a saga's input must not exceed " + std::to_string(sagas::input_size_bytes_max) + " bytes");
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
