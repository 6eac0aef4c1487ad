#pragma once

#include <bitvelocity/parts.hpp>

namespace bv::analytics {

/// The read model `bv_analytics` with its query.
domain_view live_sales();

}  // namespace bv::analytics
