#pragma once

#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <memory>
#include <vector>

namespace bv::providers {

std::vector<sagas::definition> wallet_sagas();
sagas::reaction start_repayment();

std::vector<sagas::definition> dispute_sagas();
std::vector<sagas::reaction> dispute_reactions();

sagas::definition book_refund_report();
sagas::definition book_top_up_refund_report();

sagas::definition read_statement();
sagas::reaction start_reading();

/// Null unless the node's region record has a forced promotion.
std::shared_ptr<sagas::service_gate> make_payment_gate(const sagas::gate_host& host);
std::vector<sagas::reaction> payment_hold_reactions();

}  // namespace bv::providers
