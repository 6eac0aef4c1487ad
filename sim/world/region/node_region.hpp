#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "runtime/node/node.hpp"
#include "sagas/engine/application.hpp"
#include "sim/observe/observation.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// What a simulated node does in addition when it is part of a region. sim/region implements it. One thread.
class node_region {
 public:
  virtual ~node_region() = default;

  // The life of a process, in this order.

  /// Finishes a pending role change and chooses the node's cluster. False: the node has crashed meanwhile.
  virtual result<bool> prepare(const sagas::application& hosted) = 0;
  /// Returns the site, which must be released after the node and before the store.
  virtual result<std::shared_ptr<void>> configure(runtime::node_options& options, caf::actor_system& system,
                                                  storage::store& store) = 0;
  virtual void attach(runtime::node& main) = 0;
  /// Also starts the node, with `ready`.
  virtual result<void> start(std::function<void(result<void>)> ready) = 0;
  virtual void stop(std::function<void()> stopped) = 0;
  /// The site's actors end during the following turns.
  virtual void crash(unsynced in_flight) = 0;
  /// After crash(), once the site has been released.
  virtual void settle_after_crash() = 0;

  // Clients and operators.

  virtual runtime::gateway& entities() = 0;
  /// A request arrives. Notes in it what the checkers must allow for, and returns the epoch of the node's history.
  virtual std::uint64_t on_request(operation& request) = 0;
  /// The node responds to a view now. Notes in it what the checkers must allow for.
  virtual void on_view(operation& request) = 0;
  /// Returns `respond`, with a check that a fenced node does not accept the command.
  virtual runtime::receipt_handler check_fence(runtime::receipt_handler respond) = 0;
  virtual void operate(const region_fault& command) = 0;
  /// Runs a copy of a serving primary's node under the same name, at another address. No effect on any other node.
  virtual void start_second_copy(duration lasts) = 0;

  // What the node does.

  virtual void on_written(storage::shard_id shard, bytes_view batch) = 0;
  /// The node is the first to commit the batch. Returns false if a promotion has already replaced the node's history.
  virtual bool on_committed(storage::shard_id shard, bytes_view batch, const std::vector<observed_record>& records) = 0;
  virtual void after_turn() = 0;
  /// A batch of the latest history, as it was committed.
  [[nodiscard]] virtual const bytes& committed(storage::shard_id shard, storage::log_index index) const = 0;

  /// Whether it was last started as a follower.
  [[nodiscard]] virtual bool is_follower() const = 0;
  /// Whether it was last started as a primary or follower of the latest epoch.
  [[nodiscard]] virtual bool is_current() const = 0;
  /// No operation is pending, the node has the role that the latest promotion gives it, and a follower has caught up.
  [[nodiscard]] virtual bool at_rest() const = 0;
};

}  // namespace bv::sim
