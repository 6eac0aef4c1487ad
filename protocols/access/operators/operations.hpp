#pragma once

#include <memory>
#include <vector>

#include "protocols/access/callers/environment.hpp"
#include "protocols/admin/operation.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/personal/stored_data.hpp"

/// What is done on the node's own machine: `bv access` and `bv privacy`.
namespace bv::access {

/// All must outlive what is made.
void add_operations(std::vector<std::unique_ptr<admin::operation>>& all, const environment& around,
                    edge::stored_data& entities, runtime::event_log& log, const edge::door& door);

/// A person, or any other principal, of a tenant.
struct subject {
  std::string tenant, principal;
};

}  // namespace bv::access
