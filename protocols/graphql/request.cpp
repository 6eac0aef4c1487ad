#include "protocols/graphql/request.hpp"

#include <utility>

#include "protocols/http/identity.hpp"

namespace bv::graphql {
namespace {

using shape = schema::json_node::type;

/// Null if it is not there, or null.
result<const schema::json_node*> member_of_type(const schema::json_node* object, std::string_view name, shape wanted) {
  const auto* const found = object ? find_member(*object, name) : nullptr;
  if (!found || found->of == shape::null) return nullptr;
  if (found->of == wanted) return found;
  return failure(error_kind::invalid, "bad_request", std::string(name) + " must be " + std::string(describe(wanted)),
                 std::string(name));
}

result<std::optional<std::string_view>> text_in(const schema::json_node* object, std::string_view name) {
  BV_ASSIGN(const auto* const found, member_of_type(object, name, shape::text));
  return found ? std::optional(found->text) : std::nullopt;
}

}  // namespace

result<request> read_request(std::shared_ptr<const schema::json_tape> tape, const schema::json_node& said) {
  if (said.of != shape::object)
    return failure(error_kind::invalid, "bad_request",
                   R"(a request must be one object, {"query": "…"}; batches are not supported)");
  request made{.operation = {.said = std::move(tape)}};
  BV_ASSIGN(made.query, text_in(&said, "query"));
  BV_ASSIGN(const auto id, text_in(&said, "documentId"));
  BV_ASSIGN(const auto name, text_in(&said, "operationName"));
  BV_ASSIGN(made.operation.variables, member_of_type(&said, "variables", shape::object));
  BV_ASSIGN(const auto* const extensions, member_of_type(&said, "extensions", shape::object));
  BV_ASSIGN(const auto* const persisted, member_of_type(extensions, "persistedQuery", shape::object));
  BV_ASSIGN(const auto hash, text_in(persisted, "sha256Hash"));
  BV_ASSIGN(const auto consistency, text_in(extensions, "consistency"));
  BV_ASSIGN(made.wanted, http::consistency_named(consistency, "extensions.consistency"));
  made.traceparent = text_in(extensions, "traceparent").value_or(std::nullopt).value_or("");
  made.tracestate = text_in(extensions, "tracestate").value_or(std::nullopt).value_or("");
  made.document_id = id.value_or("");
  made.hash = hash.value_or("");
  made.operation.name = name.value_or("");
  if (made.query || !made.document_id.empty() || !made.hash.empty()) return made;
  return failure(error_kind::invalid, "bad_request", "the request has no query; try one at /graphiql", "query");
}

result<request> read_request(std::string_view json) {
  BV_ASSIGN(auto parsed, schema::json_tape::parse(json));
  const auto tape = std::make_shared<const schema::json_tape>(std::move(parsed));
  return read_request(tape, tape->root());
}

result<request> read_request(const http::target& where) {
  std::string json = "{";
  for (const std::string name : {"query", "operationName", "documentId", "variables", "extensions"}) {
    BV_ASSIGN(const auto said, where.one(name));
    if (!said || (said->empty() && name != "query")) continue;
    if (!schema::is_utf8(*said)) return schema::not_utf8(name);
    json += (json.size() > 1 ? ",\"" : "\"") + name + "\":";
    if (name != "variables" && name != "extensions") {
      schema::append_json_string(json, *said);
    } else if (const auto whole = schema::json_tape::parse(*said)) {
      json += *said;
    } else {
      return failure(error_kind::invalid, "bad_request", name + ": " + whole.error().message, name);
    }
  }
  return read_request(json += '}');
}

}  // namespace bv::graphql
