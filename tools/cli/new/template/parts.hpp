// The components of this project. main.cpp registers them.
#pragma once

#include <bitvelocity/parts.hpp>

namespace my_project {

bv::aggregate card_rules();
bv::domain_view holders();
bv::saga_definition gift();
bv::reaction start_gift();
bv::invariant never_overdrawn();

}  // namespace my_project
