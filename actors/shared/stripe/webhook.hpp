#pragma once

#include <bitvelocity/toolkit/service.hpp>
#include <optional>
#include <string_view>

#include "actors/shared/stripe/api.hpp"

namespace bv::stripe {

/// The command that one of Stripe's events comes to; nothing if it is none of this shop's business. Blocks.
///
/// Events come twice, late and out of order, so one only says where to look: the dispute or refund is read as it is now.
/// Errors: those of check_signature() and of `api`; `event_unreadable`.
result<std::optional<runtime::command_request>> hear(api& stripe, std::string_view signature, std::string_view body,
                                                     timestamp now);

}  // namespace bv::stripe
