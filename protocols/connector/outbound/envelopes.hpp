#pragma once

#include <string_view>

#include "protocols/connector/delivery/event_source.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::connector {

/// Writes bodies in the configured envelope. `node_name` is the `producer` of the format `bitvelocity`.
/// Threads: one at a time.
body_writer envelope_writer(const outgoing_settings& settings, std::string_view node_name);

}  // namespace bv::connector
