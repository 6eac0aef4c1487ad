// An event with `$Bv.replacedBy` stays in the log as it was stored, and is converted whenever application code reads it
// (docs/adr/0038-upcasting-and-deletion.md).
#pragma once

#include <cstdint>

#include "runtime/entities/aggregate.hpp"

namespace bv::runtime {

/// Whether upcast_event() converts any events of the type.
bool has_upcasters(const aggregate_type& type);

/// The ordinal that upcast_event() gives a stored event with that ordinal.
std::uint16_t current_ordinal(const aggregate_type& type, std::uint16_t ordinal);

/// If `payload` is a replaced event, converts it to the last event of its chain and sets `ordinal` to that event's.
/// Otherwise, and after an error, both are unchanged. Errors: `upcast_failed`, and `handler_failed` if an upcaster throws.
result<void> upcast_event(const aggregate_type& type, std::uint16_t& ordinal, bytes& payload);

}  // namespace bv::runtime
