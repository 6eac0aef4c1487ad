// RFC 9457 for Problem; docs of the node's own resources.
#include "base/schema/openapi/openapi_fixed.hpp"

namespace bv::schema {

std::string_view fixed_description() {
  return R"(Generated from the contracts that this node serves.

- **null** in an optional field is treated as omitted. Where omitting a field has an effect, as for
  the amount of a refund, null is rejected. In a PATCH, null removes the value.
- **Lengths** of strings are counted in characters.
- **Parameters** in the query string are ignored if they are unknown.
- **Bodies** may be compressed with gzip (`Content-Encoding: gzip`).
- **IDs** of new resources (`orderId`, `transferId` …) may be supplied by the client. Repeating a request with the same ID returns the first response, as with an
  Idempotency-Key; a different request with that ID is rejected (`id_taken`, 409).
- **`x-scope`** of an operation is the scope that the caller needs, if the node enforces scopes. `x-sagas-only`: no client may send it.
- **`x-refers`** of a field is the type of the entity that it refers to; `x-aggregate` of an event is the type that emits it.)";
}

std::string_view fixed_tags() {
  return R"json([
  {"name": "queries", "description": "Served from read models, which may lag behind the entities."},
  {"name": "commands", "description": "Commands of any kind."},
  {"name": "events", "description": "The event log."},
  {"name": "inspection", "description": "Entities of any type: lists, earlier states, dry runs of commands, traces."},
  {"name": "node", "description": "The node itself."}
])json";
}

std::string_view fixed_components() {
  return R"json({
  "parameters": {
    "IdempotencyKey": {"name": "Idempotency-Key", "in": "header", "schema": {"type": "string", "minLength": 1, "maxLength": 200},
      "description": "Repeating a key with the same body returns the first response and has no further effect; with a different body it is rejected (422). Quotes around the key are optional."},
    "IfMatch": {"name": "If-Match", "in": "header", "schema": {"type": "string"},
      "description": "The version that the entity must have, in quotes as in ETag: `\"3\"`. A mismatch returns 412 and has no effect. Leave it empty for any version."},
    "IfNew": {"name": "If-None-Match", "in": "header", "schema": {"type": "string"},
      "description": "`*`: only if the entity does not exist yet. A version in quotes: only if the current version differs. Otherwise returns 412."},
    "IfNoneMatch": {"name": "If-None-Match", "in": "header", "schema": {"type": "string"},
      "description": "The ETag of the client's cached response. Returns 304 if it is still current."},
    "Consistency": {"name": "consistency", "in": "query", "schema": {"type": "string", "enum": ["linearizable", "stale"], "default": "linearizable"},
      "description": "`linearizable`: the state is at least as recent as every response sent before the request. `stale`: the committed state on this node, which may be out of date but is available even if no other node is reachable."},
    "Times": {"name": "times", "in": "query", "schema": {"type": "string", "enum": ["milliseconds", "exact"], "default": "milliseconds"},
      "description": "Timestamp precision: truncated to milliseconds, or exact."},
    "Prefer": {"name": "Prefer", "in": "header", "schema": {"type": "string"},
      "description": "`return=representation` returns the state instead of the receipt. For a command that starts a saga, `wait=5` waits that many seconds (20 at most) for the saga to end, and then returns 200 with the result."},
    "Limit": {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}},
    "EntityType": {"name": "type", "in": "path", "required": true, "description": "The name of an aggregate.", "schema": {"type": "string"}},
    "EntityId": {"name": "id", "in": "path", "required": true, "description": "The entity's id.", "schema": {}}
  },
  "headers": {
    "ETag": {"description": "The entity's version, or a tag that identifies a query result.", "schema": {"type": "string"}, "example": "\"3\""},
    "Bv-Consistency": {"description": "For stale reads only. `leader`: whether the node knows the shard's leader (if not, it receives no updates). `behind`: the number of known log batches that it has not applied.",
      "schema": {"type": "string"}, "example": "stale;leader=?1;behind=0"},
    "Bv-Leader": {"description": "In a cluster: the name of the node that leads the entity's shard.", "schema": {"type": "string"}},
    "Idempotent-Replayed": {"description": "`true`: this repeats the first response for the Idempotency-Key; the request had no further effect.", "schema": {"type": "string", "enum": ["true"]}},
    "WWW-Authenticate": {"description": "The authentication scheme to use.", "schema": {"type": "string"}},
    "Location": {"description": "The URL of the created resource.", "schema": {"type": "string", "format": "uri-reference"}},
    "Retry-After": {"description": "Seconds to wait before the next try.", "schema": {"type": "integer", "minimum": 0}}
  },
  "responses": {
    "NotModified": {"description": "The client's version is the current one.", "headers": {"ETag": {"$ref": "#/components/headers/ETag"}}},
    "Invalid": {"description": "The request is malformed or exceeds a limit; `path` identifies the field.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Unauthenticated": {"description": "Credentials are missing or invalid.",
      "headers": {"WWW-Authenticate": {"$ref": "#/components/headers/WWW-Authenticate"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Forbidden": {"description": "The caller lacks the scope or is not the owner.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "NotFound": {"description": "The resource does not exist.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}, "Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Conflict": {"description": "The entity's state does not allow the command; `code` identifies the rejection.",
      "headers": {"Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}, "Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "PreconditionFailed": {"description": "The entity's version does not satisfy If-Match or If-None-Match.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "TooLarge": {"description": "The body exceeds the limit.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "UnsupportedMediaType": {"description": "The body has an unsupported media type, or a content encoding other than gzip.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "KeyReused": {"description": "The Idempotency-Key was already used with a different body.",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Overloaded": {"description": "Too many requests; this one had no effect.",
      "headers": {"Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "Unavailable": {"description": "The node is temporarily unavailable. Treat a command's outcome as unknown, and retry with the same Idempotency-Key.",
      "headers": {"Retry-After": {"$ref": "#/components/headers/Retry-After"}},
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}},
    "TimedOut": {"description": "The deadline passed or the responsible node became unavailable; the outcome is unknown. Retrying with the same Idempotency-Key is safe.",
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
      "code": {"type": "string", "description": "A stable, machine-readable error code."},
      "detail": {"type": "string", "description": "A human-readable description of the problem."},
      "path": {"type": "string", "description": "The location of the error in the request.", "examples": ["lines[3].text"]},
      "primaryUrl": {"type": "string", "description": "The primary region's URL, with `region_read_only`, `region_fenced` and `primary_unreachable`."},
      "correlationId": {"type": "string"},
      "line": {"type": "integer", "minimum": 1, "description": "The request line, in a batch response."}
    },
    "required": ["type", "title", "status", "code", "detail"]
  },
  "Receipt": {
    "description": "An accepted command. A retry with the same idempotency key gets the same receipt.",
    "type": "object",
    "properties": {
      "type": {"type": "string", "examples": ["note"]},
      "id": {"type": "string", "examples": ["alice"]},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "The entity's version after the command."},
      "events": {"type": "array", "items": {"type": "string"}, "examples": [["notes.note.line_added.v1"]]}
    },
    "required": ["type", "id", "version", "events"]
  },
  "CommandLine": {
    "type": "object",
    "properties": {
      "entity": {"type": "string", "description": "type/id", "examples": ["note/alice"]},
      "command": {"type": "string", "examples": ["transfer"]},
      "id": {"type": "string", "minLength": 1, "maxLength": 200, "description": "The command's idempotency key."},
      "body": {"type": "object", "description": "The same body as for the command's own route."}
    },
    "required": ["entity", "command"]
  },
  "CommandAnswer": {
    "description": "One line of a batch response.",
    "anyOf": [
      {"allOf": [{"$ref": "#/components/schemas/Receipt"}, {"type": "object", "properties": {"status": {"const": 200},
        "location": {"type": "string", "format": "uri-reference", "description": "The URL of the created resource, as in the Location header."}}, "required": ["status"]}]},
      {"allOf": [{"$ref": "#/components/schemas/Problem"}, {"type": "object", "required": ["line"]}]}]
  },
  "EventPage": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/Event"}},
      "cursor": {"type": "string", "description": "`after` of the next page."},
      "atEnd": {"type": "boolean", "description": "There are currently no more committed events."}
    },
    "required": ["items", "cursor", "atEnd"]
  },
  "History": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/Event"}},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "The entity's version after the last of these events."},
      "nextAfter": {"type": "integer", "format": "int64", "minimum": 0, "description": "`after` of the next page; absent on the last."}
    },
    "required": ["items", "version"]
  },
  "NodeReadModels": {"type": "object", "required": ["items"], "properties": {"items": {"type": "array", "items": {
    "type": "object", "required": ["name", "state", "order", "lag"], "properties": {
      "name": {"type": "string"}, "state": {"type": "string", "enum": ["running", "rebuilding", "stopped"]},
      "order": {"type": "string", "enum": ["causal", "entity"]}, "lag": {"type": "integer"}, "error": {"type": "string"},
      "placement": {"type": "string", "enum": ["global", "per-shard"]},
      "event": {"type": "object", "required": ["entity", "version", "shard", "offset"], "properties": {
        "entity": {"type": "string"}, "version": {"type": "integer"}, "shard": {"type": "integer"}, "offset": {"type": "integer"}}}}}}}},
  "Cluster": {
    "type": "object",
    "properties": {
      "featureLevel": {"type": "integer", "description": "The feature level that all nodes support and use. Absent for a single node."},
      "nodes": {"type": "array", "items": {"type": "object",
        "properties": {"id": {"type": "string"}, "address": {"type": "string"}, "standing": {"type": "string", "description": "The node's membership status."},
          "transport": {"type": "string", "description": "What carries the link to this node: caf, or legacy for a node of an earlier release. Absent without a link."},
          "self": {"type": "boolean", "description": "True for the responding node."}, "reached": {"type": "boolean", "description": "Whether the responding node can reach this node."}},
        "required": ["id", "standing", "self", "reached"]}},
      "shards": {"type": "array", "items": {"type": "object",
        "properties": {"shard": {"type": "integer"}, "leader": {"type": "string"}, "lastOffset": {"type": "integer", "format": "int64"},
          "term": {"type": "integer", "format": "int64"}, "mending": {"type": "boolean"}},
        "required": ["shard", "leader", "lastOffset"]}}
    },
    "required": ["nodes", "shards"]
  },
  "BvRegionNode": {
    "type": "object",
    "properties": {
      "name": {"type": "string", "examples": ["a.west"]}, "region": {"type": "string"}, "url": {"type": "string"},
      "role": {"type": "string", "enum": ["primary", "fenced", "follower"]}, "epoch": {"type": "integer", "format": "int64"},
      "self": {"type": "boolean"}, "ready": {"type": "boolean"},
      "silent": {"type": "boolean", "description": "The node is linked, but has sent nothing for a second."},
      "followState": {"type": "string", "examples": ["following"]},
      "followProblem": {"type": "object", "description": "Its `code` and `message`."},
      "source": {"type": "string", "description": "The node that a follower reads from."},
      "closed": {"type": "string", "description": "The time of a follower's cut."},
      "lagMs": {"type": "integer", "format": "int64", "description": "Absent while it is unknown."}
    },
    "required": ["name", "region", "role", "epoch", "self", "ready", "silent"]
  },
  "BvRegionStatus": {
    "type": "object",
    "properties": {
      "deployment": {"type": "string"}, "primaryRegion": {"type": "string"}, "primaryUrl": {"type": "string"},
      "epoch": {"type": "integer", "format": "int64", "description": "The epoch of the last promotion; 0 before the first."},
      "self": {"$ref": "#/components/schemas/BvRegionNode"},
      "nodes": {"type": "array", "items": {"$ref": "#/components/schemas/BvRegionNode"}, "description": "This node and all linked ones."},
      "rejected": {"type": "array", "items": {"type": "object"}, "description": "Rejected links, each with `name` and `reason`."},
      "promotions": {"type": "array", "items": {"type": "object"}, "description": "Oldest first, each with `epoch`, `region`, `planned`, `at` and `cut`."},
      "lastPromotion": {"type": "object"},
      "operation": {"type": "object", "description": "The newest switch, promotion, rejoin or reseed, with `kind`, `state` and `step`."},
      "lastRejoin": {"type": "object", "description": "This node's last rejoin, with `lostCommands` and the export's `file`."},
      "lastReseed": {"type": "object", "description": "This node missed expired events between `from` and `until`."},
      "outboxPending": {"type": "integer", "format": "int64", "description": "Mergeable writes that the primary does not have yet."},
      "sentBytes": {"type": "integer", "format": "int64"}, "receivedBytes": {"type": "integer", "format": "int64"}
    },
    "required": ["deployment", "epoch", "self", "nodes"]
  },
  "BvSize": {
    "type": "object", "description": "A type, a read model, or a directory with its parts.",
    "properties": {
      "name": {"type": "string"}, "bytes": {"type": "integer", "format": "int64"},
      "growthBytesPerDay": {"type": "integer", "format": "int64", "description": "Absent while it is not known."},
      "batchBytes": {"type": "integer", "format": "int64"}, "cursorBytes": {"type": "integer", "format": "int64"},
      "unreclaimedBytes": {"type": "integer", "format": "int64"}, "readModelBytes": {"type": "integer", "format": "int64"},
      "entityBytes": {"type": "integer", "format": "int64"}, "otherBytes": {"type": "integer", "format": "int64"},
      "retention": {"type": "array", "items": {"type": "object"}, "description": "The rules of a type, each with `keepSeconds`."}
    },
    "required": ["bytes"]
  },
  "BvPlacement": {
    "type": "object",
    "properties": {
      "copies": {"type": "string", "description": "`all` or `replicas`."}, "replicas": {"type": "integer"},
      "nodes": {"type": "array", "items": {"type": "object"}, "description": "`name`, `zone`, `held`, `logBytes`, `dataBytes`, `freeBytes` and more."},
      "shards": {"type": "array", "items": {"type": "object"}, "description": "`shard`, `leader`, `voters`, `holders`, `logBytes`, `eventsPerS`, `hot` and more."},
      "moves": {"type": "array", "items": {"type": "object"}, "description": "`shard`, `to`, `batchesCopied`, `batches` and `logBytes`."},
      "warnings": {"type": "array", "items": {"type": "string"}}
    },
    "required": ["copies", "replicas", "nodes", "shards", "moves", "warnings"]
  },
  "BvUsage": {
    "type": "object",
    "properties": {
      "measuredAt": {"type": "string", "format": "date-time"}, "growthPeriodSeconds": {"type": "integer", "format": "int64"},
      "dataFormat": {"type": "integer", "description": "The format of what is stored."},
      "disk": {"type": "object", "description": "The file system: `sizeBytes`, `freeBytes`, `growthBytesPerDay` and `daysUntilFull`."},
      "log": {"$ref": "#/components/schemas/BvSize"}, "derived": {"$ref": "#/components/schemas/BvSize"},
      "other": {"$ref": "#/components/schemas/BvSize"},
      "sample": {"type": "object", "description": "How the log was read: `isEstimate`, `reads`, `failedReads` and `untypedBytes`."},
      "types": {"type": "array", "items": {"$ref": "#/components/schemas/BvSize"}, "description": "Before compression, largest first."},
      "readModels": {"type": "array", "items": {"$ref": "#/components/schemas/BvSize"}, "description": "Largest first."}
    },
    "required": ["measuredAt", "disk", "log", "derived", "other", "sample", "types", "readModels"]
  },
  "Status": {"type": "object", "properties": {"status": {"type": "string"},
    "warnings": {"type": "array", "items": {"type": "string"}}}, "required": ["status"]}
})json";
}

std::string_view fixed_paths() {
  return R"json({
  "/api/events": {"get": {
    "operationId": "listEvents", "tags": ["events"], "summary": "Committed events of all entities, in the order of the log.",
    "parameters": [
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "The cursor from the previous page. If absent, starts at the first event."},
      {"name": "type", "in": "query", "schema": {"type": "string"}, "description": "Aggregate types or event types, separated by commas; `*` matches any characters."},
      {"name": "entity", "in": "query", "schema": {"type": "string"}, "description": "Only events of this entity: type/id, such as `note/alice`."},
      {"name": "limit", "in": "query", "schema": {"type": "integer", "minimum": 1, "maximum": 1000, "default": 100}}],
    "responses": {
      "200": {"description": "A page of events.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/EventPage"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/events/stream": {"get": {
    "operationId": "streamEvents", "tags": ["events"], "summary": "Committed events as they come, as server-sent events.",
    "parameters": [
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "The cursor to resume from. If absent, only new events are sent."},
      {"name": "type", "in": "query", "schema": {"type": "string"}, "description": "Aggregate types or event types, separated by commas; `*` matches any characters."},
      {"name": "as", "in": "query", "schema": {"type": "string", "enum": ["named", "message"], "default": "named"},
        "description": "`named`: an event's name is its type, for `addEventListener(type, …)` of a browser's EventSource. `message`: it has none, for `onmessage`."},
      {"name": "entity", "in": "query", "schema": {"type": "string"}, "description": "Only events of this entity: type/id, such as `note/alice`."},
      {"name": "Last-Event-ID", "in": "header", "schema": {"type": "string"}, "description": "The id of the last event received."}],
    "responses": {
      "200": {"description": "Each event's data is an Event.", "content": {"text/event-stream": {"schema": {"type": "string"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/cluster": {"get": {
    "operationId": "getCluster", "tags": ["node"], "summary": "Nodes and shards.",
    "responses": {
      "200": {"description": "The cluster as seen by this node.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Cluster"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/region": {"get": {
    "operationId": "getBvRegionStatus", "tags": ["node"], "summary": "The roles and the lag of both regions.",
    "responses": {
      "200": {"description": "The regions as seen by this node.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvRegionStatus"}}}},
      "404": {"$ref": "#/components/responses/NotFound"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/placement": {"get": {
    "operationId": "getBvPlacement", "tags": ["node"], "summary": "Which nodes store each shard, with sizes, rates and moves.",
    "responses": {
      "200": {"description": "A survey of all reachable nodes.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvPlacement"}}}},
      "404": {"$ref": "#/components/responses/NotFound"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/usage": {"get": {
    "operationId": "getBvUsage", "tags": ["node"], "summary": "This node's disk use and its growth, by type and read model.",
    "responses": {
      "200": {"description": "A measurement from the last minute.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvUsage"}}}},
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
    "operationId": "sendCommands", "tags": ["commands"], "summary": "Sends a batch of commands, each with its own result.",
    "description": "One request line and one response line per command; blank lines are ignored. Commands are dispatched in order but run concurrently, so send a dependent command in a later request.",
    "requestBody": {"required": true, "content": {"application/x-ndjson": {"schema": {"$ref": "#/components/schemas/CommandLine"},
      "example": {"entity": "note/alice", "command": "addLine", "body": {"text": "Hello"}}}}},
    "responses": {
      "200": {"description": "In the order of the request: a receipt with `status`, or a problem.", "content": {"application/x-ndjson": {
        "schema": {"$ref": "#/components/schemas/CommandAnswer"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "413": {"$ref": "#/components/responses/TooLarge"},
      "415": {"$ref": "#/components/responses/UnsupportedMediaType"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/healthz": {"get": {
    "operationId": "getHealth", "tags": ["node"], "summary": "Whether the process is alive.", "security": [],
    "responses": {
      "200": {"description": "The process is alive.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Status"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/readyz": {"get": {
    "operationId": "getReadiness", "tags": ["node"], "summary": "Whether the node accepts requests.", "security": [],
    "responses": {
      "200": {"description": "The node is ready.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Status"}}}},
      "503": {"$ref": "#/components/responses/Unavailable"}, "default": {"$ref": "#/components/responses/Failed"}}}},
  "/metrics": {"get": {
    "operationId": "getMetrics", "tags": ["node"], "summary": "Metrics for Prometheus.", "security": [],
    "responses": {
      "200": {"description": "Prometheus' text format, or OpenMetrics with exemplars if `Accept` prefers it.", "content": {
        "text/plain": {"schema": {"type": "string"}}, "application/openmetrics-text": {"schema": {"type": "string"}}}},
      "default": {"$ref": "#/components/responses/Failed"}}}}
})json";
}

}  // namespace bv::schema
