#include "runtime/replicas/facts_watch.hpp"

#include <caf/send.hpp>
#include <string>
#include <utility>

#include "runtime/replicas/shard_links.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime {

caf::behavior facts_watch::make_behavior() {
  return {
      [](const run_action& mail) { mail.action(); },
      [this](const peer_link& mail) {
        if (mail.up) look();
      },
      [this](const watch_facts&) {
        begun_ = true;
        look();
      },
  };
}

void facts_watch::look() {
  again_ = true;
  if (!begun_ || looking_) return;
  again_ = false;
  looking_ = true;
  told_ = around_.reached();
  around_.current(waits_at_most, [this, to = caf::actor_cast<caf::weak_actor_ptr>(this)](result<void> outcome) {
    const auto there = caf::actor_cast<caf::actor>(to);
    if (there) caf::anon_send(there, run_action{[this, outcome = std::move(outcome)] { over(outcome); }});
  });
}

void facts_watch::over(const result<void>& outcome) {
  looking_ = false;
  if (!outcome && outcome.error().code != "stopping" && !outcome.error().code.ends_with("_diverged"))
    around_.notes({note_level::warning,
                   "the node is serving requests, but the read models used by commands may lag behind the cluster: " +
                       describe(outcome.error())});
  around_.on_level({told_});
  if (again_) look();
}

}  // namespace bv::runtime
