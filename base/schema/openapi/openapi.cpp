// https://spec.openapis.org/oas/v3.1.0. The document is put together once, when a node starts.
#include "base/schema/openapi/openapi.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cctype>
#include <vector>

#include "base/schema/json/json_values.hpp"
#include "base/schema/openapi/openapi_fixed.hpp"
#include "base/schema/openapi/openapi_types.hpp"
#include "base/schema/vocabulary.hpp"

namespace bv::schema {
namespace {

namespace json = boost::json;

json::object reference_to(std::string_view part, std::string_view name) {
  return {{"$ref", "#/components/" + std::string(part) + "/" + std::string(name)}};
}

json::object json_content(json::object schema) {
  return {{"application/json", json::object{{"schema", std::move(schema)}}}};
}

void add_all(json::object& to, json::object more) {
  for (auto& one : more) to[one.key()] = std::move(one.value());
}

/// Names in the braces of a path, the entity's {id} left out.
std::vector<std::string> fields_in_path(const route& on) {
  std::vector<std::string> names;
  for (const auto& segment : on.segments)
    if (segment.is_parameter && segment.text != "id") names.push_back(segment.text);
  return names;
}

bool has_id(const route& on) {
  return std::any_of(on.segments.begin(), on.segments.end(),
                     [](const path_segment& one) { return one.is_parameter && one.text == "id"; });
}

class document {
 public:
  explicit document(const openapi_options& options) : options_(options) {}

  /// For all contracts, before the first is added.
  void expect(const aggregate_contract& contract) {
    aggregates_.push_back(&contract);
    schemas_.expect_in_answers(contract.state());
    for (const auto& event : contract.events()) schemas_.expect_in_answers(*event.payload);
  }
  void expect(const query_contract& query) {
    if (!query.answers_file()) schemas_.expect_in_answers(query.answer());
  }

  void add(const aggregate_contract& contract) {
    tags_.push_back(json::object{
        {"name", contract.name()}, {"description", contract.state().doc()}, {"x-domain", contract.domain()}});
    for (std::size_t i = 0; i < contract.state_routes().size(); ++i)
      add_state(contract, contract.state_routes()[i], numbered("get_" + contract.name(), i));
    const route of_actor = actor_route("GET", contract, "");
    add_state(contract, of_actor, "actor_get_" + contract.name());
    add_history(contract);
    if (contract.name() == "saga") add_all(paths_, json::parse(run_paths()).as_object());
    for (const auto& command : contract.commands()) {
      if (command.internal) continue;
      for (std::size_t i = 0; i < command.routes.size(); ++i)
        add_command(contract, command, command.routes[i], numbered(contract.name() + "_" + command.name, i));
      add_command(contract, command, actor_route("POST", contract, "/" + command.name),
                  "actor_" + contract.name() + "_" + command.name);
    }
    for (const auto& event : contract.events()) add_event(contract, event);
  }

  void add(const query_contract& query) {
    json::array parameters;
    bool names_something = false;
    for (const auto& of : query.parameters().fields()) {
      const bool in_path =
          std::any_of(query.route().segments.begin(), query.route().segments.end(),
                      [&](const path_segment& one) { return one.is_parameter && one.text == of.name; });
      names_something |= in_path;
      parameters.push_back(field_parameter(of, in_path ? "path" : "query"));
    }
    for (const auto* one : {"IfNoneMatch", "Consistency"}) parameters.push_back(reference_to("parameters", one));
    json::object responses{
        {"200", json::object{{"description", "The query result."},
                             {"headers", headers({"ETag"})},
                             {"content", query.answers_file() ? file_content(query)
                                                              : json_content(schemas_.reference(query.answer()))}}}};
    responses["304"] = reference_to("responses", "NotModified");
    add_failures(responses, {"400 Invalid", "401 Unauthenticated", "403 Forbidden", "429 Overloaded", "503 Unavailable",
                             "504 TimedOut"});
    // What the path names may not exist, or not be fit for the question. A declared rejection can have either status.
    if (names_something || !query.rejections().empty()) add_failures(responses, {"404 NotFound", "409 Conflict"});
    auto operation = described(query.name(), "queries", query.doc());
    add_rejections(operation, query.rejections());
    operation["parameters"] = std::move(parameters);
    operation["responses"] = std::move(responses);
    add_access(operation, query.scope() + (query.everybodys() ? vocabulary::for_anybodys : ""), false);
    put(query.route(), std::move(operation));
  }

  std::string finish() {
    json::object event{{"description", "A committed event."}};
    json::array each;
    json::object mapping;
    for (const auto& name : event_names_) {
      each.push_back(reference_to("schemas", name));
      mapping[name] = "#/components/schemas/" + name;
    }
    if (!each.empty()) {
      event["oneOf"] = std::move(each);
      event["discriminator"] = json::object{{"propertyName", "eventType"}, {"mapping", std::move(mapping)}};
    }
    auto components = json::parse(fixed_components()).as_object();
    components.at("parameters").at("EntityId").at("schema").as_object() = {
        {"type", "string"},
        {"minLength", 1},
        {"maxLength", vocabulary::entity_id_size_max},
        {"pattern", "^" + std::string(vocabulary::entity_id_pattern) + "$"}};
    auto schemas = json::parse(fixed_schemas()).as_object();
    schemas["Event"] = std::move(event);
    for (const auto more : {inspection_schemas(), run_schemas()}) add_all(schemas, json::parse(more).as_object());
    add_all(schemas, schemas_.take());
    components["schemas"] = std::move(schemas);
    components["securitySchemes"] = json::object{{scheme(), security_scheme()}};
    for (const auto paths : {fixed_paths(), inspection_paths()}) add_all(paths_, json::parse(paths).as_object());
    const auto fixed = json::parse(fixed_tags()).as_array();
    tags_.insert(tags_.end(), fixed.begin(), fixed.end());
    return json::serialize(json::object{
        {"openapi", "3.1.0"},
        {"info",
         json::object{{"title", options_.title}, {"version", options_.version}, {"description", fixed_description()}}},
        {"servers", json::array{json::object{{"url", "/"}}}},
        {"tags", std::move(tags_)},
        {"paths", std::move(paths_)},
        {"components", std::move(components)},
        {"security", security()}});
  }

 private:
  static std::string numbered(std::string name, std::size_t index) {
    return index == 0 ? name : name + "_" + std::to_string(index + 1);
  }

  static route actor_route(std::string method, const aggregate_contract& contract, const std::string& rest) {
    route made;
    made.method = std::move(method);
    made.path = "/api/actors/" + contract.name() + "/{id}" + rest;
    made.segments = {{true, "id"}};
    return made;
  }

  std::string scheme() const { return options_.users_by_header ? "user" : "token"; }

  json::object security_scheme() const {
    if (options_.users_by_header)
      return {{"type", "apiKey"},
              {"in", "header"},
              {"name", "X-User-Id"},
              {"description", "Development only: the value is not verified."}};
    return {{"type", "http"}, {"scheme", "bearer"}, {"bearerFormat", "JWT"}};
  }

  json::array security() const { return {json::object{{scheme(), json::array()}}}; }

  /// Neither scheme has scopes in OpenAPI's sense, so what the caller must have been granted has a name of its own.
  void add_access(json::object& operation, const std::string& scope, bool owned) const {
    operation["security"] = security();
    operation["x-scope"] = scope;
    if (owned) operation["x-scope-for-others"] = scope + vocabulary::for_anybodys;
  }

  /// For programs, and in the description for people.
  static void add_rejections(json::object& operation, const std::vector<rejection>& all) {
    if (all.empty()) return;
    json::object by_code;
    std::string list = "\n\nRejections:\n";
    for (const auto& [code, why] : all) {
      by_code[code] = why;
      list.append("\n- `").append(code).append("`: ").append(why);
    }
    operation["x-rejections"] = std::move(by_code);
    if (!operation.contains("description")) operation["description"] = "";
    operation["description"].as_string() += list;
  }

  static json::object headers(std::initializer_list<std::string_view> names) {
    json::object all;
    for (const auto one : names) all[one] = reference_to("headers", one);
    return all;
  }

  static json::object file_content(const query_contract& query) {
    json::object content;
    for (const auto& type : query.media_types()) content[type] = json::object();
    if (content.empty()) content["application/octet-stream"] = json::object();  // RFC 2045's name for any file
    return content;
  }

  static json::object described(const std::string& operation_id, const std::string& tag, const std::string& doc) {
    json::object operation{{"operationId", operation_id}, {"tags", json::array{json::string(tag)}}};
    if (!doc.empty())
      operation["summary"] = doc.substr(0, doc.find(". ") == doc.npos ? doc.size() : doc.find(". ") + 1);
    if (!doc.empty()) operation["description"] = doc;
    return operation;
  }

  /// "400 Invalid" stands for the response of that name under that status.
  static void add_failures(json::object& responses, std::initializer_list<std::string_view> all) {
    for (const auto one : all) responses[one.substr(0, 3)] = reference_to("responses", one.substr(4));
    responses["default"] = reference_to("responses", "Failed");
  }

  json::object field_parameter(const field& of, std::string_view in) {
    json::object parameter{{"name", of.name}, {"in", in}, {"required", in == "path" || of.required}};
    if (!of.doc.empty()) parameter["description"] = of.doc;
    parameter["schema"] = schemas_.parameter_schema(of);
    return parameter;
  }

  json::array path_parameters(const route& on, const struct_type* parameters) {
    json::array all;
    if (has_id(on)) all.push_back(reference_to("parameters", "EntityId"));
    for (const auto& name : fields_in_path(on))
      if (const auto* of = parameters ? parameters->find(name) : nullptr) all.push_back(field_parameter(*of, "path"));
    return all;
  }

  void add_state(const aggregate_contract& contract, const route& on, const std::string& operation_id) {
    auto parameters = path_parameters(on, nullptr);
    for (const auto* one : {"IfNoneMatch", "Consistency", "Times"})
      parameters.push_back(reference_to("parameters", one));
    json::object responses{{"200", json::object{{"description", "The state and its version."},
                                                {"headers", headers({"ETag", "Bv-Consistency"})},
                                                {"content", json_content(schemas_.reference(contract.state()))}}}};
    responses["304"] = reference_to("responses", "NotModified");
    add_failures(responses, {"400 Invalid", "401 Unauthenticated", "403 Forbidden", "404 NotFound", "429 Overloaded",
                             "503 Unavailable", "504 TimedOut"});
    auto operation = described(operation_id, contract.name(), contract.state().doc());
    operation["parameters"] = std::move(parameters);
    operation["responses"] = std::move(responses);
    add_access(operation, contract.state_scope(), contract.owned());
    put(on, std::move(operation));
  }

  void add_history(const aggregate_contract& contract) {
    const auto on = actor_route("GET", contract, "/events");
    auto parameters = path_parameters(on, nullptr);
    parameters.push_back(
        json::parse(R"({"name": "after", "in": "query", "schema": {"type": "integer", "minimum": 0, "default": 0},
        "description": "Version after which to begin."})"));
    parameters.push_back(json::parse(R"({"name": "limit", "in": "query",
        "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}})"));
    for (const auto* one : {"Consistency", "Times"}) parameters.push_back(reference_to("parameters", one));
    json::object responses{{"200", json::object{{"description", "Oldest first."},
                                                {"content", json_content(reference_to("schemas", "History"))}}}};
    add_failures(responses, {"400 Invalid", "401 Unauthenticated", "403 Forbidden", "404 NotFound"});
    auto operation =
        described("actor_events_" + contract.name(), contract.name(), "The events of one " + contract.name() + ".");
    operation["parameters"] = std::move(parameters);
    operation["responses"] = std::move(responses);
    add_access(operation, contract.events_scope(), contract.owned());
    put(on, std::move(operation));
  }

  void add_command(const aggregate_contract& contract, const command_type& command, const route& on,
                   const std::string& operation_id) {
    auto operation = described(operation_id, contract.name(), command.doc + sent_by(command));
    add_rejections(operation, command.rejections);
    if (command.sender == sender::sagas) operation["x-sagas-only"] = true;
    auto parameters = path_parameters(on, command.parameters);
    for (const auto* one : {"IdempotencyKey", "IfMatch", "IfNew", "Prefer"})
      parameters.push_back(reference_to("parameters", one));
    operation["parameters"] = std::move(parameters);
    const auto given = fields_in_path(on);
    const bool has_body =
        std::any_of(command.parameters->fields().begin(), command.parameters->fields().end(), [&](const field& of) {
          return !of.drawn && !of.internal && std::find(given.begin(), given.end(), of.name) == given.end();
        });
    if (has_body) {
      const bool required =
          std::any_of(command.parameters->fields().begin(), command.parameters->fields().end(), [&](const field& of) {
            return of.required && std::find(given.begin(), given.end(), of.name) == given.end();
          });
      operation["requestBody"] =
          json::object{{"required", required},
                       {"content", json_content(schemas_.body_schema(*command.parameters, given, is_patch(command)))}};
    }
    auto told = headers({"ETag", "Idempotent-Replayed", "Bv-Leader"});
    if (!on.location.empty()) told["Location"] = reference_to("headers", "Location");
    const auto answered = [&](const char* description, json::array shapes) {
      return json::object{{"description", description},
                          {"headers", told},
                          {"content", json_content(json::object{{"anyOf", std::move(shapes)}})}};
    };
    json::array shapes{receipt_of(command), schemas_.reference(contract.state())};
    const auto* const located = located_route(command);
    const auto* const shown = located ? shown_at(*located, contract, aggregates_) : nullptr;
    json::object responses;
    if (located && !located->saga.empty()) {
      json::array outcome;
      outcome.push_back(schemas_.reference((shown ? *shown : contract).state()));
      if (on.success == 200 && shown) shapes.push_back(outcome.front());
      responses["200"] = answered(
          "With `Prefer: wait`: the saga has ended, successfully or not, and this is the resulting resource.", outcome);
    }
    responses[std::to_string(on.success)] = answered("Accepted and durable.", std::move(shapes));
    add_failures(responses, {"400 Invalid", "401 Unauthenticated", "403 Forbidden", "404 NotFound", "409 Conflict",
                             "412 PreconditionFailed", "413 TooLarge", "415 UnsupportedMediaType", "422 KeyReused",
                             "429 Overloaded", "503 Unavailable", "504 TimedOut"});
    operation["responses"] = std::move(responses);
    add_access(operation, command.scope, contract.owned());
    put(on, std::move(operation));
  }

  static std::string sent_by(const command_type& command) {
    const auto who = [&]() -> std::string_view {
      switch (command.sender) {
        case sender::anybody: return "";
        case sender::operators: return "Only operators may send it.";
        case sender::maker: return "Only the resource's creator and operators may send it.";
        case sender::sagas: break;
      }
      return "Only the platform itself sends it.";
    }();
    return (command.doc.empty() || who.empty() ? "" : " ") + std::string(who);
  }

  /// With what the server made for the command: the id of an order, a refund, a transfer.
  static json::object receipt_of(const command_type& command) {
    json::object properties;
    json::array required;
    for (const auto& of : command.parameters->fields()) {
      if (!of.generated) continue;
      properties[of.name] = json::object{{"type", "string"}};
      required.push_back(json::string(of.name));
    }
    if (required.empty()) return reference_to("schemas", "Receipt");
    return {
        {"allOf", json::array{reference_to("schemas", "Receipt"), json::object{{"type", "object"},
                                                                               {"properties", std::move(properties)},
                                                                               {"required", std::move(required)}}}}};
  }

  void add_event(const aggregate_contract& contract, const event_type& event) {
    auto schema = json::parse(R"({"type": "object", "properties": {
        "eventId": {"type": "string", "description": "Unique; the shard and the offset.", "examples": ["3-1041"]},
        "eventType": {}, "occurredAt": {"type": "string", "format": "date-time"}, "producer": {"type": "string"},
        "traceId": {"type": "string"}, "correlationId": {"type": "string"}, "schemaVersion": {"type": "integer"},
        "tenantId": {"type": "string"}, "partitionKey": {"type": "string", "examples": ["note/alice"]}, "payload": {},
        "actor": {"type": "string", "description": "The principal that caused the event. Present if the entity has an owner and the system did not cause it."},
        "onBehalfOf": {"type": "string", "description": "The customer on whose behalf the actor acted."}},
        "required": ["eventId", "eventType", "occurredAt", "producer", "traceId", "correlationId", "schemaVersion", "tenantId",
                     "partitionKey", "payload"]})")
                      .as_object();
    auto& properties = schema["properties"].as_object();
    properties["eventType"] = json::object{{"const", event.type}};
    properties["schemaVersion"].as_object()["const"] = event.version;
    properties["payload"] = schemas_.reference(*event.payload);
    if (!event.doc.empty()) schema["description"] = event.doc;
    schema["x-aggregate"] = contract.name();
    schemas_.add(event.type, std::move(schema));
    event_names_.push_back(event.type);
  }

  void put(const route& on, json::object operation) {
    auto method = on.method;
    std::transform(method.begin(), method.end(), method.begin(), [](unsigned char c) { return std::tolower(c); });
    auto& path = paths_[on.path];
    if (!path.is_object()) path = json::object();
    path.as_object()[method] = std::move(operation);
  }

  const openapi_options& options_;
  std::vector<const aggregate_contract*> aggregates_;
  component_schemas schemas_;
  json::object paths_;
  json::array tags_;
  std::vector<std::string> event_names_;
};

}  // namespace

std::string openapi_document(std::span<const aggregate_contract* const> aggregates,
                             std::span<const query_contract* const> queries, const openapi_options& options) {
  document made(options);
  for (const auto* one : aggregates) made.expect(*one);
  for (const auto* one : queries) made.expect(*one);
  for (const auto* one : aggregates) made.add(*one);
  for (const auto* one : queries) made.add(*one);
  return made.finish();
}

}  // namespace bv::schema
