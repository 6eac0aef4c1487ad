#include "protocols/webhook/domain/views/endpoints.hpp"
#include "protocols/webhook/domain/webhooks.hpp"
#include "protocols/webhooks_aggregates.hpp"

namespace bv::webhooks {

bv::domain domain() {
  return bv::domain("webhooks")
      .aggregate(aggregates())
      .view(make_endpoints(), {make_list_webhooks, make_list_attempts});
}

}  // namespace bv::webhooks
