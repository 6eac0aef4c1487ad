#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <string_view>

namespace bv::payments {

/// The row that names the time zone of a tenant's business day. The shop writes it from its store settings. Without
/// the row, or without the shop, days are in UTC.
inline constexpr std::string_view time_zone_view_name = "offers";
inline bytes time_zone_key(std::string_view tenant) { return common::row_key('Z', {tenant}); }

}  // namespace bv::payments
