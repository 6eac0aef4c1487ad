#include <bitvelocity/domain.hpp>

#include "actors/providers_aggregates.hpp"
#include "actors/shared/processor/calls.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"

namespace bv::providers {

bv::domain domain() {
  return bv::domain("providers")
      .aggregate(aggregates())
      .aggregate(make_dispute())
      .view(make_disputes(), {make_list_disputes})
      .view(make_provider_statements(),
            {make_list_differences, make_list_failed_refunds, make_list_waiting_refunds, make_payments_as_csv})
      .saga(wallet_sagas())
      .saga(dispute_sagas())
      .saga(book_refund_report())
      .saga(book_top_up_refund_report())
      .saga(read_statement())
      .reaction(start_repayment())
      .reaction(dispute_reactions())
      .reaction(start_reading())
      .reaction(payment_hold_reactions())
      .gate({std::string(processor::service_name), make_payment_gate});
}

}  // namespace bv::providers
