#pragma once

#include "base/schema/contract.hpp"
#include "base/schema/ordinal.hpp"
#include "runtime/log/event_kinds.hpp"

namespace bv::runtime {

/// In those events of a contract, or in all if none is named:
/// `interest_in<cart::contract, cart::checkout_started, cart::cleared>()`.
template <class Contract, class... Events>
event_interest interest_in() {
  return {Contract::reflection().name(), {schema::ordinal_of<typename Contract::event_type, Events>()...}};
}

}  // namespace bv::runtime
