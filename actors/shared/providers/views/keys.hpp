#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <string_view>

namespace bv::providers {

using common::row_key;
using common::row_or_empty;

// In `disputes`:
inline constexpr std::string_view disputes_name = "disputes";
inline bytes tally_key(std::string_view tenant, std::string_view payment_id) {
  return row_key('p', {tenant, payment_id});
}

// In `provider_statements`:
inline bytes run_key(std::string_view tenant, std::string_view run) { return row_key('r', {tenant, run}); }
/// Followed by the payment's id; of what was not made from here, by "?" and the provider's reference.
inline bytes entries_prefix(std::string_view tenant, std::string_view run) { return row_key('e', {tenant, run, ""}); }
/// Followed by the time of the capture and the payment's id.
inline bytes captures_prefix(std::string_view tenant) { return row_key('c', {tenant, ""}); }
inline bytes correction_key(std::string_view tenant, std::string_view payment_id) {
  return row_key('m', {tenant, payment_id});
}
/// Followed by the time of the refund, the payment's id and the refund's id.
inline bytes failed_refunds_prefix(std::string_view tenant) { return row_key('f', {tenant, ""}); }

}  // namespace bv::providers
