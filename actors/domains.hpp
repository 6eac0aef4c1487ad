#pragma once

#include "sagas/engine/domain.hpp"

namespace bv {

/// The domains that actors/meson.build lists, in that order, each with its simulation code.
domain_list all_domains();

}  // namespace bv
