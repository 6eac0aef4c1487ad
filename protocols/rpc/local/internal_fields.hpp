// RPC sends whole messages, whose `$Bv.internal` fields tools such as `bv sim record` need. A caller who may read only
// their own entities of a type does not get those fields. An unreadable message is sent empty.
#pragma once

#include <vector>

#include "protocols/edge/door/guard.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::rpc {

void hide_internal_fields(std::vector<runtime::logged_event>& events, const edge::contract_book& contracts,
                          const edge::caller& who);

/// The type of the state whose internal fields `who` must not see; null if there is nothing to hide.
const schema::struct_type* state_with_hidden_fields(std::string_view type, const edge::contract_book& contracts,
                                                    const edge::caller& who);

bytes without_internal_fields(const bytes& message, const schema::struct_type& root);

}  // namespace bv::rpc
