#pragma once

#include "sagas/engine/domain.hpp"

namespace bv::post {

bv::domain domain();

std::vector<sagas::reaction> reactions();

}  // namespace bv::post
