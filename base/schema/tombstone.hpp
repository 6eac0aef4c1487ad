#pragma once

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"

namespace bv::schema {

/// Whether a state says that its entity is gone: its $tombstone is set. False for contracts without one, and
/// for bytes that are no message.
bool is_gone(const aggregate_contract& contract, bytes_view state);

/// What remains of the state of a deleted entity: its owner fields, so that permissions still apply, and a $tombstone
/// that is set if the contract has one. All other fields have their defaults.
bytes tombstone_of(const aggregate_contract& contract, bytes_view state);

}  // namespace bv::schema
