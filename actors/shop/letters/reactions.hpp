#pragma once

#include <bitvelocity/domain.hpp>

namespace bv::notifications {

/// Adds the letters about orders if `hosted` is the domain of notifications. They belong to that domain because its
/// name is part of their stored cursor and their command IDs.
void add_order_letters(bv::domain& hosted);

}  // namespace bv::notifications
