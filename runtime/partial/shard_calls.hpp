#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// Reads from the replicas of a shard that this node does not hold (ADR 0064). A request can be sent more than once, so
/// it must have no effect. Threads: any.
class shard_calls {
 public:
  /// Called once, on any thread. Must not block.
  using responder = std::function<void(result<bytes>)>;
  /// Runs on a worker of a node that holds the shard. It may wait for the disk, but not for another node. An error of
  /// kind `unavailable` makes the caller try the next replica.
  using service = std::function<void(storage::shard_id, const bytes& request, responder)>;

  /// Of a request, and of a response.
  static constexpr std::size_t size_bytes_max = std::size_t{24} << 20;

  virtual ~shard_calls() = default;

  /// Until a service is registered, its callers retry. What `handler` refers to must stay valid until the node stops.
  virtual void serve(std::string name, service handler) = 0;

  /// The node that call() asks first: this one if it holds the shard, 0 if no replica is reachable. One request can
  /// then cover all shards with the same source, if its service checks event_log::holds() for each.
  [[nodiscard]] virtual node_id source_of(storage::shard_id shard) const = 0;

  /// Runs the service on a replica that has applied at least as much of the shard as this node has seen. After
  /// node::level(), the response therefore includes everything that was acknowledged before.
  /// Errors: the service's; `shard_unavailable` if no replica responds within a few seconds.
  virtual void call(storage::shard_id shard, std::string_view name, bytes request, responder done) = 0;

  /// False on the threads of actors, sockets and the journal, and in the simulator.
  [[nodiscard]] virtual bool may_wait() const = 0;
  /// As call(). Requires may_wait().
  result<bytes> call_and_wait(storage::shard_id shard, std::string_view name, bytes request);
};

/// Of kind `unavailable`.
error shard_unavailable(storage::shard_id shard);

}  // namespace bv::runtime
