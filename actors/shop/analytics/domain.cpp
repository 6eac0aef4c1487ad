#include <bitvelocity/domain.hpp>

#include "actors/shop/analytics/views/live_sales.hpp"

namespace bv::analytics {

bv::domain domain() { return bv::domain("bv_analytics").view(live_sales()); }

}  // namespace bv::analytics
