#pragma once

#include <memory>

#include "protocols/cluster/link_world.hpp"

namespace bv::cluster {

// Each end of a link is a CAF actor on the middleman's thread. The two are remote actors to each other, and send:
//
//   meet             once, from the BASP client, so that the server learns its actor
//   [bytes]          frames: what has queued, about 64 KiB at most. No timer delays a single frame
//   credit, u64      the cost of frames that the listener has released (runtime::interconnect)
//   last             no more frames follow. The peer sends its own queue and `last`, and then both ends close
//
// Each monitors the other, and reports the link as down when the `down_msg` arrives.

/// Starts BASP on `line`, and reports the link to `world` once the actors have met.
std::shared_ptr<carrier> spawn_link_actor(link_world& world, channel& line, link_peer peer, bool is_server);

}  // namespace bv::cluster
