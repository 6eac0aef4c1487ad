#pragma once

#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/gateway.hpp"
#include "runtime/log/event_log.hpp"

/// What somebody is shown who may not see what a contract withholds (`$Bv.withheld`). Streams have it in their filter.
namespace bv::edge {

/// Hands on `not_found` in place of a state that is withheld.
runtime::view_handler unless_withheld(const schema::aggregate_contract& of, entity_key entity, timestamp now,
                                      runtime::view_handler answer);

/// As event_log::history(), without the events that are withheld. May touch the disk.
result<std::vector<runtime::logged_event>> open_history(runtime::event_log& log, const schema::aggregate_contract& of,
                                                        const entity_key& entity, std::uint64_t after_version,
                                                        std::size_t count_max);

}  // namespace bv::edge
