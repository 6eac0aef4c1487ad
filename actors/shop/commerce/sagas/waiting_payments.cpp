// The authorization of a checkout, if it waits for the customer. These sagas have neither a deadline nor compensations:
// the checkout cancels them at its own deadline, and releases whatever they may have obtained. Only the page of a held
// order has a deadline, because that of its checkout includes the review.

#include "actors/shop/commerce/rules/orders/number.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

constexpr sagas::step_name page_opening{"open the payment page"};
constexpr sagas::step_name page_wait{"wait for the customer"};
constexpr std::string_view transfer_signal = "transfer-received";

processor::acknowledgement response_of(sagas::step_name step, const story& results) {
  return results.answer_as<processor::acknowledgement>(step).value_or(processor::acknowledgement{});
}

call ask_about_page(processor::operation operation, const purchase& bought, std::string page_id) {
  return processor::ask({.operation = operation,
                         .payment_id = payment_of(bought.order_id),
                         .order_id = bought.order_id,
                         .amount = bought.total,
                         .hosted = true,
                         .page_expires_at = bought.waits.value().pay_by,
                         .page_id = std::move(page_id)});
}

std::optional<timestamp> end_of_held_page(const purchase& bought) {
  if (!risk::is_held(bought.screening)) return std::nullopt;
  return bought.waits.value().pay_by + processor::page_grace;
}

call open_order_page(const purchase& bought) { return ask_about_page(processor::operation::open_page, bought, {}); }

call publish_order_page(const purchase& bought, const story& results) {
  return to<payment::contract>(
      payment_of(bought.order_id),
      payment::await_customer{.pay_by = bought.waits.value().pay_by,
                              .redirect_url = response_of(page_opening, results).redirect_url});
}

call check_order_page(const purchase& bought, const story& results) {
  return ask_about_page(processor::operation::check_page, bought, response_of(page_opening, results).page_id);
}

call record_page_authorization(const purchase& bought, const story& results) {
  return to<payment::contract>(payment_of(bought.order_id),
                               payment::authorize{response_of(page_wait, results).authorization_code});
}

call publish_bank_account(const purchase& bought) {
  std::optional<commerce::parties> contact;
  if (bought.particulars) {
    const auto& all = bought.particulars->parties;
    contact = commerce::parties{.email = all.email, .language = all.language, .seller = all.seller};
  }
  return to<payment::contract>(payment_of(bought.order_id),
                               payment::await_customer{.pay_by = bought.waits.value().pay_by,
                                                       .account = bought.waits.value().account,
                                                       .reference = order::number_of(bought.order_id),
                                                       .contact = contact});
}

/// A transfer takes days, and the customer may want to shop meanwhile.
call empty_cart_early(const purchase& bought) {
  return to<cart::contract>(bought.customer, cart::complete_checkout{bought.order_id});
}

call record_transfer_authorization(const purchase& bought) {
  return to<payment::contract>(payment_of(bought.order_id), payment::authorize{"bank-transfer"});
}

call send_transfer_signal(const payment::transfer_received& /*evt*/, const payment::state& current) {
  return to<sagas::run::contract>(sagas::saga_id(transfer_saga, current.order_id),
                                  sagas::run::receive{std::string(transfer_signal), ""});
}

}  // namespace

// clang-format off
sagas::definition hosted_payment() {
  return sagas::saga<purchase>(std::string(processor::order_page_saga), sagas::version{1})
      .deadline(duration::zero()).deadline_from(end_of_held_page)

      .step(page_opening)
          .call(open_order_page)
          .retry(processor::authorization_retry).wait_out_overload()

      .step("publish its address")
          .call(publish_order_page)
          .retry(processor::until_answered)

      .step(page_wait)
          .call(check_order_page)
          .poll(std::string(processor::page_pending), std::string(processor::page_signal))
          .retry(processor::page_polling)

      .step("record the authorization")
          .call(record_page_authorization)
          .retry(processor::until_answered);
}

sagas::definition transfer_payment() {
  return sagas::saga<purchase>(std::string(transfer_saga), sagas::version{1})
      .deadline(duration::zero())

      .step("publish the bank account")
          .call(publish_bank_account)
          .call(empty_cart_early)
          .retry(processor::until_answered)

      .step("wait for the transfer").await_signal(std::string(transfer_signal))

      .step("record the authorization")
          .call(record_transfer_authorization)
          .retry(processor::until_answered);
}
// clang-format on

sagas::reaction signal_transfer_receipt() {
  return sagas::when_with_state<payment::contract, payment::transfer_received>("signal-transfer", send_transfer_signal)
      .ignore_rejection("saga_over");
}

}  // namespace bv::commerce_sagas
