#include "protocols/edge/sagas/run_summary.hpp"

#include <algorithm>

#include "base/schema/json/json_tape.hpp"
#include "base/schema/sagas/saga.hpp"
#include "protocols/edge/json_text.hpp"

namespace bv::edge {
namespace {

/// The fault of a call names its step, and the engine's own faults have other kinds or causes.
bool is_workflow_rejection(const sagas::run::state& run) {
  return run.is_workflow && run.cause == sagas::run::cause::failure && run.status != sagas::run::status::parked &&
         run.status != sagas::run::status::discarded && run.fault->step.empty() &&
         run.fault->kind == to_string(error_kind::conflict);
}

std::string attributes_json(const sagas::run::state& run) {
  std::string json = "{";
  for (const auto& [name, value] : run.attributes) {
    if (json.size() > 1) json += ',';
    schema::append_json_string(json, name);
    schema::append_json_string(json += ':', value);
  }
  return json + '}';
}

}  // namespace

bool has_run_ended(const sagas::run::state& run) {
  using enum sagas::run::status;
  return run.status == completed || run.status == compensated || run.status == cancelled || run.status == discarded;
}

bool is_run_reader(const sagas::run::state& run, std::span<const std::string> principals) {
  return std::ranges::any_of(principals, [&](const std::string& principal) {
    return (run.owner_can_read && run.owner == principal) ||
           std::ranges::count(run.participants, principal, &sagas::run::participant::user) > 0;
  });
}

std::string workflow_json(std::string_view text) {
  if (text.empty()) return "null";
  std::string json;
  if (!schema::json_tape::parse(text)) {
    schema::append_json_string(json, text);
    return json;
  }
  json = text;
  // In valid JSON, a line break can only stand between two tokens.
  std::ranges::replace_if(
      json, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return json;
}

run_summary summarize_run(std::string_view id, const sagas::run::state& run, bool with_attributes) {
  using enum sagas::run::status;
  json_text json;
  json.open('{').text("id", id).text("definition", run.definition).text("status", to_string(run.status));
  json.flag("ended", has_run_ended(run));
  if (run.published) json.raw("published", workflow_json(*run.published));
  if (run.output) json.raw("output", workflow_json(*run.output));
  json.open('[', "unreadSignals");
  for (const auto& signal : run.signals) json.text({}, signal.name);
  json.close(']');
  // A run that has been redriven can still have the fault that parked it.
  if (run.fault && run.status != running && run.status != completed) {
    json.open('{', "failure").text("code", run.fault->code);
    if (is_workflow_rejection(run)) json.text("message", run.fault->message);
    json.close('}');
  }
  if (with_attributes) json.raw("attributes", attributes_json(run));
  return {json.close('}').take(), has_run_ended(run), run.status == parked};
}

}  // namespace bv::edge
