#pragma once

#include <bitvelocity/adapter/http_client.hpp>
#include <string>

#include "actors/shared/soap/settings.hpp"

namespace bv::soap {

/// A page of a statement fits, also in UTF-16.
inline constexpr std::size_t response_size_bytes_max = std::size_t{256} * 1024;

/// The response element of `operation`, or what the failure means for a saga:
///
///   provider_refused           conflict      a fault in `decline_faults`; the context is its most specific code
///   provider_key_refused       unavailable   a fault in `credential_faults`, 401 or 403
///   provider_failed            unavailable   a fault in `retry_faults`, or 503
///   provider_busy              overloaded    429
///   provider_unreachable       unavailable   no connection
///   provider_outcome_unknown   timeout       anything else: the gateway may have acted
///
/// The statuses 401, 403, 429 and 502 to 504 take precedence over a fault's codes.
/// Messages have fault codes but not fault strings, which may quote credentials or card data.
/// `message_id` is the request's, if it has one.
result<xml_element> classify_response(const result<http_client::answer>& response, const std::string& operation,
                                      const settings& config, timestamp now, std::string_view message_id = {});

/// `provider_outcome_unknown`.
error unknown_outcome(const std::string& cause);

inline bool is_decline(const error& problem) { return problem.code == "provider_refused"; }

}  // namespace bv::soap
