#pragma once

#include "protocols/connector/delivery/lane.hpp"

/// The stored state names times, because rules cannot see the log. The first worker of a lane turns them into offsets.
/// With `tracks_epoch`, a cursor from before a restore moves back to the restore point.
/// Errors: `bad_cursor`, `log_behind`, and those of reads.
namespace bv::connector {

result<lane_position> live_position(const event_source& source, const model::state& state, bool tracks_epoch);

/// All of the state's replay, which must exist. It ends at `live` at the latest, because later events are sent anyway.
result<lane_position> replay_range(const event_source& source, const model::state& state,
                                   const runtime::log_cursor& live);

/// What remains of that range.
result<lane_position> replay_position(const event_source& source, const model::state& state,
                                      const runtime::log_cursor& live, bool tracks_epoch);

}  // namespace bv::connector
