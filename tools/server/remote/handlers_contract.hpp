#pragma once

#include <memory>
#include <vector>

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"

namespace bv::remote {

/// A contract as its handler sees it, who stands behind the door: with what is internal, with ids that the node has made,
/// and with personal texts sealed, of which no limit says anything. Immutable; threads: any.
struct handlers_contract {
  explicit handlers_contract(std::shared_ptr<const schema::aggregate_contract> of);

  const std::shared_ptr<const schema::aggregate_contract> whole;
  schema::type_pool pool;
  const schema::struct_type *state = nullptr, *command = nullptr, *event = nullptr;
  bytes initial_state;
  std::vector<bool> sent_by_timer;  ///< by the ordinals of commands
};

/// A copy of `type` in `pool`, changed in the same way.
const schema::struct_type* unveiled(schema::type_pool& pool, const schema::struct_type& type);

}  // namespace bv::remote
