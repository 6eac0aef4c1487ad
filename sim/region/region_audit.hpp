#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "base/schema/contract.hpp"
#include "sim/region/region_history.hpp"

/// The checks at the end of a run with regions.
namespace bv::sim {

/// Marks the requests whose response came from the lost part of a branch, so that no checker holds them against the
/// surviving history. An accepted command is marked only if its record is in that part.
void mark_lost_requests(const region_history& history, std::vector<operation>& requests);

/// Compares the lines of a rejoin's export with the records that `replaced` has lost.
void check_lost_export(const region_history::branch& replaced, const std::string& node, std::string_view lines,
                       const replica_book::complaint& report);

/// Checks that the latest branch has the events of each accepted mergeable command. Call it only if every replaced
/// primary has rejoined.
void check_merged(const region_history& history, const std::vector<operation>& requests,
                  std::span<const schema::aggregate_contract* const> contracts, const replica_book::complaint& report);

}  // namespace bv::sim
