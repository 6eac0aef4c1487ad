#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/toolkit/basics.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/stripe/amounts.hpp"
#include "actors/shared/stripe/disputes.hpp"
#include "actors/shared/stripe/operations.hpp"

namespace bv::stripe {
namespace {

/// What no shop of ours has made is shown to who runs the account: the default tenant.
bool concerns(const payment_name& asker, const intent& one) {
  if (!one.made_for) return asker.tenant == entity_key::default_tenant;
  return one.made_for->shop == asker.shop && one.made_for->tenant == asker.tenant &&
         one.made_for->purpose == asker.purpose;
}

}  // namespace

result<processor::statement> read_statement(const errand& to) {
  fields query{{"created[gte]", std::to_string(access::seconds_of(to.asked.since))},
               {"expand[]", "data.latest_charge"},
               {"limit", std::to_string(processor::entries_per_page_max)}};
  if (!to.asked.cursor.empty()) query.emplace_back("starting_after", to.asked.cursor);
  BV_ASSIGN(const auto list, to.stripe.get("/v1/payment_intents", query));

  processor::statement page;
  for (const auto* const told : elements_of(list)) {
    const auto one = intent_of(*told);
    if (access::truth_in(list, "has_more")) page.next = one.id;
    if (!concerns(to.name, one) || (one.held == 0 && one.taken == 0)) continue;
    BV_ASSIGN(const auto disputes, read_disputes(to.stripe, one));
    const auto ours = [&](std::int64_t units) { return from_stripe(units, one.currency); };
    page.entries.push_back({one.made_for ? one.made_for->id : "", one.id, ours(0).currency, ours(one.held).minor,
                            ours(one.taken).minor, ours(one.refunded + disputes.lost).minor, disputes.open});
  }
  return page;
}

}  // namespace bv::stripe
