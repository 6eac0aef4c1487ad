#pragma once

#include <functional>
#include <memory>

#include "runtime/entities/aggregate.hpp"

namespace bv::runtime {

/// Replaces facts::find(). `ctx.known` has the node's own rows.
using row_lookup =
    std::function<std::optional<bytes>(const context& ctx, std::string_view model, std::string_view key)>;

/// The same aggregate, but its decisions look up rows through `lookup`. `rules` must be a typed_aggregate.
std::shared_ptr<const aggregate_type> with_lookup(std::shared_ptr<const aggregate_type> rules, row_lookup lookup);

}  // namespace bv::runtime
