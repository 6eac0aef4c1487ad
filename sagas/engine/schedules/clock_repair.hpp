#pragma once

#include "runtime/note.hpp"
#include "runtime/startup_task.hpp"

namespace bv::sagas::schedule {

/// Resets the schedules of all tenants that are ahead of node time: now, and whenever node time is set back. Their own
/// timers cannot do it, because those are in the future too. It writes nothing if there is no such schedule.
void repair_after_clock_jumps(const runtime::startup_host& host, const runtime::note_handler& notes);

}  // namespace bv::sagas::schedule
