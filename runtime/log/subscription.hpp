#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/gateway.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/log/projection.hpp"

namespace bv::runtime {

/// How a follower is given the events of a shard.
struct follow_rules {
  /// From the oldest that it is not done with on: so far it gets ahead of one that fails, and so many are under way.
  std::size_t under_way_max = 64;
  /// An entity's next event comes when its last one is done; those of others go on.
  bool one_by_one = false;
  /// A single node hands over events once they are appended, before they are committed. The handler's only effects must
  /// be commands with origin::saga, which a crash then loses together with the event (order/commit_order.hpp).
  bool begins_at_append = false;
  /// A handler that was removed and returns also gets the events of the meantime (deployments.hpp).
  bool catches_up = false;
};

/// What a node offers to a handler that looks into read models or collects events before it acts.
struct handler_host {
  /// The served table of a read model; null if there is none of that name. If handle() reads a row of another
  /// node, the read fails. The handler must pass that error to `done`, and gets the event again once the row is here.
  std::function<std::shared_ptr<const projection_view>(std::string_view name)> find_view;
  /// Runs an action after a delay, never concurrently with begin(), handle() or another action. The action is dropped
  /// if the node stops first. Threads: any.
  std::function<void(duration delay, std::function<void()> action)> schedule = {};
};

/// Follows the log with a durable cursor a shard: each event at least once, in the order of its shard; after a
/// crash some come again. What it causes must therefore carry ids made of the event's.
class event_handler {
 public:
  virtual ~event_handler() = default;
  /// [a-z0-9_.-]; names the cursor.
  virtual std::string name() const = 0;
  virtual std::vector<event_interest> interests() const = 0;
  /// Whether a new name starts at the first event, or at the first one stored after it was deployed.
  virtual bool replays_history() const { return true; }
  virtual follow_rules rules() const { return {}; }
  /// Set if the handler follows some types only in some deployments: those types, or an empty list while it lacks them.
  /// Their events wait until it has them again (deployments.hpp).
  virtual std::optional<std::vector<std::string>> optional_types() const { return std::nullopt; }
  /// Called once, before begin() and handle().
  virtual void attach(const handler_host&) {}
  /// This node leads a shard from now on, or does so again. What it was given before, and has not told
  /// to be done, is of no account: it comes again, unless another node has dealt with it meanwhile.
  virtual void begin(storage::shard_id) {}
  /// Deals with one event and calls `done` once, from any thread. Several events may be under way; the cursor
  /// passes an event when it and all before it are done. An error is retried with growing pauses
  /// and holds the shard's cursor back.
  virtual void handle(const logged_event& event, gateway& entities, std::function<void(result<void>)> done) = 0;
  /// Called instead of handle() for an event with an `upcast_fault`. By default, the event is retried.
  virtual void handle_unconverted(const logged_event& event, gateway&, const std::function<void(result<void>)>& done) {
    done(failure(*event.upcast_fault));
  }
};

struct subscription_status {
  std::string name;
  std::uint64_t events_behind = 0;
  std::uint64_t retries = 0;
};

}  // namespace bv::runtime
