// The stored cursor of a dormant subscription (reader_progress.hpp) precedes some events that it does not want. These
// functions serve the code that must know where the subscription really is. Both read the log from the stored cursor,
// which log_waker keeps close to the end.
#pragma once

#include <span>

#include "runtime/log/deployments.hpp"
#include "runtime/log/retention.hpp"
#include "runtime/stored_data/upcasting_log.hpp"
#include "storage/backup/cursors.hpp"

namespace bv::runtime {

/// Sets `passed` of each follower that has a name, and so a stored cursor, to the position before its next wanted event.
/// It needs no message from the shard's leader. Where the log cannot be read, the position is the stored cursor.
void locate_subscriptions(std::span<log_follower> followers, storage::journal& journal, event_log& log);

/// A subscription that wants more kinds than in the node's previous run must not get the events that it was dormant
/// for. This moves its cursors past them, and records the kinds that it wants now:
///
///     deployed/wants/NAME, deployed/wants/NAME/KIND   the last run that had the subscription, and that wanted the kind
///
/// Only for a single node, because another node may have wanted other kinds. Call it before deployments::record().
/// `stored` is the log that `converted` reads.
result<void> pass_dormant_events(const deployments& node, event_log& stored, const upcasting_log& converted,
                                 storage::cursor_writer& cursors);

}  // namespace bv::runtime
