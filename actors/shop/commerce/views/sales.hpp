#pragma once

#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"

namespace bv::commerce {

/// A range of days in the shop's time zone.
struct report_period {
  std::string zone;
  common::day first, last;
  std::string shop_name = {};  ///< the seller's; empty if the store settings name none

  [[nodiscard]] timestamp begins() const { return common::beginning_of(first, zone); }
  [[nodiscard]] timestamp ends() const { return common::beginning_of(last + std::chrono::days{1}, zone); }
};

/// Defaults to the last seven days. Error: `days_invalid`.
result<report_period> period_of(const std::optional<std::string>& first, const std::optional<std::string>& last,
                                const runtime::asking& from, std::string_view tenant);

/// The report's totals, one for each currency. Both times must begin a quarter of an hour, as every midnight does.
result<std::vector<desk::figures>> sales_totals(const runtime::projection_view& view, std::string_view tenant,
                                                timestamp from, timestamp until);

/// The country whose taxes applied to the order; empty if it has neither an address nor a seller.
std::string tax_country_of(const order::state& sold);

/// The time zone in which the order's documents are dated; empty if it has none. It points into `sold`.
std::string_view document_time_zone(const order::state& sold);
/// No two time zones begin a day further apart.
inline constexpr duration zones_differ_max = std::chrono::hours{26};

/// The units that the figures count before the event; nothing if such an event never changes them.
std::optional<order::unit_list> units_to_compare(const desk::kept_order& kept, const order::event& happened);
/// Counts the units that were returned or replaced since `before`. `kept`: after the event.
result<void> count_unit_changes(std::string_view tenant, const desk::kept_order& kept, const order::unit_list& before,
                                timestamp at, runtime::projection_rows& rows);

/// Adds what an event of an order means for the figures. `kept`: as it was before, with the parts of its refunds, as the event has them.
result<void> count_sales(std::string_view tenant, desk::kept_order& kept, const order::event& happened,
                         runtime::projection_rows& rows);

}  // namespace bv::commerce
