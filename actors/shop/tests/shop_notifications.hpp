#pragma once

#include "actors/shop/letters/reactions.hpp"
#include "protocols/notifications/domain/notifications.hpp"

namespace bv::test {

/// The domain of notifications as a node with the shop hosts it.
inline bv::domain shop_notifications() {
  auto hosted = notifications::domain();
  notifications::add_order_letters(hosted);
  return hosted;
}

}  // namespace bv::test
