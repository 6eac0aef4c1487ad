#include "tools/server/remote/run_history.hpp"

#include <map>

#include "base/schema/tombstone.hpp"
#include "base/schema/validation.hpp"
#include "base/text/base64.hpp"
#include "protocols/edge/json_text.hpp"
#include "sagas/engine/http/http_call.hpp"

namespace bv::remote {
namespace {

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

result<void> write_value(edge::json_text& out, const catalog& known, sagas::run::call_kind called,
                         const std::string& name, const sagas::run::outcome& outcome) {
  using kind = sagas::run::call_kind;
  constexpr auto exact = schema::instants::exact;
  if (called == kind::query) {
    BV_ASSIGN(const auto* query, known.find_query(name));
    return out.message("value", query->answer(), outcome.body, exact);
  }
  if (called == kind::state) {
    BV_ASSIGN(const auto* aggregate, known.find_aggregate(name));
    if (outcome.version > 0 && !schema::is_gone(aggregate->contract(), outcome.body))
      return out.message("value", aggregate->state(), outcome.body, exact);
    out.raw("value", "null");
  } else if (called == kind::entity) {
    BV_ASSIGN(const auto* aggregate, known.find_aggregate(name));
    out.open('{', "value").number("version", outcome.version);
    if (!outcome.events_unavailable) {
      out.open('[', "events");
      for (const auto& event : outcome.events) BV_TRY(out.message({}, aggregate->event(), event, exact));
      out.close(']');
    }
    out.close('}');
  } else if (called == kind::http) {
    BV_TRY(write_response(out.open('{', "value"), outcome.body));
    out.close('}');
  } else if ((called == kind::saga || called == kind::code) && !outcome.body.empty()) {
    BV_TRY(schema::json_tape::parse(outcome.body));
    out.raw("value", outcome.body);
  }
  return {};
}

/// `none` for the targets that a handler cannot call.
sagas::run::call_kind stored_kind_of(sagas::call::target to) {
  using kind = sagas::run::call_kind;
  using target = sagas::call::target;
  switch (to) {
    case target::entity: return kind::entity;
    case target::saga: return kind::saga;
    case target::http: return kind::http;
    case target::query: return kind::query;
    case target::state: return kind::state;
    case target::code: return kind::code;
    default: return kind::none;
  }
}

/// The members of one element of `outcomes`.
result<void> write_outcome(edge::json_text& out, const catalog& known, const sagas::run::step_record& record,
                           std::size_t index) {
  const auto& plan = record.plan;
  const auto& outcome = record.outcomes[index];
  const auto* const call = index < plan.calls.size() ? &plan.calls[index] : nullptr;
  const auto winner = plan.race ? record.outcomes.back().version : 0;
  // The function does not see the calls that have lost a race.
  if (plan.race && call && index + 1 != winner) return {};
  if (const auto& fault = outcome.fault) {
    out.open('{', "fault").text("kind", fault->kind).text("code", fault->code).text("message", fault->message);
    if (call && call->kind == sagas::run::call_kind::http && !outcome.body.empty())
      BV_TRY(write_response(out, outcome.body));
    out.close('}');
  } else if (call) {
    BV_TRY(write_value(out, known, call->kind, call->name, outcome));
  } else if (winner > 0) {
    out.number("winner", winner - 1);
  } else if (!plan.callback.empty()) {
    out.text("value", outcome.body);
  } else if (outcome.name.empty()) {
    out.raw("value", "null");
  } else {
    out.open('{', "value").text("name", outcome.name).text("payload", outcome.body).close('}');
    if (outcome.request && !outcome.request->empty()) out.text("request", *outcome.request);
  }
  return {};
}

}  // namespace

result<std::string> record_json(const catalog& known, const sagas::run::step_record& record, timestamp ended) {
  edge::json_text out;
  out.open('{').text("at", to_rfc3339(ended)).open('[', "outcomes");
  for (std::size_t index = 0; index < record.outcomes.size(); ++index) {
    BV_TRY(write_outcome(out.open('{'), known, record, index));
    out.close('}');
  }
  return out.close(']').close('}').take();
}

result<std::string> compensated_outcomes_json(const catalog& known, const sagas::step_request& step,
                                              const std::vector<sagas::run::outcome>& outcomes) {
  edge::json_text out;
  out.open('[');
  for (std::size_t index = 0; index < step.compensations.size() && index < step.calls.size(); ++index) {
    const auto& compensation = step.compensations[index];
    if (!compensation || !compensation->needs_result || index >= outcomes.size() || outcomes[index].fault) {
      out.raw({}, "null");
      continue;
    }
    const auto& call = step.calls[index];
    BV_TRY(write_value(out.open('{'), known, stored_kind_of(call.to), call.name, outcomes[index]));
    out.close('}');
  }
  return out.close(']').take();
}

}  // namespace bv::remote
