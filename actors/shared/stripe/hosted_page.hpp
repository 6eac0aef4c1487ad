// A hosted payment is one Checkout Session. The customer enters the card, and answers the bank's 3-D Secure challenge,
// on Stripe's page. A declined card or a failed challenge leaves the session open for another attempt:
//
//   open ──the amount is held──▶ complete, with a PaymentIntent that is captured or cancelled like any other
//     └──expires_at, or a reversal──▶ expired
//
// Stripe decides between completion and expiry, so a reversal either closes the page or finds the hold.
#pragma once

#include <bitvelocity/toolkit/service.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "actors/shared/stripe/operations.hpp"

namespace bv::stripe {

/// Where this tenant's customers return from Stripe's page, such as "https://shop.example". Empty if it is unknown.
std::string return_origin(const config::values& chosen, const std::string& tenant);

/// These block, and may be repeated by any node. Errors: those of `api`, and:

/// `payment_declined`.
result<processor::acknowledgement> open_page(const errand& task);
/// Succeeds once the amount is held. `payment_pending`, `payment_abandoned`, `payment_declined`.
result<processor::acknowledgement> check_page(const errand& task);
/// Afterwards nobody can pay on the page. Returns the ID of its PaymentIntent, if it has one.
result<std::optional<std::string>> close_page(const errand& task);

/// For a `checkout.session.*` event of this shop: the signal that makes the waiting saga check its page.
std::optional<runtime::command_request> page_signal_for(std::string_view event_body, const std::string& shop);

}  // namespace bv::stripe
