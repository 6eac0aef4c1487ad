#pragma once

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <functional>
#include <vector>

#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/note.hpp"

namespace bv::runtime {

/// To a shard's actor: what decisions look up was level with the cluster after the links to these nodes were made.
struct facts_level {
  std::vector<node_id> told;
};
/// To facts_watch: the node has begun, and its read models are kept.
struct watch_facts {};

/// Makes sure that a node which was away does not decide by what was true when it left: its projections trail the
/// shards' logs, and those trail the cluster. After the start and after each new link it waits until this node has
/// everything that was committed anywhere and its projections have read it, then tells the shards: only from then on
/// they serve, and are given the lead by others. It never takes the lead away: facts may trail for a moment anyway.
///
/// If that takes too long, as when a shard has lost its majority, the shards serve nevertheless,
/// and an operator is told. Runs on CAF's scheduler; takes run_action, peer_link, watch_facts.
class facts_watch final : public mailed_actor {
 public:
  static constexpr duration waits_at_most = std::chrono::seconds{10};

  struct environment {
    /// Asks facts_rounds. Calls back once, whatever happens.
    std::function<void(duration at_most, std::function<void(result<void>)> done)> current;
    std::function<std::vector<node_id>()> reached;
    /// They are level, or it took too long.
    std::function<void(const facts_level&)> on_level;
    note_handler notes;
  };
  facts_watch(caf::actor_config& config, environment around) : mailed_actor(config), around_(std::move(around)) {}
  caf::behavior make_behavior() override;

 private:
  void look();
  void over(const result<void>& outcome);

  const environment around_;
  std::vector<node_id> told_;
  bool begun_ = false, looking_ = false, again_ = false;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::facts_level)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::watch_facts)
