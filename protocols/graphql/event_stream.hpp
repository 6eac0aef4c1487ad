#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "protocols/graphql/run/plan.hpp"
#include "protocols/http/reply.hpp"

namespace bv::graphql {

// Answers as server-sent events, in the mode "distinct connections" of graphql-sse: `next` for each result, `complete` at the
// end. An event's `id` is its cursor, so that a browser's EventSource resumes by itself.

/// One result, and the end.
http::response single_result(std::string_view json);

/// Answers with a subscription's events. If the server stops, the stream ends without `complete`: its client comes back.
void stream_events(std::shared_ptr<const plan> whole, const asker& by, std::optional<std::string_view> last_event_id,
                   std::size_t buffer_bytes_max, const http::reply& answer);

}  // namespace bv::graphql
