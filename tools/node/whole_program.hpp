#pragma once

#include "tools/node/config/program.hpp"

namespace bv::tools {

/// The domains of actors/meson.build and the protocols of protocols/meson.build. For commands: they hand it down.
const program& whole_program();

}  // namespace bv::tools
