// The routes of protocols/rest/inspection_endpoints.hpp. They are the same for every type, so states are plain objects here.
#include "base/schema/openapi/openapi_fixed.hpp"

namespace bv::schema {

std::string_view inspection_schemas() {
  return R"json({
  "EntityList": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"type": "object",
        "properties": {"id": {"type": "string"}, "version": {"type": "integer", "format": "int64", "minimum": 1},
          "gone": {"const": true, "description": "With `with=state`: it is deleted, and has only a history."},
          "state": {"type": "object", "description": "With `with=state`, for the first megabyte of states that can be read."}},
        "required": ["id", "version"]}},
      "nextAfter": {"type": "string", "description": "`after` of the next page; absent on the last. Pages before the last may be short."}
    },
    "required": ["items"]
  },
  "VersionedEvent": {
    "type": "object",
    "properties": {
      "version": {"type": "integer", "format": "int64", "minimum": 1, "description": "The entity's version after this event."},
      "by": {"type": "string", "description": "The sender of the command: `bob`, or `bob by sam`; empty for sagas and timers. For types without owners, shown only to callers that may read all users' events."},
      "event": {"$ref": "#/components/schemas/Event"}
    },
    "required": ["version", "event"]
  },
  "NewestEvents": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/VersionedEvent"}},
      "version": {"type": "integer", "format": "int64", "minimum": 1, "description": "The entity's current version."},
      "olderDropped": {"type": "boolean", "description": "Retention has deleted earlier events."},
      "nextBefore": {"type": "integer", "format": "int64", "minimum": 2, "description": "`before` of the next page; absent on the last."}
    },
    "required": ["items", "version", "olderDropped"]
  },
  "StateAtVersion": {
    "type": "object",
    "properties": {
      "version": {"type": "integer", "format": "int64", "minimum": 0},
      "state": {"type": "object"},
      "before": {"type": "object", "description": "The state one version earlier, if there is one that can be computed."}
    },
    "required": ["version", "state"]
  },
  "Trial": {
    "type": "object",
    "properties": {
      "accepted": {"type": "boolean"},
      "rejection": {"type": "object", "description": "The fields of the Problem that the command would return.",
        "properties": {"code": {"type": "string"}, "detail": {"type": "string"}, "path": {"type": "string"}}, "required": ["code", "detail"]},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "The version that the entity would have."},
      "events": {"type": "array", "items": {"type": "object",
        "properties": {"eventType": {"type": "string"}, "payload": {"type": "object", "description": "Present if the caller may read the entity's events."}},
        "required": ["eventType"]}},
      "before": {"type": "object", "description": "The state before the command, if the caller may read it."},
      "state": {"type": "object", "description": "The state after the command, if the caller may read it."}
    },
    "required": ["accepted"]
  },
  "Trace": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/VersionedEvent"}},
      "complete": {"type": "boolean", "description": "All of the log was searched."},
      "searchedFrom": {"type": "string", "format": "date-time", "description": "Older events were not fully searched. Repeat the request with this value as `near`."},
      "searchedUntil": {"type": "string", "format": "date-time", "description": "Newer events were not fully searched. Repeat the request with this value as `near`."}
    },
    "required": ["items", "complete"]
  },
  "BvTraceSpans": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"type": "object",
        "properties": {"spanId": {"type": "string"}, "parentId": {"type": "string", "description": "Absent for a root. The parent may not be in the list."},
          "name": {"type": "string"}, "kind": {"type": "string", "enum": ["internal", "server", "client", "producer", "consumer"]},
          "node": {"type": "string"}, "startedAt": {"type": "string", "format": "date-time", "description": "By that node's clock."},
          "durationUs": {"type": "integer", "format": "int64", "minimum": 0}, "failed": {"type": "boolean"},
          "entity": {"type": "string", "description": "Such as `note/alice`."},
          "user": {"type": "string", "description": "For types without owners, shown only to callers that may read all users' events."},
          "attributes": {"type": "object", "additionalProperties": true}},
        "required": ["spanId", "name", "kind", "node", "startedAt", "durationUs", "failed", "attributes"]}},
      "recording": {"type": "boolean", "description": "At least one node that responded has tracing enabled."},
      "truncated": {"type": "boolean", "description": "A node sent only its earliest spans of this trace."},
      "missingNodes": {"type": "array", "items": {"type": "string"}, "description": "Nodes that are unreachable or did not respond in time."}
    },
    "required": ["items", "recording", "truncated", "missingNodes"]
  }
})json";
}

std::string_view inspection_paths() {
  return R"json({
  "/api/actors/{type}": {"get": {
    "operationId": "listEntities", "tags": ["inspection"], "summary": "The entities of a type, in the order of their ids.",
    "description": "Requires the type's read scope for all users, such as `note:read:any`.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"},
      {"name": "prefix", "in": "query", "schema": {"type": "string"}, "description": "Only entities whose id has this prefix."},
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "The id after which to begin."},
      {"name": "with", "in": "query", "schema": {"type": "string", "enum": ["state"]}, "description": "Includes each entity's state."},
      {"$ref": "#/components/parameters/Limit"}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "A page.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/EntityList"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/events/newest": {"get": {
    "operationId": "listNewestEvents", "tags": ["inspection"], "summary": "The events of an entity, newest first.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "before", "in": "query", "schema": {"type": "integer", "minimum": 1}, "description": "Only events before this version."},
      {"$ref": "#/components/parameters/Limit"}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "A page.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/NewestEvents"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/versions/{version}": {"get": {
    "operationId": "getStateAtVersion", "tags": ["inspection"], "summary": "The state of an entity at a given version.",
    "description": "Requires the scopes of both state and events. Errors: `version_unknown`, `offset_dropped`, `history_too_long`.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "version", "in": "path", "required": true, "schema": {"type": "integer", "minimum": 0}}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "The state computed by the current event handlers.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/StateAtVersion"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "413": {"$ref": "#/components/responses/TooLarge"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/{command}/try": {"post": {
    "operationId": "tryCommand", "tags": ["inspection"], "summary": "Dry run of a command; nothing is stored.",
    "description": "Requires the command's scope, and counts as a command. No saga is started, and no id is used up.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "command", "in": "path", "required": true, "schema": {"type": "string"}}, {"$ref": "#/components/parameters/Times"}],
    "requestBody": {"content": {"application/json": {"schema": {"type": "object", "description": "The command's fields."}}}},
    "responses": {
      "200": {"description": "The command handler's decision: accepted or rejected.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Trial"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "413": {"$ref": "#/components/responses/TooLarge"}, "415": {"$ref": "#/components/responses/UnsupportedMediaType"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/traces/{traceId}/spans": {"get": {
    "operationId": "getBvTraceSpans", "tags": ["inspection"], "summary": "The recent spans of one trace that the caller may read, from all nodes, earliest first.",
    "parameters": [{"name": "traceId", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[0-9a-f]{32}$"}}],
    "responses": {
      "200": {"description": "The spans that the nodes still have in memory.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvTraceSpans"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/traces/{traceId}": {"get": {
    "operationId": "getTrace", "tags": ["inspection"], "summary": "The events of one trace that the caller may read, across all entities, oldest first.",
    "description": "Searches a limited range of the log around a point in time, and reports that range.",
    "parameters": [{"name": "traceId", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[0-9a-f]{32}$"}},
      {"name": "near", "in": "query", "schema": {"type": "string", "format": "date-time"}, "description": "The time of one of its events; now if absent."},
      {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "The matching events.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Trace"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}}
})json";
}

}  // namespace bv::schema
