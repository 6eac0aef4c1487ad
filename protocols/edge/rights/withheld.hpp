#pragma once

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"
#include "base/time.hpp"

/// What is not for everybody yet (`$Bv.withheld`). Of a contract that has such fields, bytes that are no message are withheld.
namespace bv::edge {

bool is_state_withheld(const schema::aggregate_contract& of, bytes_view state, timestamp now);
bool is_event_withheld(const schema::aggregate_contract& of, bytes_view event, timestamp happened_at);

}  // namespace bv::edge
