#pragma once

#include <functional>
#include <memory>

#include "base/schema/cluster/region_decision.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/gateway.hpp"

/// The aggregate `bv_region` of a follower's local cluster.
namespace bv::runtime::region::decision {

result<std::vector<event>> decide(const state& current, const command& cmd, const context& ctx);
void evolve(state& current, const event& happened);

std::unique_ptr<aggregate_type> make_type();

/// Sends `cmd`, and calls `done` on any thread with the committed state after it. That state may have another node's
/// decision. After an error, the command may still take effect.
void submit(gateway& local, const command& cmd, timestamp deadline, std::function<void(result<state>)> done);

}  // namespace bv::runtime::region::decision
