#include "actors/shop/letters/reactions.hpp"

#include <bitvelocity/toolkit/letters.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/letters/order_letter.hpp"
#include "actors/shop/storefront/views/published.hpp"

namespace bv::notifications {
namespace {

namespace order = commerce::order;
namespace payment = commerce::payment;
using calls = std::vector<sagas::call>;

calls request_transfer(const runtime::logged_event& logged, const payment::customer_awaited& fact,
                       const payment::state& now) {
  if (!fact.account || !fact.contact || (fact.contact->email.empty() && fact.contact->language.empty())) return {};
  return {letter_for(logged, transfer_letter(fact, now))};
}

/// A paid order announces its invoice, its confirmation or both, and the letter's ID is the same for either. Reacting
/// to `paid` itself would add a log record to every order, even where the shop is not set up.
calls to_merchant(const runtime::logged_event& cause, const order::state& now) {
  return {sagas::to<letter::contract>(to_hex(hash128(cause.entity.text() + "/merchant")), merchant_letter(now))};
}
calls to_merchant_with_invoice(const runtime::logged_event& logged, const order::invoice_due& fact,
                               const order::state& now) {
  return fact.refund_id.empty() ? to_merchant(logged, now) : calls{};
}
calls to_merchant_without_invoice(const runtime::logged_event& logged, const order::customer_due& fact,
                                  const order::state& now) {
  const bool has_invoice = now.particulars && now.particulars->parties.seller;
  return fact.topic == order::topic::paid && !has_invoice ? to_merchant(logged, now) : calls{};
}

calls to_customer(const runtime::logged_event& logged, const order::customer_due& fact, const order::state& now) {
  return {letter_for(logged, order_letter(fact, now))};
}

std::optional<bytes> find_with_merchant(const runtime::context& ctx, std::string_view model, std::string_view key) {
  if (model == storefront_path) return "/shop";
  if (model == merchant_admin_path) return "/desk";
  return model == merchant_address ? storefront::merchant_email(ctx) : ctx.known.find(model, key);
}

}  // namespace

void add_order_letters(bv::domain& hosted) {
  if (hosted.name != "post") return;
  for (auto& type : hosted.aggregates)
    if (&type->contract() == &letter::contract::reflection()) type = runtime::with_lookup(type, find_with_merchant);
  hosted.optional_types = std::vector{order::contract::reflection().name(), payment::contract::reflection().name()};
  using sagas::when_with_state;
  const std::string writing = "write-letter";
  const std::string settings(storefront::published_name);
  hosted.reactions.insert(
      hosted.reactions.begin(),
      {when_with_state<order::contract, order::customer_due>(writing, to_customer),
       when_with_state<payment::contract, payment::customer_awaited>(writing, request_transfer),
       when_with_state<order::contract, order::invoice_due>("notify-merchant", to_merchant_with_invoice)
           .only_if(settings, storefront::may_have_merchant_email),
       when_with_state<order::contract, order::customer_due>("notify-merchant", to_merchant_without_invoice)
           .only_if(settings, storefront::may_have_merchant_email)});
}

}  // namespace bv::notifications
