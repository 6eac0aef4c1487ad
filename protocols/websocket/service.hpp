#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::websocket {

/// bv.v1 at /api/ws on HTTP's port, as websocket::settings says. `around.http` must not be null.
std::unique_ptr<edge::service> make_service(const edge::environment& around);

}  // namespace bv::websocket
