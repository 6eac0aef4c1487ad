#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/edge/addresses.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/http/core/message.hpp"
#include "runtime/gateway.hpp"

namespace bv::http {

/// Takes X-Correlation-Id, if the request has it. Error `bad_correlation_id`.
result<void> read_correlation(const request& asked, runtime::caller& from);

/// Both are views into the request.
struct forwarded_address {
  std::string_view address;
  std::string_view unreadable = {};  ///< a trusted proxy's entry that is invalid; `address` is then that proxy's
};
/// The client's address: the peer's, or the one that `trusted` proxies report. An entry of X-Forwarded-For may have a
/// port, and brackets around an IPv6 address.
forwarded_address client_address(const request& asked, const std::vector<edge::network>& trusted);

/// What its client shows: X-User-Id, `Authorization: Bearer`, a certificate. `cookies` is memory for those. Error `bad_user_id`.
result<edge::credential> credential_of(const request& asked, const edge::credentials& callers, std::string& cookies);

/// Of an Authorization field; empty if it has none that is meant for this node.
std::string_view bearer_token(std::string_view authorization, const edge::credentials& callers);

/// A browser shows cookies and certificates by itself, for whichever page asks it to. Error `origin_not_allowed`.
result<void> check_origin(const request& asked, const edge::caller& who);

/// The caller's id; the error is a 401.
result<std::string_view> required_principal(const edge::caller& who);

/// `stale`, or `linearizable`, which is meant without a word. Error `consistency_unknown`, at `where`.
result<runtime::consistency> consistency_named(std::optional<std::string_view> said, std::string_view where);

/// The command id of an Idempotency-Key, empty if there is none. `"k-1"`, a structured
/// field's string, is the same key as `k-1`. Two users' keys never meet each other, nor
/// the ids that sagas and timers make. Errors: `bad_idempotency_key`.
result<std::string> command_id_of(const request& asked, std::string_view principal);
/// The key itself; nothing if there is none.
std::optional<std::string> idempotency_key_of(const request& asked);
/// The command id of a key that stands elsewhere, at `where`.
result<std::string> command_id_for(std::string_view key, std::string_view principal, std::string_view where);

}  // namespace bv::http
