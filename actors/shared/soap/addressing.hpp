// WS-Addressing 1.0 (Core, section 3; SOAP Binding, section 6), with each response on its request's connection.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/shared/soap/envelope.hpp"

namespace bv::soap {

/// A `urn:uuid:` URI that is as unique as `nonce`.
std::string message_id_from(bytes_view nonce);

/// The header blocks `Action`, `MessageID`, `ReplyTo` and `To`.
std::string write_request_addressing(std::string_view operation, std::string_view message_id, std::string_view url);
/// Whether its `RelatesTo` says that it is the response to a request with another ID.
bool answers_other_request(const envelope& response, std::string_view message_id);

/// Nothing if the request uses no addressing, or if its `Action` is its operation's and it wants the response on the
/// same connection.
std::optional<fault> check_request_addressing(const envelope& request);
/// The header blocks of the response to `request`, or of a fault. Empty if the request uses no addressing.
std::string write_response_addressing(const envelope& request, bool is_fault);

}  // namespace bv::soap
