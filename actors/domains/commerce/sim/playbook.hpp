#pragma once

#include <memory>

#include "sim/plan/playbook.hpp"

namespace bv::commerce {

/// What the simulator has to know of the shop.
std::shared_ptr<const sim::playbook> playbook();

}  // namespace bv::commerce
