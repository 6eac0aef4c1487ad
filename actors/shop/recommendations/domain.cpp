#include <bitvelocity/domain.hpp>

#include "actors/shop/recommendations/views/order_log.hpp"
#include "actors/shop/recommendations/views/query.hpp"

namespace bv::recommendations {

bv::domain domain() { return bv::domain("bv_recommendations").view(make_order_log(), {make_get_recommendations}); }

}  // namespace bv::recommendations
