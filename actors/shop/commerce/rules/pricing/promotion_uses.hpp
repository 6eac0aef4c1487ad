// Uses of a promotion are counted by customer and by e-mail address, since a guest is a new customer in every browser.
#pragma once

#include <string>
#include <vector>

#include "actors/shop/commerce/contracts/promotion.hpp"

namespace bv::commerce {

/// A quote does not know the address, and a customer could not remove an automatic promotion that the checkout rejects.
inline bool is_counted_by_email(const promotion::offer& offer) {
  return offer.uses_per_customer_max > 0 && !offer.automatic;
}

/// The name under which an address is counted. No customer's ID contains a slash.
inline std::string email_user(const std::string& fingerprint) { return "email/" + fingerprint; }

/// `use`: a `redeemed` or `given_back` event.
std::vector<std::string> users_of(const auto& use) {
  if (use.email_fingerprint.empty()) return {use.customer};
  return {use.customer, email_user(use.email_fingerprint)};
}

}  // namespace bv::commerce
