#pragma once

#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/webhook/domain/contracts/endpoint.hpp"

namespace bv::notifications {

/// What the maker of the endpoint `id` is told, in English.
letter::compose webhook_letter(const webhooks::endpoint::disabled& cause, const std::string& id,
                               const std::string& maker);
letter::compose webhook_letter(const webhooks::endpoint::recovered& cause, const std::string& id,
                               const std::string& maker);
letter::compose webhook_letter(const webhooks::endpoint::events_lost& cause, const std::string& id,
                               const std::string& maker);

}  // namespace bv::notifications
