#pragma once

#include <memory>

#include "runtime/log/subscription.hpp"
#include "runtime/note.hpp"

namespace bv::mqtt {

/// Passes each partition's messages to the other partitions that need them: to those with a matching persistent session,
/// and to the main partition for its groups and retained messages.
std::shared_ptr<runtime::event_handler> make_relay(runtime::note_handler notes);

}  // namespace bv::mqtt
