// A domain lists the aggregates, read models, sagas, reactions and sample data that belong together.
//
//     bv::domain("shop").aggregate(card_rules()).view(holders()).saga(gift()).reaction(start_gift())
//
// Its name is stored and must not change.
#pragma once

#include <bitvelocity/parts.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "sagas/engine/domain.hpp"

namespace bv {

/// An element of the list that `domain::sample` takes.
using sample_command = runtime::command_request;

namespace detail {
sample_command make_sample(std::string_view type, std::string_view id, bytes command, std::string principal);
}  // namespace detail

/// A command that a node with `sample_data = true` sends to the default tenant at startup, as `principal`. Its command
/// ID is derived from the arguments, so a restart does not repeat it. It bypasses the API gateway: fill in
/// `$Bv.generated` fields yourself, and note that `$Bv.personal` fields are not encrypted.
template <class Contract>
sample_command make_sample(std::string_view id, const typename Contract::command_type& cmd,
                           std::string principal = {}) {
  return detail::make_sample(Contract::reflection().name(), id, Contract::encode(cmd), std::move(principal));
}

}  // namespace bv
