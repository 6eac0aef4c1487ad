// Calls to HTTP services: what a saga may request, and what a response means for its step. The node's adapter and the
// simulator's scripted services apply the same rules.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "base/schema/sagas/http_call.hpp"
#include "sagas/engine/call.hpp"

namespace bv::sagas {

inline constexpr std::size_t http_path_size_max = 4096;
inline constexpr std::size_t http_headers_max = 32;
inline constexpr std::size_t http_headers_size_bytes_max = std::size_t{8} << 10;  ///< all names and values
/// The default of saga_settings::response_size_bytes_max().
inline constexpr std::size_t http_response_body_size_bytes_max = std::size_t{64} << 10;

using http_query = std::vector<std::pair<std::string, std::string>>;

/// Percent-encodes each segment and query parameter: `http_path({"locks", "a/b"}, {{"force", "1"}})` is
/// "/locks/a%2Fb?force=1". check_request() rejects the path if a segment is empty, "." or "..".
std::string http_path(const std::vector<std::string>& segments, const http_query& query = {});
/// Appends query parameters to a path, which may already have some.
std::string with_query(std::string path, const http_query& query);

/// Error `http_request_invalid`, of kind `invalid`: the path or the headers exceed a limit, the path could leave the
/// base URL, or a header is malformed or belongs to the connection. The engine checks the size of the body.
result<void> check_request(const http_request& request);
/// The rules of check_request() for one header. The error does not contain the value.
result<void> check_header(std::string_view name, std::string_view value);

/// Parses "Name: value". The rules of check_header() apply in full only to a request's header.
result<http_header> parse_header(std::string_view line, bool of_request = true);

/// "POST /locks/b1/unlock": the method and the path without its query.
std::string label_of(const http_request& request);

/// A request to a service of the configuration. The call's result is the encoded http_response. A request that fails
/// check_request() counts as rejected.
call to_http(std::string service, const http_request& request);

/// The value of the first header with that name, in any letter case.
std::optional<std::string_view> find_header(const std::vector<http_header>& headers, std::string_view name);

/// The value of the idempotency header for a call's key: a hash in the form of a UUID, which some services require.
std::string http_idempotency_key(std::string_view tenant, std::string_view call_key);

/// What a service's adapter returns for a response: the encoded http_response if it is final, whether a success or a
/// rejection, and otherwise an error `http_STATUS` that is retried. `earlier_outcome_unknown`: see service_request.
result<bytes> classify_response(std::string_view service, const http_request& request, http_response response,
                                bool earlier_outcome_unknown,
                                std::size_t body_size_bytes_max = http_response_body_size_bytes_max);

/// The service has accepted the request, but its response cannot be stored. The run is parked.
error response_too_large(std::string_view service, const http_request& request, std::size_t body_size_bytes_max);

/// For a result of classify_response(): the rejection `http_STATUS`, or nothing if the call succeeded.
std::optional<error> rejection_of(std::string_view service, bytes_view encoded_response);

/// Whether the status shows a mistake in the service's configuration: rejected credentials or a redirect.
bool needs_operator(unsigned status);

}  // namespace bv::sagas
