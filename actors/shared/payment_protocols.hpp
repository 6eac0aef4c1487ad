#pragma once

#include <bitvelocity/adapter/protocol.hpp>
#include <vector>

namespace bv {

/// The payment processor with all its providers: Stripe, a SOAP gateway and the mock.
std::vector<edge::protocol> payment_protocols();

}  // namespace bv
