#pragma once

#include <utility>

#include "runtime/integrity/log_integrity.hpp"
#include "runtime/log/deployments.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

/// Sends this node's subscription cursors to each node that connects. Cursors are otherwise sent only when they move,
/// so a node that was absent would take over an idle shard from an old position. Takes peer_link.
class cursor_announcer final : public mailed_actor {
 public:
  cursor_announcer(caf::actor_config& config, deployments deployed, shard_links& links, const log_integrity& integrity)
      : mailed_actor(config), deployed_(std::move(deployed)), links_(links), integrity_(integrity) {}

  caf::behavior make_behavior() override {
    return {[this](const peer_link& link) {
      if (!link.up || integrity_.is_quarantined()) return;
      const auto sent =
          deployed_.announce([&](storage::shard_id shard, const std::string& name, storage::event_offset offset) {
            links_.send(link.peer, shard, frames::cursor{name, offset.value});
          });
      if (!sent)
        deployed_.notes({note_level::warning, "cannot read the subscription cursors: " + describe(sent.error())});
    }};
  }

 private:
  const deployments deployed_;
  shard_links& links_;
  const log_integrity& integrity_;
};

}  // namespace bv::runtime
