#pragma once

#include <memory>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/mqtt/topic_service.hpp"

namespace bv::mqtt {

/// Commands, states and queries below `$bv/`. `watch` may be null.
std::unique_ptr<topic_service> make_request_topics(edge::door& door, edge::server_watch* watch);
/// Events below `$bv/events/`.
std::unique_ptr<topic_service> make_event_topics(edge::door& door);

/// An entity ID as a topic level: `+` and `#` become `%2B` and `%23`.
std::string escape_level(std::string_view id);
std::string unescape_level(std::string_view level);

}  // namespace bv::mqtt
