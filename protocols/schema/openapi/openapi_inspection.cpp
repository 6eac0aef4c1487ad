// The routes of protocols/rest/inspection_endpoints.hpp. They are the same for every type, so states are plain objects here.
#include "protocols/schema/openapi/openapi_fixed.hpp"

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
      "version": {"type": "integer", "format": "int64", "minimum": 1, "description": "Of its entity with this event."},
      "by": {"type": "string", "description": "Who has sent the command: `bob`, or `bob by sam`; empty for sagas and timers. Of types without owners only for who may hear anybody's events."},
      "event": {"$ref": "#/components/schemas/Event"}
    },
    "required": ["version", "event"]
  },
  "NewestEvents": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/VersionedEvent"}},
      "version": {"type": "integer", "format": "int64", "minimum": 1, "description": "Of the entity now."},
      "olderDropped": {"type": "boolean", "description": "Retention has taken the events before these."},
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
      "rejection": {"type": "object", "description": "As in the Problem that the command would be answered with.",
        "properties": {"code": {"type": "string"}, "detail": {"type": "string"}, "path": {"type": "string"}}, "required": ["code", "detail"]},
      "version": {"type": "integer", "format": "int64", "minimum": 0, "description": "That the entity would have."},
      "events": {"type": "array", "items": {"type": "object",
        "properties": {"eventType": {"type": "string"}, "payload": {"type": "object", "description": "For who may hear the entity's events."}},
        "required": ["eventType"]}},
      "before": {"type": "object", "description": "The state that it was tried on, for who may read it."},
      "state": {"type": "object", "description": "The state that would follow, likewise."}
    },
    "required": ["accepted"]
  },
  "Trace": {
    "type": "object",
    "properties": {
      "items": {"type": "array", "items": {"$ref": "#/components/schemas/VersionedEvent"}},
      "complete": {"type": "boolean", "description": "All of the log was searched."},
      "searchedFrom": {"type": "string", "format": "date-time", "description": "What is older was not searched everywhere: ask again with this as `near`."},
      "searchedUntil": {"type": "string", "format": "date-time", "description": "Likewise, what is newer."}
    },
    "required": ["items", "complete"]
  }
})json";
}

std::string_view inspection_paths() {
  return R"json({
  "/api/actors/{type}": {"get": {
    "operationId": "listEntities", "tags": ["inspection"], "summary": "The entities of a type, in the order of their ids.",
    "description": "It takes the scope of the type's state for anybody's, as `cart:read:any`.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"},
      {"name": "prefix", "in": "query", "schema": {"type": "string"}, "description": "Only those whose ids begin so."},
      {"name": "after", "in": "query", "schema": {"type": "string"}, "description": "The id after which to begin."},
      {"name": "with", "in": "query", "schema": {"type": "string", "enum": ["state"]}, "description": "Their states as well."},
      {"$ref": "#/components/parameters/Limit"}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "A page.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/EntityList"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/events/newest": {"get": {
    "operationId": "listNewestEvents", "tags": ["inspection"], "summary": "The events of an entity, newest first.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "before", "in": "query", "schema": {"type": "integer", "minimum": 1}, "description": "Only those before this version."},
      {"$ref": "#/components/parameters/Limit"}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "A page.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/NewestEvents"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/versions/{version}": {"get": {
    "operationId": "getStateAtVersion", "tags": ["inspection"], "summary": "The state of an entity after so many events.",
    "description": "It takes the scopes of both state and events. Refusals: `version_unknown`, `offset_dropped`, `history_too_long`.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "version", "in": "path", "required": true, "schema": {"type": "integer", "minimum": 0}}, {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "As today's rules make it of the events.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/StateAtVersion"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "413": {"$ref": "#/components/responses/TooLarge"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/actors/{type}/{id}/{command}/try": {"post": {
    "operationId": "tryCommand", "tags": ["inspection"], "summary": "What would come of a command now; nothing is stored.",
    "description": "It takes the command's scope, and counts as a command. No saga is started, and no id is used up.",
    "parameters": [{"$ref": "#/components/parameters/EntityType"}, {"$ref": "#/components/parameters/EntityId"},
      {"name": "command", "in": "path", "required": true, "schema": {"type": "string"}}, {"$ref": "#/components/parameters/Times"}],
    "requestBody": {"content": {"application/json": {"schema": {"type": "object", "description": "As the command itself takes it."}}}},
    "responses": {
      "200": {"description": "The rules have decided, for it or against it.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Trial"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "413": {"$ref": "#/components/responses/TooLarge"}, "415": {"$ref": "#/components/responses/UnsupportedMediaType"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/traces/{traceId}": {"get": {
    "operationId": "getTrace", "tags": ["inspection"], "summary": "The events of one trace that the caller may hear, over all entities, oldest first.",
    "description": "It searches a bounded stretch of the log around a moment, and says which.",
    "parameters": [{"name": "traceId", "in": "path", "required": true, "schema": {"type": "string", "pattern": "^[0-9a-f]{32}$"}},
      {"name": "near", "in": "query", "schema": {"type": "string", "format": "date-time"}, "description": "The time of one of its events; now if absent."},
      {"$ref": "#/components/parameters/Times"}],
    "responses": {
      "200": {"description": "What was found.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Trace"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}}
})json";
}

}  // namespace bv::schema
