#include <bitvelocity/app.hpp>

#include "actors/shop/cli/subcommands.hpp"
#include "actors/shop/letters/reactions.hpp"

namespace bv::apps {

app shop() {
  // Customers can pay from a wallet, and the end-of-day check reads its ledger.
  return {.required = {"wallet"},
          .domains = {"commerce", "catalogue", "bv_storefront", "bv_experiments", "bv_analytics", "bv_closing",
                      "bv_recommendations", "bv_support"},
          .extensions = {notifications::add_order_letters},
          .commands = {tools::add_catalog_commands, tools::add_probe}};
}

}  // namespace bv::apps
