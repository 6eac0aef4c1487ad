#pragma once

#include <string_view>

#include "actors/shop/commerce/contracts/payments_by_customer.hpp"

namespace bv::commerce {

/// Where rules and other read models find a payment's row.
inline constexpr std::string_view payments_view_name = "payments_by_customer";
inline bytes payment_key(std::string_view tenant, std::string_view id) {
  return bytes("p/").append(tenant).append("/").append(id);
}

}  // namespace bv::commerce
