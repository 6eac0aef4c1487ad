#pragma once

#include <memory>

#include "runtime/inspection/inspector.hpp"
#include "runtime/query.hpp"
#include "sagas/engine/timeline/call_json.hpp"

namespace bv::sagas {

/// The query GetBvSagaTimeline. It reads the run's current state and the events of one page, so its cost does not
/// depend on the length of the history. `inspector` and `log` must outlive it.
std::unique_ptr<runtime::query_handler> make_timeline_query(const runtime::inspector& inspector,
                                                            runtime::event_log& log, call_catalog catalog);

}  // namespace bv::sagas
