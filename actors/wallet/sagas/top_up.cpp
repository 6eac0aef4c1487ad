// The processor takes its time: it says at once whether it will try, and tells later,
// by a signal to the saga, whether the money is there. The wallet gets it only then. With a hosted
// top-up, the customer first authorizes the amount on the processor's page.

#include <bitvelocity/toolkit/rules.hpp>

#include "actors/wallet/sagas/calls.hpp"

namespace bv::payments_sagas {
namespace {

using namespace std::chrono_literals;

constexpr sagas::step_name request{"ask the processor"};

constexpr auto confirmed_within = 1h;

bool is_hosted(const movement& of) { return of.pay_by != timestamp{}; }

call ask(processor::operation what, const movement& of, std::string page_id = {}) {
  return processor::ask({.operation = what,
                         .payment_id = of.intent_id,
                         .order_id = of.intent_id,
                         .amount = of.amount,
                         .purpose = processor::purpose::top_up,
                         .hosted = is_hosted(of),
                         .page_expires_at = of.pay_by,
                         .page_id = std::move(page_id)});
}

processor::acknowledgement first_response(const story& so_far) {
  return so_far.answer_as<processor::acknowledgement>(request).value_or(processor::acknowledgement{});
}

call authorize(const movement& of) {
  // Version 1 cannot wait. It gets such a top-up only in the moment in which the cluster's feature level rises.
  if (is_hosted(of))
    return sagas::failed_call({error_kind::conflict, "cluster_upgrading", "the payment page is not available yet"});
  return ask(processor::operation::authorize, of);
}
call authorize_or_open_page(const movement& of) {
  return is_hosted(of) ? ask(processor::operation::open_page, of) : authorize(of);
}
call reverse(const movement& of, const story& so_far) {
  return ask(processor::operation::reverse, of, first_response(so_far).page_id);
}
call capture(const movement& of, const story& so_far) {
  return ask(processor::operation::capture, of, first_response(so_far).page_id);
}

std::optional<call> publish_top_up_page(const movement& of, const story& so_far) {
  if (!is_hosted(of)) return std::nullopt;
  return to<intent::contract>(of.intent_id, intent::await_customer{first_response(so_far).redirect_url});
}
std::optional<call> check_top_up_page(const movement& of, const story& so_far) {
  if (!is_hosted(of)) return std::nullopt;
  return ask(processor::operation::check_page, of, first_response(so_far).page_id);
}
std::optional<timestamp> end_of_top_up_page(const movement& of) {
  return is_hosted(of) ? std::optional(of.pay_by + processor::page_grace) : std::nullopt;
}

call tell_collecting(const movement& of, const story& so_far) {
  const auto told = so_far.answer_as<processor::acknowledgement>(request);
  return to<intent::contract>(of.intent_id, intent::collect{told ? told->authorization_code : ""});
}
call open_source(const movement& of) { return open_for_platform(account::kind::outside, of.from, of.amount.currency); }

/// Under the payment's id: were it sent twice, the books would show it.
call credit(const movement& of) {
  return to<account::contract>(of.from, account::transfer{of.intent_id, of.to, of.amount, of.memo});
}
call settle_top_up(const movement& of) { return to<intent::contract>(of.intent_id, intent::settle{}); }
call refuse_top_up(const movement& of, const story& so_far) {
  return to<intent::contract>(of.intent_id, intent::refuse{reason_of(so_far)});
}

/// Held first, so that the money moves once however late the saga is redriven. `intent_id` is the transfer's ID.
call hold_withdrawal(const movement& of) {
  return to<account::contract>(of.from, account::hold_for_provider{of.intent_id, of.to, of.amount});
}
call post_withdrawal(const movement& of) {
  return to<account::contract>(of.from, account::post{of.intent_id, std::nullopt, of.memo});
}

}  // namespace

// One line a thing that happens.
// clang-format off
sagas::definition top_up() {
  return sagas::saga<movement>("top-up", sagas::version{2})
      .from_feature_level(runtime::level_after_0_2)
      .deadline(confirmed_within + 5min).deadline_from(end_of_top_up_page)

      .step(request)
          .when_undone(refuse_top_up)
          .call(authorize_or_open_page).compensate(reverse)
          .retry(processor::authorization_retry).wait_out_overload()
          .retry_undo(processor::until_answered)

      .step("tell that it is on its way")
          .call(tell_collecting)
          .call(publish_top_up_page)
          .call(open_source)

      .step("wait for the customer")
          .call(check_top_up_page)
          .poll(std::string(processor::page_pending), std::string(processor::page_signal))
          .retry(processor::page_polling)

      .step("confirmation").await_signal(std::string(confirmed_signal)).timeout(confirmed_within)

      .step("take the money").point_of_no_return().compensate_if_rejected()
          .call(capture)
          .retry(processor::until_answered)

      // An empty wallet can be reopened in another currency meanwhile. The reversal then returns the money.
      .step("credit the wallet").compensate_if_rejected()
          .call(credit)
          .retry(processor::until_answered)

      .step("settle")
          .call(settle_top_up)
          .retry(processor::until_answered);
}

sagas::definition book_withdrawal() {
  return sagas::saga<movement>(std::string(withdrawal_saga), sagas::version{1})
      .step("hold the money").point_of_no_return()
          .call(hold_withdrawal)
          .retry(processor::until_answered)

      .step("send it")
          .call(post_withdrawal)
          .retry(processor::until_answered);
}

sagas::definition top_up_v1() {
  return sagas::saga<movement>("top-up", sagas::version{1})
      .deadline(confirmed_within + 5min)

      .step(request)
          .when_undone(refuse_top_up)
          .call(authorize).or_else_undo(reverse)
          .retry(sagas::exponential_with_jitter(200ms, 8, 3s)).answer_within(5s)
          .retry_undo(processor::until_answered)

      .step("tell that it is on its way")
          .call(tell_collecting)
          .call(open_source)

      .step("confirmation").await_signal(std::string(confirmed_signal)).timeout(confirmed_within)

      .step("take the money").point_of_no_return()
          .call(capture)
          .retry(processor::until_answered)

      .step("credit the wallet")
          .call(credit)
          .retry(processor::until_answered)

      .step("settle")
          .call(settle_top_up)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace bv::payments_sagas
