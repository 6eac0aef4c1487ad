#pragma once

#include <string_view>

#include "actors/domains/commerce/contracts/desk.hpp"
#include "actors/runtime/log/projection.hpp"

namespace bv::commerce {

/// Adds what an event of an order means for the figures. `kept`: as it was before, with the parts of its refunds, as the event has them.
result<void> count_sales(std::string_view tenant, desk::kept_order& kept, const order::event& happened,
                         runtime::projection_rows& rows);

}  // namespace bv::commerce
