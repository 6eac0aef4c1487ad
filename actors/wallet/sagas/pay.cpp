// What is promised to the receiver is held, then sent. Until it is sent, everything can be undone.

#include <utility>

#include "actors/shared/risk/sagas/screening.hpp"
#include "actors/wallet/sagas/calls.hpp"

namespace bv::payments_sagas {
namespace {

using namespace std::chrono_literals;

constexpr duration decided_within = 72h;

std::optional<call> claim_barcode(const movement& of) {
  if (of.barcode.empty()) return std::nullopt;
  return to<barcode::contract>(of.barcode, barcode::claim{of.intent_id});
}
std::optional<call> release_barcode(const movement& of) {
  if (of.barcode.empty()) return std::nullopt;
  return to<barcode::contract>(of.barcode, barcode::release{of.intent_id});
}
std::optional<call> complete_barcode(const movement& of) {
  if (of.barcode.empty()) return std::nullopt;
  return to<barcode::contract>(of.barcode, barcode::complete{of.intent_id});
}

call hold(const movement& of) {
  if (risk::is_declined(of.screening)) return risk::decline_payment();
  return to<account::contract>(of.from, account::put_on_hold{of.intent_id, of.to, of.amount, held_for_s});
}
call let_go(const movement& of) { return to<account::contract>(of.from, account::release{of.intent_id}); }
call send(const movement& of) {
  return to<account::contract>(of.from, account::post{of.intent_id, std::nullopt, of.memo});
}

/// A payment that fraud scoring holds waits here, where the saga has no deadline and a rejection still undoes it. This
/// is one list, so that `send` keeps its place, and with it its command ID, in the runs of earlier releases.
sagas::calls send_after_review(const movement& of) {
  sagas::calls made;
  if (auto review = risk::await_review(of.screening)) {
    review->blocks_later_calls = true;
    made.push_back(std::move(review));
  }
  made.emplace_back(send(of));
  return made;
}

call settle(const movement& of) { return to<intent::contract>(of.intent_id, intent::settle{}); }
call refuse(const movement& of, const story& so_far) {
  return to<intent::contract>(of.intent_id, intent::refuse{reason_of(so_far)});
}

// One line a thing that happens.
// clang-format off
sagas::definition payment(std::string name, duration deadline, bool with_approval) {
  auto saga = sagas::saga<movement>(std::move(name), sagas::version{1});
  saga.deadline(deadline)

      .step("hold the money")
          .when_undone(refuse)
          .call(claim_barcode).or_else_undo(release_barcode)
          .call(hold).or_else_undo(let_go)
          .retry(until_its_turn).retry_undo(processor::until_answered);

  if (with_approval)
    saga.step("approval").await_signal(std::string(approved_signal));

  return saga
      .step("send it").point_of_no_return().compensate_if_rejected()
          .call(send_after_review)
          .retry(processor::until_answered).retry_undo(processor::until_answered)

      .step("settle")
          .call(complete_barcode)
          .call(settle)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace

sagas::definition pay() { return payment("pay", waits_at_most, false); }
sagas::definition pay_when_approved() { return payment("pay-when-approved", decided_within, true); }

}  // namespace bv::payments_sagas
