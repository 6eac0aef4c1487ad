// RFC 9457 for Problem; docs of the node's own resources.
#include "protocols/schema/openapi/openapi_fixed.hpp"

namespace bv::schema {

std::string_view fixed_description() {
  return R"(Made from the contracts that this node serves.

- **null** in a field that may be left out counts as left out, which is what many programs send for what is not set. Where leaving a field out acts, as for
  the amount of a refund, null is refused by name; a PATCH takes the value away.
- **Lengths** of texts count characters.
- **Parameters** of the query string that no route knows are passed over.
- **Bodies** may be packed with gzip (`Content-Encoding: gzip`).
- **Ids** of what is made (`orderId`, `transferId` …) may be your own. The same request under the same id is answered as the first time and acts once, as with an
  Idempotency-Key; another one is refused (`id_taken`, 409).
- **`x-scope`** of an operation is what its caller must have been granted, where the node checks that. `x-sagas-only`: no client may send it.
- **`x-refers`** of a field is the type of the entity whose id it has; `x-aggregate` of an event, the type that it happens to.)";
}

std::string_view fixed_tags() {
  return R"json([
  {"name": "queries", "description": "Answered from read models, which trail the entities."},
  {"name": "commands", "description": "Commands of any kind."},
  {"name": "events", "description": "The event log."},
  {"name": "inspection", "description": "Entities of any type: lists, earlier states, commands that are only tried, traces."},
  {"name": "node", "description": "The node itself."}
])json";
}

std::string_view fixed_components() {
  return R"json({
  "parameters": {
    "IdempotencyKey": {"name": "Idempotency-Key", "in": "header", "schema": {"type": "string", "minLength": 1, "maxLength": 200},
      "description": "The same key with the same body is answered as the first time and acts once; with another body it is refused (422). Taken as it is, or in quotes."},
    "IfMatch": {"name": "If-Match", "in": "header", "schema": {"type": "string"},
      "description": "The version that the entity must have, in quotes as in ETag: `\"3\"`. If it has another: 412, and nothing happens. Leave it empty for any version."},
    "IfNew": {"name": "If-None-Match", "in": "header", "schema": {"type": "string"},
      "description": "`*`: only if the entity does not exist yet. A version in quotes: only if it has another one. Else 412."},
    "IfNoneMatch": {"name": "If-None-Match", "in": "header", "schema": {"type": "string"},
      "description": "The ETag of the answer that the client has; told 304 if that is the current one."},
    "Consistency": {"name": "consistency", "in": "query", "schema": {"type": "string", "enum": ["linearizable", "stale"], "default": "linearizable"},
      "description": "`linearizable`: the state is not older than any answer that was given before the request. `stale`: a committed state as far as the node that is asked has it, also while it can reach no other; it may be old."},
    "Times": {"name": "times", "in": "query", "schema": {"type": "string", "enum": ["milliseconds", "exact"], "default": "milliseconds"},
      "description": "How times are written: with three decimals of a second, the rest cut off, or as exactly as they are known."},
    "Prefer": {"name": "Prefer", "in": "header", "schema": {"type": "string"},
      "description": "`return=representation` answers with the state instead of the receipt. `wait=5`, of a command that starts a saga, waits so many seconds (20 at most) for its end, and then answers 200 with what has come of it."},
    "Limit": {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}},
    "EntityType": {"name": "type", "in": "path", "required": true, "description": "The name of an aggregate.", "schema": {"type": "string"}},
    "EntityId": {"name": "id", "in": "path", "required": true, "description": "The entity's id.", "schema": {}}
  },
  "headers": {
    "ETag": {"description": "The entity's version, or what stands for the answer of a query.", "schema": {"type": "string"}, "example": "\"3\""},
    "Bv-Consistency": {"description": "Of a stale state only: `leader`, whether the node knows who leads (else it hears of nothing new), and `behind`, how many batches of the shard's log it knows of and has not taken in.",
      "schema": {"type": "string"}, "example": "stale;leader=?1;behind=0"},
    "Idempotent-Replayed": {"description": "`true`: this is the first answer to the Idempotency-Key again; nothing happened this time.", "schema": {"type": "string", "enum": ["true"]}},
    "WWW-Authenticate": {"description": "How to say who asks.", "schema": {"type": "string"}},
    "Location": {"description": "Where what was made can be seen.", "schema": {"type": "string", "format": "uri-reference"}},
    "Retry-After": {"description": "Seconds to wait before the next try.", "schema": {"type": "integer", "minimum": 0}}
  },
  "responses": {
    "NotModified": {"description": "The client's version is the current one.", "headers": {"ETag": {"$ref": "#/components/headers/ETag"}}},
    "Invalid": {"description": "Malformed, or outside a limit; `path` names the place.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Unauthenticated": {"description": "Nobody is named.",
      "headers": {"WWW-Authenticate": {"$ref": "#/components/headers/WWW-Authenticate"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Forbidden": {"description": "The one named lacks the scope or is not the owner.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "NotFound": {"description": "There is nothing of that name.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}, "Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Conflict": {"description": "The state of the entity forbids it; `code` is the rejection.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}, "Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "PreconditionFailed": {"description": "The entity has another version than If-Match or If-None-Match says.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "TooLarge": {"description": "The body exceeds the limit.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "UnsupportedMediaType": {"description": "The body has another type than the one that is described, or is packed with something else than gzip.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "KeyReused": {"description": "The Idempotency-Key came before with another body.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Overloaded": {"description": "Too much at once; nothing happened.",
      "headers": {"Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Unavailable": {"description": "The node can't serve it now; nothing happened.",
      "headers": {"Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "TimedOut": {"description": "No answer inside the deadline, or who was to give it went away; it may have happened. The same again with the same Idempotency-Key is safe.",
      "headers": {"Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Failed": {"description": "Any other failure.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}}
  }
})json";
}

std::string_view fixed_schemas() {
  return R"json({
  "Problem": {
    "description": "What went wrong (RFC 9457).",
    "type": "object",
    "properties": {
      "type": {"type": "string", "format": "uri-reference"},
      "title": {"type": "string"},
      "status": {"type": "integer", "minimum": 400, "maximum": 599},
      "code": {"type": "string", "description": "Stable; what a program should look at."},
      "detail": {"type": "string", "description": "What was wrong and what would be right."},
      "path": {"type": "string", "description": "The place in the request.", "examples": ["lines[3].sku"]},
      "correlationId": {"type": "string"},
      "line": {"type": "integer", "minimum": 1, "description": "Of the request, in an answer to many commands."}
    },
    "required": ["type", "title", "status", "code", "detail"]
  },
  "Receipt": {
    "description": "An accepted command. A retry with the same idempotency key gets the same one.",
    "type": "object",
    "properties": {
      "type": {"type": "string", "examples": ["cart"]},
      "id": {"type": "string", "examples": ["alice"]},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "Of the entity after the command."},
      "events": {"type": "array", "items": {"type": "string"}, "examples": [["ecommerce.cart.item_added.v1"]]}
    },
    "required": ["type", "id", "version", "events"]
  },
  "CommandLine": {
    "type": "object",
    "properties": {
      "entity": {"type": "string", "description": "type/id", "examples": ["account/alice"]},
      "command": {"type": "string", "examples": ["transfer"]},
      "id": {"type": "string", "minLength": 1, "maxLength": 200, "description": "As Idempotency-Key: the same one acts once."},
      "body": {"type": "object", "description": "As the command's own route takes it."}
    },
    "required": ["entity", "command"]
  },
  "CommandAnswer": {
    "description": "A line of the answer to many commands.",
    "anyOf": [
      {"allOf": [{"$ref": "#/components/schemas/Receipt"}, {"type": "object", "properties": {"status": {"const": 200},
        "location": {"type": "string", "format": "uri-reference", "description": "As the header Location: where what was made can be seen."}}, "required": ["status"]}]},
      {"allOf": [{"$ref": "#/components/schemas/Problem"}, {"type": "object", "required": ["line"]}]}]
  },
  "EventPage": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/Event"}},
      "cursor": {"type": "string", "description": "`after` of the next page."},
      "atEnd": {"type": "boolean", "description": "Nothing more is committed now."}
    },
    "required": ["items", "cursor", "atEnd"]
  },
  "History": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/Event"}},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "Of the entity with the last of these."},
      "nextAfter": {"type": "integer", "format": "int64", "minimum": 0, "description": "`after` of the next page; absent on the last."}
    },
    "required": ["items", "version"]
  },
  "NodeReadModels": {"type": "object", "required": ["items"], "properties": {"items": {"type": "array", "items": {
    "type": "object", "required": ["name", "state", "order", "lag"], "properties": {
      "name": {"type": "string"}, "state": {"type": "string", "enum": ["running", "rebuilding", "stopped"]},
      "order": {"type": "string", "enum": ["causal", "entity"]}, "lag": {"type": "integer"}, "error": {"type": "string"},
      "event": {"type": "object", "required": ["entity", "version", "shard", "offset"], "properties": {
        "entity": {"type": "string"}, "version": {"type": "integer"}, "shard": {"type": "integer"}, "offset": {"type": "integer"}}}}}}}},
  "Cluster": {
    "type": "object",
    "properties": {
      "featureLevel": {"type": "integer", "description": "What is said between the nodes: all of them understand it. Absent if the node is alone."},
      "nodes": {"type": "array", "items": {"type": "object",
        "properties": {"id": {"type": "string"}, "address": {"type": "string"}, "standing": {"type": "string", "description": "What it is to the cluster."},
          "self": {"type": "boolean", "description": "The node that answers."}, "reached": {"type": "boolean", "description": "Whether that node hears it."}},
        "required": ["id", "standing", "self", "reached"]}},
      "shards": {"type": "array", "items": {"type": "object",
        "properties": {"shard": {"type": "integer"}, "leader": {"type": "string"}, "lastOffset": {"type": "integer", "format": "int64"},
          "term": {"type": "integer", "format": "int64"}, "mending": {"type": "boolean"}},
        "required": ["shard", "leader", "lastOffset"]}}
    },
    "required": ["nodes", "shards"]
  },
  "Status": {"type": "object", "properties": {"status": {"type": "string"}}, "required": ["status"]}
})json";
}

std::string_view fixed_paths() {
  return R"json({
  "/api/events": {"get": {
    "operationId": "listEvents", "tags": ["events"], "summary": "Committed events of all entities, in the order of the log.",
    "parameters": [
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "Cursor of the page before; from the first event on if absent."},
      {"name": "type", "in": "query", "schema": {"type": "string"}, "description": "Aggregate types or event types, separated by commas; `*` stands for any letters."},
      {"name": "entity", "in": "query", "schema": {"type": "string"}, "description": "Only events of this one: type/id, as `account/alice`."},
      {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}}],
    "responses": {
      "200": {"description": "A page of events.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/EventPage"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/events/stream": {"get": {
    "operationId": "streamEvents", "tags": ["events"], "summary": "Committed events as they come, as server-sent events.",
    "parameters": [
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "Cursor to go on from; from now on if absent."},
      {"name": "type", "in": "query", "schema": {"type": "string"}, "description": "Aggregate types or event types, separated by commas; `*` stands for any letters."},
      {"name": "as", "in": "query", "schema": {"type": "string", "enum": ["named", "message"], "default": "named"},
        "description": "`named`: an event's name is its type, for `addEventListener(type, …)` of a browser's EventSource. `message`: it has none, for `onmessage`."},
      {"name": "entity", "in": "query", "schema": {"type": "string"}, "description": "Only events of this one: type/id, as `account/alice`."},
      {"name": "Last-Event-ID", "in": "header", "schema": {"type": "string"}, "description": "The id of the last event received."}],
    "responses": {
      "200": {"description": "Each event's data is an Event.", "content": {"text/event-stream": {"schema": {"type": "string"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/cluster": {"get": {
    "operationId": "getCluster", "tags": ["node"], "summary": "Nodes and shards.",
    "responses": {
      "200": {"description": "What this node knows.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Cluster"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/cluster/read-models": {"get": {
    "operationId": "listNodeReadModels", "tags": ["node"], "summary": "The state of this node's read models.",
    "responses": {
      "200": {"description": "Sorted by name.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/NodeReadModels"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/cluster/read-models/{name}/retry": {"post": {
    "operationId": "retryNodeReadModel", "tags": ["node"], "summary": "Makes a stopped read model try again. For operators.",
    "parameters": [{"name": "name", "in": "path", "required": true, "schema": {"type": "string"}}],
    "responses": {
      "202": {"description": "The request is stored, and each node will act on it.", "content": {"application/json": {"schema": {"type": "object"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/cluster/read-models/{name}/skip/{shard}/{offset}": {"post": {
    "operationId": "skipNodeReadModelEvent", "tags": ["node"], "summary": "Makes a read model skip the event at which it stopped. For operators.",
    "parameters": [{"name": "name", "in": "path", "required": true, "schema": {"type": "string"}},
      {"name": "shard", "in": "path", "required": true, "schema": {"type": "integer"}},
      {"name": "offset", "in": "path", "required": true, "schema": {"type": "integer"}}],
    "responses": {
      "202": {"description": "The request is stored, and each node will act on it.", "content": {"application/json": {"schema": {"type": "object"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/commands": {"post": {
    "operationId": "sendCommands", "tags": ["commands"], "summary": "Many commands at once, each with a result of its own.",
    "description": "A line each way for each command; blank ones are passed over. They are sent in their order, and happen side by side: one that stands on another belongs into the next request.",
    "requestBody": {"required": true, "content": {"application/x-ndjson": {"schema": {"$ref": "#/components/schemas/CommandLine"},
      "example": {"entity": "cart/alice", "command": "addItem", "body": {"sku": "MUG-1", "quantity": 1}}}}},
    "responses": {
      "200": {"description": "In the order of the request: a receipt with `status`, or a problem.", "content": {"application/x-ndjson": {
        "schema": {"$ref": "#/components/schemas/CommandAnswer"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "413": {"$ref": "#/components/responses/TooLarge"},
      "415": {"$ref": "#/components/responses/UnsupportedMediaType"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/healthz": {"get": {
    "operationId": "getHealth", "tags": ["node"], "summary": "Whether the process is alive.", "security": [],
    "responses": {
      "200": {"description": "It is.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Status"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/readyz": {"get": {
    "operationId": "getReadiness", "tags": ["node"], "summary": "Whether the node takes requests.", "security": [],
    "responses": {
      "200": {"description": "It does.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Status"}}}},
      "503": {"$ref": "#/components/responses/Unavailable"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/metrics": {"get": {
    "operationId": "getMetrics", "tags": ["node"], "summary": "Metrics for Prometheus.", "security": [],
    "responses": {
      "200": {"description": "The exposition format.", "content": {"text/plain": {"schema": {"type": "string"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}}
})json";
}

}  // namespace bv::schema
