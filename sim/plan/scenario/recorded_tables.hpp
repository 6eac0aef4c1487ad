// The meaning of what a recording adds to a plan: its start time, [[history]] and [[query]].
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/entities/aggregate.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// plan::start as a time; nothing if it is empty. Error `plan_value`.
result<std::optional<timestamp>> start_of(const plan& what);
/// When the nodes first start. With plan::start, that is early enough for the setup phase to end before it.
timestamp world_begin_of(const plan& what);

/// The queries of the domains' read models. The contracts live as long as the list.
std::vector<const schema::query_contract*> hosted_queries(const domain_list& hosted);

/// The member of the contract's Event union that a message holds.
result<std::uint16_t> ordinal_of(const schema::aggregate_contract& contract, bytes_view event);

/// `json` is an object with one member of the contract's Event union, such as {"opened": {}}.
result<runtime::encoded_event> encode_event(const schema::aggregate_contract& contract, std::string_view json);

/// The message of a scripted result. Errors: `plan_query`, and those of the JSON.
result<bytes> encode_query_result(const domain_list& hosted, const query_result& scripted);

/// What is wrong with these parts of the plan; contexts as check_scenario() has them.
std::vector<error> check_recorded_tables(const plan& what);

}  // namespace bv::sim
