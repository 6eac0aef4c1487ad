#include "actors/shared/stripe/signature.hpp"

#include <algorithm>
#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <charconv>

namespace bv::stripe {

result<void> check_signature(std::string_view header, std::string_view body, std::string_view secret, timestamp now) {
  constexpr std::int64_t tolerance_s = 300;
  const auto words = split(header, ',');
  const auto time = std::ranges::find_if(words, [](const std::string& one) { return one.starts_with("t="); });
  const auto invalid = failure(error_kind::invalid, "signature_invalid",
                               "it is not signed with this node's webhook secret", "Stripe-Signature");
  if (time == words.end()) return invalid;

  const auto seconds = time->substr(2);
  const auto expected = "v1=" + to_hex(access::hmac(secret, (seconds + ".").append(body)));
  if (std::ranges::none_of(words, [&](const std::string& one) { return access::same_secret(one, expected); }))
    return invalid;

  std::int64_t signed_at = 0;
  std::from_chars(seconds.data(), seconds.data() + seconds.size(), signed_at);
  const auto now_s = access::seconds_of(now);
  if (signed_at >= now_s - tolerance_s && signed_at <= now_s + tolerance_s) return {};
  return failure(error_kind::invalid, "signature_stale", "it was not signed within five minutes of now",
                 "Stripe-Signature");
}

}  // namespace bv::stripe
