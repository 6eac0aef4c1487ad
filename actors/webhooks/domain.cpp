#include "actors/webhooks/views/endpoints.hpp"
#include "actors/webhooks/webhooks.hpp"
#include "actors/webhooks_aggregates.hpp"

namespace bv::webhooks {

bv::domain domain() {
  return bv::domain("webhooks")
      .aggregate(aggregates())
      .view(make_endpoints(), {make_list_webhooks, make_list_attempts});
}

}  // namespace bv::webhooks
