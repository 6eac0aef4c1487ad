#pragma once

#include "runtime/entities/aggregate.hpp"
#include "runtime/upgrading.hpp"

namespace bv::common {

/// Whether a node of version 0.2.0 may have to read what this decision writes.
inline bool has_nodes_of_0_2(const runtime::context& ctx) {
  return runtime::cluster_is_below(ctx.known, runtime::level_after_0_2);
}

/// Error `cluster_upgrading`, which sagas and providers' webhooks retry.
inline result<void> require_feature_level(const runtime::context& ctx, std::uint32_t level) {
  if (!runtime::cluster_is_below(ctx.known, level)) return {};
  return failure(error_kind::unavailable, "cluster_upgrading", "this is recorded only after every node is upgraded");
}

inline result<void> require_no_nodes_of_0_2(const runtime::context& ctx) {
  return require_feature_level(ctx, runtime::level_after_0_2);
}

}  // namespace bv::common
