#pragma once

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/time.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

struct shard_standing;

// Its mail: the first one starts it, and it sends itself the others.
struct next_heartbeat {};

/// Mail to a shard's actor: a heartbeat has passed.
struct group_tick {
  heartbeat_holder heartbeat;
};

/// The one timer of a node's replicas. Ticks all shards together, so that what they have to
/// say to another node at that moment goes there together. A shard that has heard its leader
/// since the last heartbeat was ticked by that; one that rests is ticked now and then. Whether
/// the nodes live that lead resting shards, they tell each other here, all shards together.
class heartbeat_timer final : public mailed_actor {
 public:
  heartbeat_timer(caf::actor_config& config, std::vector<caf::actor> shards, shard_links& links, duration heartbeat,
                  std::function<shard_standing&(storage::shard_id)> standing_of);
  caf::behavior make_behavior() override;

 private:
  /// Of the heartbeats, a resting shard gets one in so many; others than its neighbour.
  static constexpr std::uint64_t heartbeats_of_rest = 16;

  void tick_shards();
  void tell_silence();

  const std::vector<caf::actor> shards_;
  shard_links& links_;
  const duration heartbeat_;
  const std::function<shard_standing&(storage::shard_id)> standing_of_;
  std::uint64_t heartbeat_number_ = 0;
  std::weak_ptr<const heartbeat> last_;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::next_heartbeat)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::group_tick)
