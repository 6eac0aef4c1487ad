// What a shard needs of the actor that runs it, and the requests that it gets.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "base/threads/remote_rows.hpp"
#include "runtime/gateway.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

class companion_host;

/// The response to a companion's command, on its way to the companion's shard.
struct companion_response {
  std::weak_ptr<const bool> alive;  ///< expires with the companion
  receipt_handler handler;
  result<receipt> outcome;
  storage::journal* expecting = nullptr;  ///< if set, it expects more commands until the handler has run
  companion_host* early_for = nullptr;    ///< set if the outcome may not be released

  /// On the shard's actor.
  void deliver();
};

/// Delivers responses to a shard. It may outlive the shard and its node. Threads: any.
class shard_door {
 public:
  virtual ~shard_door() = default;
  /// Runs `action` on the shard's actor, or drops it if the actor has ended.
  virtual void post(std::function<void()> action) const = 0;
  /// As post(), for the most frequent action, which then needs no std::function.
  virtual void post_response(companion_response&& response) const {
    post([response = std::move(response)]() mutable { response.deliver(); });
  }
};

/// What a shard needs of the actor that runs it.
class shard_host {
 public:
  virtual ~shard_host() = default;
  /// Runs `action` on the shard's actor after all that is in its mailbox now.
  virtual void post(std::function<void()> action) = 0;
  /// As post(), for an action that only seals the open batch. It may also wait for other shards' work, which often adds
  /// to the batch; for less time if a saga waits for the append.
  virtual void post_seal(std::function<void()> action, bool /*is_awaited*/) { post(std::move(action)); }
  /// Runs `work` at once, unless it must wait for a later time slice (turns/request_slices.hpp).
  virtual void run_in_slice(std::function<void(bool was_postponed)> work) { work(false); }
  virtual std::shared_ptr<const shard_door> door() = 0;
  virtual void post_after(duration delay, std::function<void()> action) = 0;
  /// As post_after(). The action is dropped once `wanted` has expired.
  virtual void post_alarm(duration delay, std::function<void()> action, std::weak_ptr<const bool> wanted) {
    post_after(delay, [action = std::move(action), wanted = std::move(wanted)] {
      if (!wanted.expired()) action();
    });
  }
  /// Recovers an entity on another thread and reports through shard::on_recovered, with the same tenure.
  virtual void recover(const entity_key& who, std::uint64_t tenure) = 0;
  /// Runs `work`, which may wait for the disk, on another thread.
  virtual void in_background(std::function<void()> work) = 0;
};

struct admitted_command {
  command_request request;
  receipt_handler answer;
  timestamp admitted;
  /// When the first node had it, or before, if that was another one. By this node's clock.
  timestamp taken_in = admitted;
  /// Read models have had all that was committed when it came: what they don't show isn't there.
  bool facts_current = false;
  bool forwarded = false;                     ///< it has passed a request_forwarder
  bool passed_barrier = false;                ///< its causes are known to be committed
  std::shared_ptr<remote_rows> fetched = {};  ///< the rows that its decision has read from other nodes
  /// Set if a saga of the same shard has sent it, in this tenure of the shard. It gets the response at the decision.
  std::optional<std::uint64_t> own_tenure = {};
};

struct admitted_view {
  view_request request;
  view_handler answer;
  timestamp admitted;
};

/// The gateway for a saga's command to an entity of its own shard. Threads: any.
class own_shard_gateway {
 public:
  virtual ~own_shard_gateway() = default;
  /// As gateway::ask(), and sets admitted_command::own_tenure.
  virtual void ask_own_shard(command_request request, receipt_handler answer, std::uint64_t tenure) = 0;
};

}  // namespace bv::runtime
