// The processor takes its time: it says at once whether it will try, and tells later,
// by a signal to the saga, whether the money is there. The wallet gets it only then.

#include "actors/domains/payments/sagas/calls.hpp"
#include "sagas/processor/calls.hpp"

namespace bv::payments_sagas {
namespace {

using namespace std::chrono_literals;

constexpr sagas::step_name request{"ask the processor"};

constexpr auto confirmed_within = 1h;

call ask(processor::operation what, const movement& of) {
  return processor::ask({.operation = what,
                         .payment_id = of.intent_id,
                         .order_id = of.intent_id,
                         .amount = of.amount,
                         .purpose = processor::purpose::top_up});
}
call authorize(const movement& of) { return ask(processor::operation::authorize, of); }
call reverse(const movement& of) { return ask(processor::operation::reverse, of); }
call capture(const movement& of) { return ask(processor::operation::capture, of); }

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

}  // namespace

// One line a thing that happens.
// clang-format off
sagas::definition top_up() {
  return sagas::saga<movement>("top-up", sagas::version{1})
      .deadline(confirmed_within + 5min)

      .step(request)
          .when_undone(refuse_top_up)
          .call(authorize).or_else_undo(reverse)
          .retry(sagas::exponential_with_jitter(200ms, 8, 3s)).answer_within(5s)

      .step("tell that it is on its way")
          .call(tell_collecting)
          .call(open_source)

      .step("confirmation").await_signal(std::string(confirmed_signal)).timeout(confirmed_within)

      .step("take the money").point_of_no_return()
          .call(capture)
          .retry(sagas::default_undo_retry)

      .step("credit the wallet")
          .call(credit)
          .retry(sagas::default_undo_retry)

      .step("settle")
          .call(settle_top_up)
          .retry(sagas::default_undo_retry);
}
// clang-format on

}  // namespace bv::payments_sagas
