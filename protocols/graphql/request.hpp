#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "protocols/graphql/run/plan.hpp"
#include "protocols/http/core/target.hpp"

namespace bv::graphql {

/// What a client sends, over whichever way (GraphQL over HTTP, section 5.1).
struct request {
  std::optional<std::string_view> query = {};
  std::string_view document_id = {};                                 ///< of one that the node's config has
  std::string_view hash = {};                                        ///< extensions.persistedQuery.sha256Hash
  runtime::consistency wanted = runtime::consistency::linearizable;  ///< extensions.consistency
  operation_wish operation = {};
  std::string_view traceparent = {};  ///< extensions.traceparent; used only over a WebSocket
  std::string_view tracestate = {};   ///< extensions.tracestate; likewise
};

/// `said` lies on `tape`. Error `bad_request`.
result<request> read_request(std::shared_ptr<const schema::json_tape> tape, const schema::json_node& said);
/// Of a POST's body. Errors also: those of json_tape.
result<request> read_request(std::string_view json);
/// Of a GET's parameters.
result<request> read_request(const http::target& where);

}  // namespace bv::graphql
