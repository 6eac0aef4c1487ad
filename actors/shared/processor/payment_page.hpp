// How long a provider's payment page lasts, for orders and top-ups.
#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <chrono>

namespace bv::common {

/// A page stays open for at least this long after the request for it. Stripe's minimum is 30 minutes from the page's
/// creation, which can be queued for 10.
inline constexpr duration page_open_min = std::chrono::minutes{40};
/// Stripe's maximum is 24 hours, by its own clock.
inline constexpr duration page_open_max = std::chrono::hours{23};
/// How much longer than its page a saga waits, so that a payment in the page's last moment is noticed.
inline constexpr duration page_grace = std::chrono::minutes{5};

}  // namespace bv::common
