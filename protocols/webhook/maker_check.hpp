#pragma once

#include <functional>
#include <string_view>

#include "protocols/edge/door/door.hpp"
#include "protocols/webhook/domain/contracts/endpoint.hpp"

namespace bv::webhook {

/// Checks whether the creator of a tenant's endpoint still has the permissions that creating it requires. An error
/// means that this is unknown for now. The handler is called once, on any thread, and must not block.
using maker_check = std::function<void(std::string_view tenant, const webhooks::endpoint::state& state,
                                       std::function<void(result<bool>)> answer)>;

/// Null if `lookup` is, as in auth mode dev. `door` and `sent`, the types whose events are sent, must
/// outlive the responses.
maker_check make_maker_check(const edge::door& door, const edge::contract_book& sent, edge::rights_lookup lookup);

}  // namespace bv::webhook
