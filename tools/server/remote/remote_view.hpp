#pragma once

#include <functional>

#include "sagas/engine/domain.hpp"
#include "tools/server/remote/catalog.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {

struct remote_view {
  domain_view view;
  /// Call it once the context's catalog is filled, before the read model is used.
  std::function<void()> link;
};

/// The read model that an element of a manifest's `views` declares. Mistakes are recorded in `declaration`, also by
/// `link`, and the result must not be used then.
remote_view make_remote_view(const json_value& declaration, const handler_context& context);

}  // namespace bv::remote
