#pragma once

#include <bitvelocity/domain.hpp>
#include <bitvelocity/saga.hpp>
#include <memory>
#include <string_view>
#include <vector>

namespace bv::commerce_sagas {

/// A cart that was checked out becomes an order that is paid and shipped, or nothing at all.
sagas::definition checkout();
/// For the runs that were started before an upgrade from 0.2.0 was complete.
sagas::definition checkout_v1();
/// The parts of a checkout that wait for the customer, and the reaction that ends the wait for a bank transfer.
sagas::definition hosted_payment();
sagas::definition transfer_payment();
sagas::reaction signal_transfer_receipt();
/// A payment without an order, and the reaction that starts it.
sagas::definition charge_directly();
sagas::reaction start_direct_charge();
/// An order whose customer cancels it before the parcel leaves.
sagas::definition cancel_order();
/// A refund that the merchant has accepted is made on the order's payment.
sagas::definition refund_order();
/// The same as it was before merchants decided: for those that were begun then.
sagas::definition refund_order_v1();
/// A refund that was made on a payment reaches the customer.
sagas::definition pay_out();
/// The same, and the payment records the provider's response.
sagas::definition tracked_pay_out();
/// What follows from the refunds of a payment. Part of reactions().
std::vector<sagas::reaction> refund_reactions();
/// What never left the house, or is back, can be sold again.
sagas::definition restock_goods();
/// Goods that have come back are replaced by others.
sagas::definition exchange_goods();
sagas::definition exchange_goods_v1();

/// All of the above: what a node gives to its engine.
std::vector<sagas::definition> definitions();

/// What starts them, and what else follows in the shop from one aggregate to another. For sagas::make_reactions.
std::vector<sagas::reaction> reactions();

/// Invoices and credit notes on their way to the book that numbers them.
sagas::delivery invoices_to_number();

}  // namespace bv::commerce_sagas
