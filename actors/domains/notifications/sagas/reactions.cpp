// What is worth a letter, and what follows from one.
#include "actors/domains/notifications/contracts/recipient.hpp"
#include "actors/domains/notifications/letters/order_letter.hpp"
#include "actors/domains/notifications/letters/webhook_letter.hpp"
#include "actors/domains/notifications/notifications.hpp"
#include "actors/domains/storefront/views/published.hpp"
#include "base/signature.hpp"

namespace bv::notifications {
namespace {

namespace order = commerce::order;
namespace payment = commerce::payment;
namespace endpoint = webhooks::endpoint;
using calls = std::vector<sagas::call>;

/// The letter's id is made of the event's place in the log: if that comes again, however late, the letter is there.
sagas::call letter_for(const runtime::logged_event& cause, letter::compose draft) {
  return sagas::to<letter::contract>(to_hex(hash128(cause.entity.text() + "/" + std::to_string(cause.version))),
                                     std::move(draft));
}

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

template <class Fact>
calls to_maker(const runtime::logged_event& logged, const Fact& fact, const endpoint::state& now) {
  if (fact.tell.empty() || now.removed) return {};
  const std::string maker(now.maker.empty() ? "operator" : signature::of(now.maker).principal);
  return {letter_for(logged, webhook_letter(fact, std::string(logged.entity.id()), maker))};
}

calls tell_live(const letter::written& fact) {
  if (!entity_key::make(entity_key::default_tenant, recipient::contract::reflection().name(), fact.recipient))
    return {};
  return {sagas::to<recipient::contract>(fact.recipient,
                                         recipient::tell{fact.id, fact.topic, fact.about, fact.content.subject})};
}

sagas::call forget_device(const letter::device_gone& fact) {
  return sagas::to<recipient::contract>(fact.recipient, recipient::unsubscribe{fact.device});
}

}  // namespace

std::vector<sagas::reaction> reactions() {
  using sagas::when_with_state;
  const std::string writing = "write-letter";
  const std::string settings(storefront::published_name);
  return {when_with_state<order::contract, order::customer_due>(writing, to_customer),
          when_with_state<payment::contract, payment::customer_awaited>(writing, request_transfer),
          when_with_state<order::contract, order::invoice_due>("notify-merchant", to_merchant_with_invoice)
              .only_if(settings, storefront::may_have_merchant_email),
          when_with_state<order::contract, order::customer_due>("notify-merchant", to_merchant_without_invoice)
              .only_if(settings, storefront::may_have_merchant_email),
          when_with_state<endpoint::contract, endpoint::disabled>(writing, to_maker<endpoint::disabled>),
          when_with_state<endpoint::contract, endpoint::recovered>(writing, to_maker<endpoint::recovered>),
          when_with_state<endpoint::contract, endpoint::events_lost>(writing, to_maker<endpoint::events_lost>),
          sagas::when<letter::contract, letter::written>("tell-live", tell_live),
          sagas::when<letter::contract, letter::device_gone>("forget-device", forget_device)};
}

}  // namespace bv::notifications
