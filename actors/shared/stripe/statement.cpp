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
  if (!one.made_for) return asker.tenant == entity_key::default_tenant && !asker.is_top_up();
  return one.made_for->shop == asker.shop && one.made_for->tenant == asker.tenant &&
         one.made_for->purpose == asker.purpose;
}

result<object> list_intents(const errand& task, const std::string& expanded) {
  fields query{{"created[gte]", std::to_string(access::seconds_of(task.asked.since))},
               {"expand[]", expanded},
               {"limit", std::to_string(processor::entries_per_page_max)}};
  if (!task.asked.cursor.empty()) query.emplace_back("starting_after", task.asked.cursor);
  return task.stripe.get("/v1/payment_intents", query);
}

}  // namespace

result<processor::statement> read_statement(const errand& to) {
  auto with_fees = list_intents(to, "data.latest_charge.balance_transaction");
  // A restricted key may lack the permission to read the balance.
  const bool is_forbidden = !with_fees && with_fees.error().code == "provider_key_refused";
  BV_ASSIGN(const auto list, is_forbidden ? list_intents(to, "data.latest_charge") : std::move(with_fees));

  processor::statement page;
  for (const auto* const told : elements_of(list)) {
    const auto one = intent_of(*told);
    if (access::truth_in(list, "has_more")) page.next = one.id;
    if (!concerns(to.name, one) || (one.held == 0 && one.taken == 0)) continue;
    BV_ASSIGN(const auto disputes, read_disputes(to.stripe, one));
    const auto ours = [&](std::int64_t units) { return from_stripe(units, one.currency); };
    page.entries.push_back({one.made_for ? one.made_for->id : "", one.id, ours(0).currency, ours(one.held).minor,
                            ours(one.taken).minor, ours(one.refunded + disputes.lost).minor, disputes.open});
    if (!one.fee_currency.empty()) page.entries.back().fee = from_stripe(one.fee, one.fee_currency);
  }
  return page;
}

}  // namespace bv::stripe
