#pragma once

#include <memory>

#include "protocols/cluster/link_world.hpp"

namespace bv::cluster {

// The links of releases 0.1 and 0.2, kept only for rolling upgrades from and to them. A pair of nodes has one
// connection per direction. After the hellos the dialer sends `begin`, and then the frames of channel/frame.hpp:
//
//   dialer   payloads, and pings while it receives nothing  ---->   listener
//            <----  pongs, or a refusal
//
// There is no credit: only TCP slows a sender.

/// The dialer's link is reported to `world` at once.
std::shared_ptr<carrier> make_legacy_link(link_world& world, channel& line, link_peer peer, side which);

}  // namespace bv::cluster
