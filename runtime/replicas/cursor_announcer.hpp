#pragma once

#include <algorithm>
#include <functional>
#include <utility>

#include "runtime/integrity/log_integrity.hpp"
#include "runtime/log/deployments.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/replicas/shard_actor.hpp"

namespace bv::runtime {

/// Sends this node's subscription cursors to each node that connects, and to the new voters of a shard. Cursors are
/// otherwise sent only when they move, so these nodes would take over an idle shard from an old position.
/// Takes peer_link and members_changed.
class cursor_announcer final : public mailed_actor {
 public:
  cursor_announcer(caf::actor_config& config, deployments deployed, shard_links& links, const log_integrity& integrity)
      : mailed_actor(config), deployed_(std::move(deployed)), links_(links), integrity_(integrity) {}

  caf::behavior make_behavior() override {
    return {[this](const peer_link& link) {
              if (link.up) on_link_up(link.peer);
            },
            [this](const members_changed& mail) { on_members(mail.now); }};
  }

 private:
  void announce(const std::function<void(storage::shard_id, const frames::cursor&)>& send) {
    if (integrity_.is_quarantined()) return;
    const auto sent =
        deployed_.announce([&](storage::shard_id shard, const std::string& name, storage::event_offset offset) {
          send(shard, {name, offset.value});
        });
    if (!sent)
      deployed_.notes({note_level::warning, "cannot read the subscription cursors: " + describe(sent.error())});
  }

  /// Only a shard's replicas have its current cursors.
  void on_link_up(node_id peer) {
    announce([&](storage::shard_id shard, const frames::cursor& cursor) {
      const bool both_hold = deployed_.log.holds(shard) && (!members_ || may_hold(members_->state, shard, peer.value));
      if (both_hold || cursor.subscription.starts_with(deployment_cursor_prefix)) links_.send(peer, shard, cursor);
    });
  }

  /// Announces when a move begins, and again when it has ended.
  void on_members(const membership::view_ptr& now) {
    const auto before = std::exchange(members_, now);
    if (!before || !before->state.partial || before->state.shards.size() != now->state.shards.size()) return;
    const auto self = links_.self().node;
    const auto has_changed = [&](storage::shard_id shard) {
      return now->state.shards[shard.value] != before->state.shards[shard.value] && deployed_.log.holds(shard);
    };
    if (now->state.shards == before->state.shards) return;
    announce([&](storage::shard_id shard, const frames::cursor& cursor) {
      if (!has_changed(shard)) return;
      const auto& voters = now->state.shards[shard.value].voters;
      for (const auto& member : now->state.nodes)
        if (member.id != self.value && (!now->state.partial || std::ranges::count(voters, member.id) > 0))
          links_.send(node_id{member.id}, shard, cursor);
    });
  }

  const deployments deployed_;
  shard_links& links_;
  const log_integrity& integrity_;
  membership::view_ptr members_;
};

}  // namespace bv::runtime
