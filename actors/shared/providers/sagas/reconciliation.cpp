// One saga for each page of the provider's statement: recording a page asks for the next.

#include "actors/shared/providers/contracts/reconciliation.hpp"

#include <bitvelocity/saga.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/providers/contracts/errands.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"

namespace bv::providers {
namespace {

using namespace std::chrono_literals;
using sagas::call;
using sagas::to;

constexpr sagas::step_name asking{"ask the provider"};

call ask_for_page(const statement_part& of) {
  return processor::ask_for_statement(of.reconciliation, of.since, of.cursor,
                                      of.top_ups ? processor::purpose::top_up : processor::purpose::order);
}

call give_up(const statement_part& of, const sagas::story& so_far) {
  constexpr std::size_t reason_size_max = 200;  // the contract's
  return to<reconciliation::contract>(of.reconciliation,
                                      reconciliation::give_up{so_far.reason().substr(0, reason_size_max)});
}

call record_page(const statement_part& of, const sagas::story& so_far) {
  const auto told = so_far.answer_as<processor::statement>(asking);
  if (!told) return to<reconciliation::contract>(of.reconciliation, reconciliation::give_up{"provider_unreadable"});
  return to<reconciliation::contract>(of.reconciliation,
                                      reconciliation::record_page{of.number, told->entries, told->next});
}

call read_page(const reconciliation::page_wanted& fact) {
  return sagas::to_saga("read-statement", fact.id + "~" + std::to_string(fact.number),
                        statement_part{fact.id, fact.number, fact.since, fact.cursor, fact.top_ups});
}

}  // namespace

// One line a thing that happens.
// clang-format off
sagas::definition read_statement() {
  return sagas::saga<statement_part>("read-statement", sagas::version{1})
      .deadline(10min)

      .step(asking)
          .when_undone(give_up)
          .call(ask_for_page)
          .retry(sagas::exponential_with_jitter(200ms, 12)).answer_within(30s)

      .step("record the page")
          .call(record_page)
          .retry(processor::until_answered);
}
// clang-format on

sagas::reaction start_reading() {
  return sagas::when<reconciliation::contract, reconciliation::page_wanted>("read-statement", read_page);
}

}  // namespace bv::providers
