#pragma once

#include <memory>

#include "runtime/log/served_projection.hpp"
#include "runtime/partial/shard_calls.hpp"

namespace bv::runtime {

/// Responds to the row_request messages for one read model, with the rows of those shards that its table has ready. If
/// the call's own shard is not among them, the error makes the caller try another replica.
shard_calls::service make_row_service(std::shared_ptr<const served_projection> served, per_shard_rows layout,
                                      const event_log& log);

}  // namespace bv::runtime
