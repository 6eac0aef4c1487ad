#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::mqtt {

std::unique_ptr<edge::service> make_service(const edge::environment& env);

}  // namespace bv::mqtt
