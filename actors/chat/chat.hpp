// The read models and reactions of the chat domain, which domain.cpp puts together with the aggregates.
#pragma once

#include <bitvelocity/parts.hpp>
#include <vector>

namespace bv::chat {

/// Rooms, members, messages and read cursors, with their queries.
domain_view make_chat_view();
/// The pictures of messages.
domain_view make_pictures_view();

std::vector<reaction> make_reactions();

}  // namespace bv::chat
