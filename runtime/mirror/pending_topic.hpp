#pragma once

#include <string_view>

namespace bv::runtime {

/// Each follower node announces pending events to its own subscribers of this topic, on the ephemeral channel of the
/// local cluster. A message is an outbox::import_record with one event.
inline constexpr std::string_view pending_topic = "pending/1";

}  // namespace bv::runtime
