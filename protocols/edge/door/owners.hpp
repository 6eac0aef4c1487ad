#pragma once

#include <functional>
#include <string>

#include "actors/runtime/gateway.hpp"
#include "protocols/edge/contract_book.hpp"

namespace bv::edge {

/// Whether an entity belongs to `principal`, by what `state` has in the fields with `$Bv.owner`. Those with `$Bv.ownerOf`
/// name other entities, whose own `$Bv.owner` is looked up in `entities`. Both references must outlive the answer, which
/// may come at once. Errors: those of a view.
void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const std::string& principal, std::function<void(result<bool>)> answer);

}  // namespace bv::edge
