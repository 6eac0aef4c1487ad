#pragma once

#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <string>
#include <string_view>

#include "actors/shared/providers/contracts/movements.hpp"

namespace bv::providers {

using common::row_key;
using common::row_or_empty;

/// A top-up and an order can have the same ID. In keys, a top-up's has this prefix, which no ID has.
inline constexpr std::string_view top_up_prefix = "top-up/";
inline std::string name_of_payment(bool is_top_up, std::string_view id) {
  return std::string(is_top_up ? top_up_prefix : "").append(id);
}

inline bytes sortable_time(timestamp at) {
  return common::ascending(static_cast<std::uint64_t>(std::max<std::int64_t>(at.ns, 0)));
}

// In `disputes`:
inline constexpr std::string_view disputes_name = "disputes";
inline bytes dispute_key(std::string_view tenant, std::string_view id) { return row_key('d', {tenant, id}); }
/// Followed by the time of the opening, newest first, and the dispute's id.
inline bytes dispute_times_prefix(std::string_view tenant) { return row_key('t', {tenant, ""}); }
inline bytes tally_key(std::string_view tenant, std::string_view payment_id) {
  return row_key('p', {tenant, payment_id});
}

// In `provider_statements`:
inline constexpr std::string_view provider_statements_name = "provider_statements";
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
/// The same for every refund that has not reached the customer, and for every movement.
inline bytes waiting_refunds_prefix(std::string_view tenant) { return row_key('w', {tenant, ""}); }
inline bytes movements_prefix(std::string_view tenant) { return row_key('v', {tenant, ""}); }
inline bytes top_up_key(std::string_view tenant, std::string_view id) { return row_key('u', {tenant, id}); }
/// Followed by the time of the credit and the top-up's id.
inline bytes credited_top_ups_prefix(std::string_view tenant) { return row_key('t', {tenant, ""}); }
inline bytes last_entry_key(std::string_view tenant, std::string_view name) { return row_key('x', {tenant, name}); }

/// For an entry whose value is a movement; empty if it cannot be decoded.
inline std::string payment_of_movement(const common::index_entry& entry) {
  movements::movement moved;
  return decode(entry.value, moved) ? moved.payment_id : "";
}

}  // namespace bv::providers
