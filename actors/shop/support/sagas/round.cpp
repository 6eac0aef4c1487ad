// A round: one wait of a customer for an answer. It starts when a case is opened, reopened or handed over, and when the
// customer writes after an answer. If it has not ended at its deadline, the saga is compensated,
// which escalates the case.

#include <bitvelocity/saga.hpp>

#include "actors/shop/support/contracts/support_case.hpp"
#include "actors/shop/support/contracts/support_requester.hpp"
#include "actors/shop/support/support.hpp"

namespace bv::support {
namespace {

using support_case::round_ended;
using support_case::round_started;

constexpr const char* saga_name = "bv-support-round";
constexpr const char* round_is_over = "round-ended";

std::optional<timestamp> answer_due_at(const round_started& round) { return round.due_at; }

call enqueue(const round_started& round) {
  return to<support_case::contract>(round.case_id, support_case::enqueue{round.round});
}
call assign(const round_started& round) {
  return to<support_case::contract>(round.case_id,
                                    support_case::assign{round.round, round.to_agent, round.except_agent});
}
call escalate(const round_started& round) {
  return to<support_case::contract>(round.case_id, support_case::escalate{round.round});
}

std::string run_id(std::string_view case_id, std::uint32_t round) {
  return std::string(case_id) + "." + std::to_string(round);
}

call create_case(const requester::case_requested& evt) { return to<support_case::contract>(evt.case_id, evt.request); }
call start_round(const round_started& evt) { return to_saga(saga_name, run_id(evt.case_id, evt.round), evt); }
call end_round(const happened<round_ended>& fact) {
  return signal_saga(saga_name, run_id(fact.id, fact.event.round), round_is_over);
}

}  // namespace

// clang-format off
saga_definition support_round() {
  return saga<round_started>(saga_name, version{1})
      .deadline(duration::zero()).deadline_from(answer_due_at)

      .step("queue")
          .call(enqueue).retry(persistent_retry)
          .on_compensation(escalate)

      // Without an available agent, the case stays in the queue until an agent takes it or becomes available.
      .step("assign or hand over")
          .call(assign).ignore_rejection("no_agent_available").retry(persistent_retry)

      .step("wait for an answer")
          .await_signal(round_is_over);
}
// clang-format on

std::vector<reaction> case_reactions() {
  return {when<requester::contract, requester::case_requested>("create-case", create_case),
          when<support_case::contract, round_started>("start-round", start_round),
          // In order, so that the signal cannot arrive before its saga has started.
          react_to<support_case::contract, round_ended>("end-round", end_round)
              .in_entity_order()
              .ignore_rejection("saga_over")};
}

}  // namespace bv::support
