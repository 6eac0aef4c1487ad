// The routes of protocols/rest/run_endpoints.hpp.
#include "base/schema/openapi/openapi_fixed.hpp"

namespace bv::schema {

std::string_view run_schemas() {
  return R"json({
  "BvRunSummary": {
    "description": "What the users of a run may know of it.",
    "type": "object",
    "properties": {
      "id": {"type": "string", "examples": ["rental-r1"]},
      "definition": {"type": "string", "examples": ["rental"]},
      "status": {"type": "string", "enum": ["running", "compensating", "completed", "compensated", "cancelled", "parked", "discarded"]},
      "ended": {"type": "boolean"},
      "published": {"description": "The status that the workflow has last published."},
      "output": {"description": "What the workflow returned."},
      "unreadSignals": {"type": "array", "items": {"type": "string"}, "description": "The names of the signals that the run has not read."},
      "failure": {"type": "object",
        "properties": {"code": {"type": "string"}, "message": {"type": "string", "description": "Only of the workflow's own rejection."}},
        "required": ["code"]},
      "attributes": {"type": "object", "additionalProperties": {"type": "string"}, "description": "Only with the scope `saga:read`."}
    },
    "required": ["id", "definition", "status", "ended", "unreadSignals"]
  },
  "BvRunAccepted": {
    "type": "object",
    "properties": {"id": {"type": "string", "description": "The run's ID.", "examples": ["rental-r1"]}},
    "required": ["id"]
  }
})json";
}

std::string_view run_paths() {
  return R"json({
  "/api/bv/runs": {"post": {
    "operationId": "startBvRun", "tags": ["saga"], "x-scope": "saga:signal", "summary": "Starts a run, with the caller as its owner.",
    "description": "Users can start only the sagas that declare `users_can_start`. Operators can start any.",
    "parameters": [
      {"name": "definition", "in": "query", "required": true, "schema": {"type": "string", "minLength": 1, "maxLength": 64}, "description": "The saga's name."},
      {"name": "id", "in": "query", "schema": {"type": "string", "minLength": 1}, "description": "The business ID. The run's ID is DEFINITION-ID. By default, the node chooses one."},
      {"$ref": "#/components/parameters/IdempotencyKey"},
      {"name": "Prefer", "in": "header", "schema": {"type": "string"}, "description": "`wait=5` waits that many seconds (20 at most) for the run to end."}],
    "requestBody": {"content": {"application/json": {"schema": {"type": "object", "description": "The saga's input."}}}},
    "responses": {
      "200": {"description": "With `Prefer: wait`: the run has ended, successfully or not.", "headers": {"Location": {"$ref": "#/components/headers/Location"}},
        "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvRunSummary"}}}},
      "202": {"description": "The run has started.", "headers": {"Location": {"$ref": "#/components/headers/Location"}},
        "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvRunAccepted"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "409": {"$ref": "#/components/responses/Conflict"}, "413": {"$ref": "#/components/responses/TooLarge"},
      "415": {"$ref": "#/components/responses/UnsupportedMediaType"}, "422": {"$ref": "#/components/responses/KeyReused"},
      "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"}, "504": {"$ref": "#/components/responses/TimedOut"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/runs/{id}": {"get": {
    "operationId": "getBvRun", "tags": ["saga"], "x-scope": "saga:signal", "summary": "The summary of a run.",
    "description": "For its participants, for its owner if the saga declares `owner_can_read`, and with the scope `saga:read`. Other users get 404.",
    "parameters": [{"$ref": "#/components/parameters/EntityId"}, {"$ref": "#/components/parameters/IfNoneMatch"},
      {"name": "Prefer", "in": "header", "schema": {"type": "string"},
        "description": "`wait=5` waits that many seconds (20 at most) for the run to start and then to end or be parked. With If-None-Match, it waits for another summary."}],
    "responses": {
      "200": {"description": "The current summary.", "headers": {"ETag": {"$ref": "#/components/headers/ETag"}},
        "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvRunSummary"}}}},
      "304": {"$ref": "#/components/responses/NotModified"},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/runs/{id}/stream": {"get": {
    "operationId": "streamBvRun", "tags": ["saga"], "x-scope": "saga:signal", "summary": "Server-sent events with the summary of a run, until it ends.",
    "parameters": [{"$ref": "#/components/parameters/EntityId"},
      {"name": "Prefer", "in": "header", "schema": {"type": "string"}, "description": "`wait=N`: the seconds to wait for the run to start; 5 by default, 20 at most."}],
    "responses": {
      "200": {"description": "Events named `run`, whose data is a BvRunSummary.", "content": {"text/event-stream": {"schema": {"type": "string"}}}},
      "204": {"description": "The client has already received the last event."},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"},
      "default": {"$ref": "#/components/responses/Failed"}}}},
  "/api/bv/runs/{id}/signals/{name}": {"post": {
    "operationId": "signalBvRun", "tags": ["saga"], "x-scope": "saga:signal", "summary": "Sends a signal to a run, and can wait for the workflow's response.",
    "description": "409 has the code with which the workflow rejected the signal, or `saga_no_response` if the run ended without responding. 504 `saga_response_timeout`: the signal was accepted; repeat the request with the same Idempotency-Key to wait again.",
    "parameters": [{"$ref": "#/components/parameters/EntityId"},
      {"name": "name", "in": "path", "required": true, "schema": {"type": "string", "minLength": 1, "maxLength": 64, "pattern": "^[A-Za-z0-9._-]+$"}},
      {"$ref": "#/components/parameters/IdempotencyKey"},
      {"name": "Prefer", "in": "header", "schema": {"type": "string"}, "description": "`wait=5` waits that many seconds (20 at most) for the workflow's response."}],
    "requestBody": {"content": {"application/json": {"schema": {"description": "The signal's payload."}}}},
    "responses": {
      "200": {"description": "With `Prefer: wait`: the workflow's response.", "content": {"application/json": {"schema": {}}}},
      "202": {"description": "The signal is stored.", "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BvRunAccepted"}}}},
      "400": {"$ref": "#/components/responses/Invalid"}, "401": {"$ref": "#/components/responses/Unauthenticated"}, "403": {"$ref": "#/components/responses/Forbidden"},
      "404": {"$ref": "#/components/responses/NotFound"}, "409": {"$ref": "#/components/responses/Conflict"}, "413": {"$ref": "#/components/responses/TooLarge"},
      "415": {"$ref": "#/components/responses/UnsupportedMediaType"}, "422": {"$ref": "#/components/responses/KeyReused"},
      "429": {"$ref": "#/components/responses/Overloaded"}, "503": {"$ref": "#/components/responses/Unavailable"}, "504": {"$ref": "#/components/responses/TimedOut"},
      "default": {"$ref": "#/components/responses/Failed"}}}}
})json";
}

}  // namespace bv::schema
