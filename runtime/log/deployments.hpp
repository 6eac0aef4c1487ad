// When each subscription was first deployed, so that a new one skips the history before it and nothing else.
//
// The times are kept among the journal's cursors, on every shard. A cursor is written with the next commit, so a node
// stores no event without them, and backups contain them. Nodes exchange cursors and keep the greater value. A time is
// stored as its complement, so all nodes agree on the earliest: the start of a rolling deployment.
//
//   deployed/at/NAME    the time; 0 if the subscription has no history to skip
//   deployed/end/NAME   1 + the end of the shard's log when this node first led it with NAME; not exchanged
//   deployed/tracked    set once the times are recorded: a subscription that has none after that is new
//
// A subscription that was removed and returns also skips that gap, from the first start of a node without it to the
// first start with it again. Events that were pending at its removal are still handled.
//
//   deployed/removed/K/NAME, deployed/returned/K/NAME   the times of gap K; it has its own end/K/NAME
//   deployed/starts, deployed/start/N                   how often and when this node started; not exchanged
//   deployed/seen/NAME                                  this node's last start with NAME; not exchanged
//
// A subscription that runs without its optional types moves its cursor past their events. So from the first such run
// on, those types have a second cursor, which moves only while the subscription has them.
//
//   optional/NAME   1 + the offset through which their events are handled; 0 if the subscription's cursor applies
//
// Whenever the stored data leaves a doubt, the subscription counts as old and skips nothing.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/log/subscription.hpp"
#include "runtime/note.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

inline constexpr std::string_view deployment_cursor_prefix = "deployed/";

inline std::string optional_cursor(const event_handler& handler) { return "optional/" + handler.name(); }

/// Sends a cursor to other nodes, which take over where a subscription stops.
using cursor_teller = std::function<void(storage::shard_id, const std::string& subscription, storage::event_offset)>;

/// The events of one shard that were stored while a subscription was not deployed.
struct skipped_history {
  struct period {
    timestamp from, until;
  };
  std::vector<period> periods;
  storage::event_offset through;  ///< protects later events from a clock that is set back

  [[nodiscard]] bool contains(const logged_event& event) const {
    return event.offset <= through && std::ranges::any_of(periods, [&](const period& absent) {
             return absent.from <= event.at && event.at < absent.until;
           });
  }
};

/// A view of the node's journal; what it refers to must outlive it. Threads: any.
struct deployments {
  storage::journal& journal;
  event_log& log;
  const std::vector<std::shared_ptr<event_handler>>& handlers;
  const note_handler& notes;
  timestamp started_at;              ///< of this process
  cursor_teller broadcast;           ///< empty on a single node
  bool joins_cluster = false;        ///< an empty log then does not mean that there is no history
  bool handlers_can_change = false;  ///< see node_options

  /// Records the subscriptions that have no time yet. Call it once, before the node accepts commands.
  [[nodiscard]] result<void> record() const;
  /// Call it when this node becomes the shard's leader.
  [[nodiscard]] result<skipped_history> history_of(const event_handler& handler, storage::shard_id shard) const;
  /// Sends the times and the subscriptions' progress, for a node that may have missed them.
  [[nodiscard]] result<void> announce(const cursor_teller& send) const;
};

}  // namespace bv::runtime
