#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/door/checks.hpp"
#include "runtime/gateway.hpp"

namespace bv::edge {

/// Whether an entity belongs to one of `principals`, by what `state` has in the fields with `$Bv.owner`. Those with
/// `$Bv.ownerOf` name other entities, whose own `$Bv.owner` is looked up in `entities`. Both references must outlive the
/// answer, which may come at once. Errors: those of a view.
void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const std::vector<std::string>& principals, std::function<void(result<bool>)> answer);

/// The same for a caller and the guest principals that it had before logging in. `with` must outlive the answer too.
void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const caller& who, const checks& with, std::function<void(result<bool>)> answer);

/// The principal in the state's `$Bv.owner` field; empty if there is none. Error: `malformed_message`.
result<std::string> named_owner(const schema::aggregate_contract& contract, bytes_view state);

}  // namespace bv::edge
