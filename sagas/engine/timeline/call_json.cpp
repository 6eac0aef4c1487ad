#include "sagas/engine/timeline/call_json.hpp"

#include <algorithm>
#include <array>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/message.hpp"
#include "base/schema/restricted/redaction.hpp"
#include "base/schema/vocabulary.hpp"
#include "base/schema/wire_layout.hpp"
#include "base/text/base64.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/timeline/redaction.hpp"
#include "sagas/engine/timeline/step_calls.hpp"

namespace bv::sagas {
namespace {

/// By call::target.
constexpr std::array<std::string_view, 9> call_kind_names{"command", "service", "saga",  "saga_end", "saga_cancel",
                                                          "http",    "query",   "state", "code"};

std::string json_string(std::string_view text) {
  std::string json;
  schema::append_json_string(json, text);
  return json;
}

/// JSON stays as it is, other text becomes a string, and binary data becomes {"base64": "..."}.
std::string body_json(bytes_view body) {
  if ((body.starts_with('{') || body.starts_with('[')) && schema::json_tape::parse(body)) return std::string(body);
  if (schema::is_plain_text(body)) return json_string(without_callback_secrets(bytes(body)));
  return R"({"base64":")" + to_base64(without_callback_secrets(bytes(body))) + "\"}";
}

/// Completes a JSON object with the headers and the body of an HTTP message.
std::string http_json(std::string json, const std::vector<http_header>& headers, bytes_view body) {
  const auto add = [&](std::string_view name, const std::string& value) {
    json.append(json.back() == '{' ? "" : ",").append(json_string(name)).append(":").append(value);
  };
  if (!headers.empty()) {
    add("headers", "{");
    for (const auto& header : headers)
      add(header.name, json_string(is_credential_header(header.name) ? redacted_text : header.value));
    json += '}';
  }
  if (!body.empty()) add("body", body_json(body));
  return json + "}";
}

result<void> render_http(const call& request, const run::outcome* outcome, saga_timeline::bv_saga_call& shown) {
  http_request sent;
  BV_TRY(decode(request.body, sent));
  shown.action = without_callback_secrets(sent.method + " " + sent.path);
  if (!sent.headers.empty() || !sent.body.empty()) shown.request = http_json("{", sent.headers, sent.body);
  if (!outcome || outcome->body.empty()) return {};
  http_response received;
  BV_TRY(decode(outcome->body, received));
  shown.response = http_json(R"({"status":)" + std::to_string(received.status), received.headers, received.body);
  return {};
}

bool has_restricted_input(const definition& saga) {
  return saga.input_type && schema::needs_redaction(saga.input_type(), {}, false);
}

result<const schema::field*> command_in(const schema::aggregate_contract& contract, bytes_view message) {
  const schema::field* member = nullptr;
  BV_TRY(schema::read_message(message, [&](capnp::MessageReader& reader) {
    member = &schema::member_of(contract.command_root(), reader.getRoot<capnp::AnyStruct>());
  }));
  return member;
}

}  // namespace

const schema::aggregate_contract* call_catalog::aggregate(std::string_view name) const {
  const auto found = std::ranges::find(aggregates, name, &schema::aggregate_contract::name);
  return found == aggregates.end() ? nullptr : *found;
}

const schema::query_contract* call_catalog::query(std::string_view name) const {
  const auto found = std::ranges::find(queries, name, &schema::query_contract::name);
  return found == queries.end() ? nullptr : *found;
}

result<void> check_query_scope(const schema::query_contract& query, const runtime::asking& caller) {
  const auto scope = query.scope() + schema::vocabulary::for_anybodys;
  if (caller.has_scope(scope)) return {};
  return failure(error_kind::forbidden, "scope_missing",
                 "the results of " + query.name() + " require the scope " + scope);
}

call_renderer::call_renderer(const call_catalog& catalog, const runtime::asking& caller, std::string_view tenant,
                             const definition* saga)
    : catalog_(catalog),
      caller_(caller),
      tenant_(tenant),
      hides_untyped_bodies_(saga && saga->input_type &&
                            (saga->input_type().restrictions() & schema::restriction::secret) != 0 &&
                            !caller.has_scope(schema::secret_fields_scope)) {}

result<bytes> call_renderer::opened(const schema::struct_type& type, bytes_view message, bool decrypts) const {
  // Without an index of retractions, every field that can be retracted counts as retracted.
  const schema::redaction rules{
      .visible = {.secret = caller_.has_scope(schema::secret_fields_scope),
                  .retracted = caller_.has_scope(schema::retracted_fields_scope)},
      .open = decrypts ? caller_.open : nullptr,
      .may_read_source = [&](std::string_view source) { return caller_.may_read_source(source); }};
  bytes shown(message);
  BV_TRY(schema::redact(type, shown, rules));
  return shown;
}

result<std::string> call_renderer::input_json(const definition& saga, bytes_view input) const {
  if (!has_restricted_input(saga)) return saga.input_to_json(input);
  const auto* const type = &saga.input_type();
  BV_ASSIGN(const auto message, schema::is_plain_text(input) ? schema::to_message(*type, input) : bytes(input));
  // Personal fields stay encrypted, because the caller may be unable to read the entity that they come from.
  BV_ASSIGN(const auto shown, opened(*type, message, false));
  return schema::to_json(*type, shown, schema::instants::milliseconds);
}

/// Binary data may be a message with secret fields.
std::string call_renderer::untyped_json(bytes_view body) const {
  if (schema::is_plain_text(body) || caller_.has_scope(schema::secret_fields_scope)) return body_json(body);
  return R"({"sizeBytes":)" + std::to_string(body.size()) + "}";
}

result<std::string> call_renderer::message_json(const schema::struct_type& type, bytes_view message) const {
  BV_ASSIGN(const auto plain, opened(type, message));
  return schema::to_json(type, plain, schema::instants::milliseconds);
}

result<void> call_renderer::render_entity(const call& request, const run::outcome* outcome,
                                          saga_timeline::bv_saga_call& shown) {
  const auto* contract = catalog_.aggregate(request.name);
  if (!contract) return failure(error_kind::not_found, "unknown_type", "this node has no type '" + request.name + "'");
  const schema::field* command = nullptr;
  if (request.to == call::target::entity) {
    BV_ASSIGN(command, command_in(*contract, request.body));
    shown.action = command->name;
  }
  BV_ASSIGN(const auto entity, entity_key::make(tenant_, request.name, request.id));
  BV_TRY(caller_.check_read(entity));
  if (command) {
    BV_ASSIGN(const auto plain, opened(contract->command_root(), request.body));
    std::string json;
    BV_TRY(schema::append_member_json(json, contract->command_root(), static_cast<std::uint16_t>(command->ordinal),
                                      plain, schema::instants::milliseconds));
    shown.request = std::move(json);
  }
  if (!outcome || outcome->fault || (command && outcome->version == 0)) return {};
  auto json = R"({"version":)" + std::to_string(outcome->version);
  if (command) {
    json += R"(,"events":[)";
    for (const auto& event : outcome->events) {
      BV_ASSIGN(const auto event_json, message_json(contract->event_root(), event));
      json.append(json.back() == '[' ? "" : ",").append(event_json);
    }
    json += ']';
  } else if (outcome->version > 0) {
    BV_ASSIGN(const auto state_json, message_json(contract->state(), outcome->body));
    json.append(R"(,"state":)").append(state_json);
  }
  shown.response = json + "}";
  return {};
}

result<void> call_renderer::render_query(const call& request, const run::outcome* outcome,
                                         saga_timeline::bv_saga_call& shown) {
  const auto* query = catalog_.query(request.name);
  if (!query) return failure(error_kind::not_found, "unknown_query", "this node has no query '" + request.name + "'");
  BV_TRY(check_query_scope(*query, caller_));
  BV_ASSIGN(shown.request, message_json(query->parameters(), request.body));
  if (!outcome || outcome->fault) return {};
  BV_ASSIGN(shown.response, message_json(query->answer(), outcome->body));
  return {};
}

result<void> call_renderer::render_bodies(const call& request, const run::outcome* outcome,
                                          saga_timeline::bv_saga_call& shown) {
  if (request.fault) return failure(*request.fault);
  switch (request.to) {
    case call::target::entity:
    case call::target::state: return render_entity(request, outcome, shown);
    case call::target::query: return render_query(request, outcome, shown);
    case call::target::http: return render_http(request, outcome, shown);
    case call::target::saga:
      if (const auto* saga = catalog_.sagas.find(request.name); !saga && !request.body.empty()) {
        return failure(error_kind::not_found, "saga_definition_unknown",
                       "this node has no saga '" + request.name + "'");
      } else if (saga && saga->input_to_json && (!request.body_is_json || has_restricted_input(*saga))) {
        BV_ASSIGN(shown.request, input_json(*saga, request.body));
      }
      break;
    case call::target::code:
      if (outcome && !outcome->body.empty())
        shown.response = schema::json_tape::parse(outcome->body) ? outcome->body : untyped_json(outcome->body);
      return {};
    case call::target::service:
    case call::target::saga_end:
    case call::target::saga_cancel: break;
  }
  if (!shown.request && !request.body.empty()) shown.request = untyped_json(request.body);
  if (outcome && !outcome->body.empty()) shown.response = untyped_json(outcome->body);
  if (outcome && !outcome->name.empty())
    shown.response = R"({"status":)" + json_string(outcome->name) +
                     (outcome->body.empty() ? "" : R"(,"output":)" + untyped_json(outcome->body)) + "}";
  return {};
}

bool call_renderer::admit(std::optional<std::string>& json) {
  if (!json) return true;
  const bool fits = size_bytes_ + json->size() <= page_size_bytes_max;
  if (fits) size_bytes_ += json->size();
  json = fits ? std::optional(without_callback_secrets(*std::move(json))) : std::nullopt;
  return fits;
}

saga_timeline::bv_saga_call call_renderer::render(const call& request, const run::outcome* outcome) {
  saga_timeline::bv_saga_call shown;
  shown.kind = call_kind_names.at(static_cast<std::size_t>(request.to));
  shown.target = entity_of(request);
  if (shown.target.empty()) shown.target = request.name;
  if (outcome && outcome->fault) shown.fault = without_callback_secrets(*outcome->fault);
  if (const auto rendered = render_bodies(request, outcome, shown); !rendered) shown.omitted = rendered.error().message;
  const bool is_untyped = request.to == call::target::http || request.to == call::target::code;
  if (hides_untyped_bodies_ && is_untyped && (shown.request || shown.response)) {
    shown.request = shown.response = std::nullopt;
    shown.omitted =
        "the run's input has a secret field, so bodies require the scope " + std::string(schema::secret_fields_scope);
  }
  const auto exceeds_page = [](const auto& json) { return json && json->size() > page_size_bytes_max; };
  const bool is_too_large = exceeds_page(shown.request) || exceeds_page(shown.response);
  const bool request_fits = admit(shown.request);
  if (!admit(shown.response) || !request_fits)
    shown.omitted = is_too_large ? "it exceeds " + std::to_string(page_size_bytes_max) + " bytes"
                                 : "the page is full; request fewer entries";
  return shown;
}

std::optional<std::string> call_renderer::input(std::string_view definition, std::uint32_t version, bytes_view input) {
  const auto* saga = catalog_.sagas.find(definition, version);
  std::optional<std::string> json;
  if (saga && saga->input_to_json)
    if (auto converted = input_json(*saga, input)) json = *std::move(converted);
  admit(json);
  return json;
}

std::optional<std::string> call_renderer::payload(bytes_view text) {
  std::optional<std::string> json;
  if (!text.empty()) json = schema::json_tape::parse(text) ? std::string(text) : body_json(text);
  admit(json);
  return json;
}

}  // namespace bv::sagas
