#pragma once

#include <bitvelocity/adapter/mqtt.hpp>
#include <bitvelocity/adapter/protocol.hpp>

/// The services behind `devices/ID/twin/reported` and `devices/ID/twin/desired`. They need the domain `devices`.
namespace bv::mqtt {

/// A message to either topic is a merge patch.
std::unique_ptr<topic_service> make_twin_patches(edge::door& door);
/// A subscriber of `desired` gets the current delta, and again after each change of the desired state.
std::unique_ptr<topic_service> make_twin_deltas(edge::door& door);

}  // namespace bv::mqtt
