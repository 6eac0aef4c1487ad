#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <memory>

namespace bv::recommendations {

/// `GetBvRecommendations`, over the table of make_order_log(). It keeps an index in memory for each recent tenant.
std::unique_ptr<runtime::query_handler> make_get_recommendations(common::view_handle log);

}  // namespace bv::recommendations
