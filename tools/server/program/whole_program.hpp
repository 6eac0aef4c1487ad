#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// What `bv` is: the platform with the domains of actors/meson.build.
const program& whole_program();

}  // namespace bv::tools
