#pragma once

#include <functional>
#include <string>

#include "protocols/http_client/connection.hpp"

namespace bv::http_client {

/// If the request's trace is recorded, starts a client span and makes `done` end it. Returns the trace to send, which
/// is empty if the request has none that fits into headers.
std::string start_client_span(const request& outgoing, const address& server,
                              std::function<void(result<answer>)>& done);

}  // namespace bv::http_client
