#pragma once

#include <memory>

#include "actors/runtime/log/event_log.hpp"
#include "actors/runtime/query.hpp"

namespace bv::connector {

/// The query ListBvConnectors, with each outgoing connector's lag computed from its stored cursor and this node's log.
/// That is correct on every node and needs no report, also while a connector is paused or its broker is down.
std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log);

}  // namespace bv::connector
