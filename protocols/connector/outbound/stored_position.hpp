// Exactly-once delivery to a database (ADR 0051). The database stores a position in the same transaction as its rows,
// and every session starts from that position. The cursor in the connector's entity only follows it, for lag and
// retention. It therefore does not matter which of the two is older after a crash, a failover or a restore.
#pragma once

#include <span>

#include "protocols/connector/delivery/event_source.hpp"

namespace bv::connector {

/// Where delivery continues. A new database starts with the events of `start_at`, or at the beginning if that is 0.
/// A position from before a restore of the log moves back to the restore point.
/// Errors: `position_ahead`, `position_foreign`, and those of reads.
result<sink_position> resume_position(const event_source& source, const sink_position& stored, timestamp start_at);

/// Adds a batch, after which every new event up to `sent` has been sent. False if there is nothing to commit.
bool advance_position(sink_position& position, const runtime::log_cursor& sent, std::span<const message* const> batch);

}  // namespace bv::connector
