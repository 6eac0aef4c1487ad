#include <bitvelocity/domain.hpp>

#include "actors/shop/storefront/views/published.hpp"
#include "actors/storefront_aggregates.hpp"

namespace bv::storefront {

bv::domain domain() {
  return bv::domain("bv_storefront")
      .aggregate(aggregates())
      .view(make_published(), {make_get_frame, make_get_legal_text});
}

}  // namespace bv::storefront
