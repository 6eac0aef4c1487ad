#pragma once

#include <caf/send.hpp>
#include <functional>
#include <utility>

#include "runtime/mailed_actor.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime {

/// A callback for any thread that runs `action` on the actor, unless the actor has ended.
inline std::function<void()> mail_back(mailed_actor& actor, std::function<void()> action) {
  return [weak = caf::actor_cast<caf::weak_actor_ptr>(&actor), action = std::move(action)] {
    if (const auto alive = caf::actor_cast<caf::actor>(weak)) caf::anon_send(alive, run_action{action});
  };
}

}  // namespace bv::runtime
