#pragma once

#include <string>
#include <string_view>

#include "runtime/cluster/cluster_status.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::edge {

/// How a node sees its cluster, as every protocol tells it; OpenAPI
/// describes it. `self` is the name of a node that is alone.
std::string cluster_json(const runtime::cluster_status& seen, const runtime::event_log& events, std::string_view self);

}  // namespace bv::edge
