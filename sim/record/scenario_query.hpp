#pragma once

#include <cstdint>
#include <memory>

#include "runtime/query.hpp"
#include "sagas/engine/definition.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sim/record/store_source.hpp"

namespace bv::runtime {
class event_log;
class shard_calls;
}  // namespace bv::runtime

namespace bv::sim {

/// The query GetBvSagaScenario of a running node. What it is given must outlive it. `calls` may be null.
std::unique_ptr<runtime::query_handler> make_scenario_query(storage::store& store, const runtime::event_log& log,
                                                            runtime::shard_calls* calls, domain_list hosted,
                                                            const sagas::definitions& known);

}  // namespace bv::sim
