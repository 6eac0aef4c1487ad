#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/access/callers/environment.hpp"

namespace bv::access {

/// Credentials that an application issues. Its checks may block, and reject a credential with the error `bad_token`.
/// They read entities with look_and_watch(), because the verifier caches a bearer until it expires or is revoked.
struct credential_source {
  std::string token_prefix;
  /// Checks a token that starts with `token_prefix`.
  std::function<result<edge::bearer>(const environment&, std::string_view token)> check_token;
  /// Checks a client certificate that TLS could not verify. The bearer has `proof::nothing` if the certificate is
  /// unrelated to this source. May be null; only the first source that sets it is called.
  std::function<result<edge::bearer>(const environment&, bytes_view der)> check_certificate = {};
  /// The error message for an unrelated certificate, outside HTTP.
  std::string unrelated_certificate_message = {};
  /// Each of these events revokes the bearers that watch its entity.
  std::vector<runtime::event_interest> revoking_events = {};
};

}  // namespace bv::access
