#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::notifications {

bv::domain domain();

std::vector<sagas::reaction> reactions();

}  // namespace bv::notifications
