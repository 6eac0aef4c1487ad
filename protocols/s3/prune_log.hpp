#pragma once

#include "protocols/edge/environment.hpp"
#include "protocols/s3/archive.hpp"

namespace bv::s3 {

/// Writes what retention deletes and keeps to the node's log. `environment` must outlive the result.
prune_listener logging_prune_listener(const edge::environment& environment);

}  // namespace bv::s3
