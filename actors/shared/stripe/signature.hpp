#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <string_view>

namespace bv::stripe {

/// Checks the header `Stripe-Signature: t=SECONDS,v1=HEX[,v1=HEX…]` of a webhook: one of the v1 is the HMAC-SHA256 of
/// "SECONDS.BODY" (there are two while a secret is rolled), and the time is within five minutes of `now`.
/// Errors: `signature_invalid`, `signature_stale`.
result<void> check_signature(std::string_view header, std::string_view body, std::string_view secret, timestamp now);

}  // namespace bv::stripe
