#pragma once

#include <string>
#include <string_view>

#include "actors/runtime/gateway.hpp"
#include "base/result.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {

/// What a request can be traced by: X-Correlation-Id, traceparent. What is not given is made up; a traceparent that is
/// malformed counts as not given, as its specification wants. Error `bad_correlation_id`; `from` is filled all the same.
result<void> read_trace(const request& asked, runtime::caller& from);

/// What its client shows: X-User-Id, and `Authorization: Bearer`. Both are empty if he shows nothing. Error `bad_user_id`.
result<edge::credential> credential_of(const request& asked, std::string_view wire);

/// The caller's id; the error is a 401.
result<std::string_view> required_principal(const edge::caller& who);

/// The command id of an Idempotency-Key, empty if there is none. `"k-1"`, a structured
/// field's string, is the same key as `k-1`. Two users' keys never meet each other, nor
/// the ids that sagas and timers make. Errors: `bad_idempotency_key`.
result<std::string> command_id_of(const request& asked, std::string_view principal);
/// The same of a key that stands elsewhere, at `where`.
result<std::string> command_id_for(std::string_view key, std::string_view principal, std::string_view where);

}  // namespace bv::http
