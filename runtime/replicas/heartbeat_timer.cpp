#include "runtime/replicas/heartbeat_timer.hpp"

#include <caf/send.hpp>
#include <utility>

#include "runtime/replicas/shard_replica.hpp"

namespace bv::runtime {

heartbeat_timer::heartbeat_timer(caf::actor_config& config, std::vector<caf::actor> shards, shard_links& links,
                                 duration heartbeat, std::function<shard_standing&(storage::shard_id)> standing_of)
    : mailed_actor(config),
      shards_(std::move(shards)),
      links_(links),
      heartbeat_(heartbeat),
      standing_of_(std::move(standing_of)) {}

caf::behavior heartbeat_timer::make_behavior() {
  return {[this](const next_heartbeat&) {
    ++heartbeat_number_;
    tick_shards();
    tell_silence();
    caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), heartbeat_, next_heartbeat{});
  }};
}

void heartbeat_timer::tick_shards() {
  // A shard that is still busy with the last heartbeat holds up what the others have said for one heartbeat, no longer.
  if (!last_.expired()) links_.flush();
  const auto now = links_.begin_heartbeat();
  last_ = now;
  if (links_.features().speaks(feature::resting_groups) || links_.supervisor()) links_.greet();
  for (std::uint16_t i = 0; i < shards_.size(); ++i) {
    const storage::shard_id shard{i};
    auto& standing = standing_of_(shard);
    const bool rests = standing.resting.load(std::memory_order_relaxed);
    if (links_.has_heard_leader(shard) || (rests && (heartbeat_number_ + i) % heartbeats_of_rest != 0)) continue;
    standing.standby.on_tick_sent();
    if (standing.serving.load(std::memory_order_relaxed))
      for (auto& [follower, request] : standing.standby.due(standing.term.load(std::memory_order_relaxed)))
        links_.send(follower, shard, replication::body(std::move(request)));
    caf::anon_send(shards_[i], group_tick{now});
  }
}

void heartbeat_timer::tell_silence() {
  const auto silent_ms =
      static_cast<std::uint64_t>(heartbeat_ / std::chrono::milliseconds{1}) * shard_links::heartbeats_missed_max;
  for (const auto who : links_.fallen_silent())
    for (const auto& shard : shards_) caf::anon_send(shard, peer_silent{who, silent_ms});
}

}  // namespace bv::runtime
