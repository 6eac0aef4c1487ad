#pragma once

#include <cstdint>
#include <memory>

#include "runtime/query.hpp"
#include "sagas/engine/definition.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sim/record/store_source.hpp"

namespace bv::sim {

/// The query GetBvSagaScenario of a running node. `store` and `known` must outlive it.
std::unique_ptr<runtime::query_handler> make_scenario_query(storage::store& store, std::uint16_t shards,
                                                            domain_list hosted, const sagas::definitions& known);

}  // namespace bv::sim
