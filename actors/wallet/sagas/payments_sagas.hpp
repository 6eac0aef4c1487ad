#pragma once

#include <bitvelocity/saga.hpp>
#include <vector>

namespace bv::payments_sagas {

/// Money goes from a wallet to whoever is named, or shown by a barcode.
sagas::definition pay();
/// The same for much money: somebody approves of it first.
sagas::definition pay_when_approved();
/// Money comes into a wallet through the payment processor.
sagas::definition top_up();
/// For the runs that were started before an upgrade from 0.2.0 was complete.
sagas::definition top_up_v1();
/// Moves what the provider has taken back of a top-up, or has returned, between the wallet and the outside world.
sagas::definition book_withdrawal();
/// Money goes back to whoever paid.
sagas::definition refund_payment();
/// A merchant is paid what came in, less the fee.
sagas::definition settle_merchant();

/// All of the above.
std::vector<sagas::definition> definitions();

/// What starts them, and what people say to them on the way.
std::vector<sagas::reaction> reactions();

}  // namespace bv::payments_sagas
