#include "actors/domains/webhooks/views/endpoints.hpp"
#include "actors/domains/webhooks/webhooks.hpp"
#include "actors/domains/webhooks_aggregates.hpp"

namespace bv::webhooks {

bv::domain domain() {
  return bv::domain("webhooks")
      .aggregate(aggregates())
      .view(make_endpoints(), {make_list_webhooks, make_list_attempts});
}

}  // namespace bv::webhooks
