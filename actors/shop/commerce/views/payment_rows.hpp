#pragma once

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "actors/shop/commerce/contracts/payments_by_customer.hpp"

namespace bv::commerce {

/// Where rules and other read models find a payment's row.
inline constexpr std::string_view payments_view_name = "payments_by_customer";
inline bytes payment_key(std::string_view tenant, std::string_view id) {
  return bytes("p/").append(tenant).append("/").append(id);
}

/// For a query that looks up the payment of each index entry: lets the payments of other nodes be fetched in batches.
/// The arguments from `table` on are those of common::fill_page(). `id_of` returns an empty ID for other entries.
inline result<void> expect_payments(const runtime::asking& from, std::string_view tenant,
                                    const runtime::projection_view& table, const common::index_range& range, char mark,
                                    const std::optional<std::string>& cursor, std::size_t limit,
                                    std::string (*id_of)(const common::index_entry&)) {
  const auto* const view = from.find_view ? from.find_view(payments_view_name) : nullptr;
  if (view == nullptr || !view->is_partial()) return {};
  std::optional<bytes> after;
  if (cursor && !cursor->empty()) {
    BV_ASSIGN(after, common::from_cursor(mark, *cursor));
  }
  BV_ASSIGN(const auto entries, common::read_index(table, range, after, limit));
  for (const auto& entry : entries)
    if (const auto id = id_of(entry); !id.empty()) view->expect(payment_key(tenant, id));
  return {};
}

}  // namespace bv::commerce
