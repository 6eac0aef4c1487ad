#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::remote {

/// The table `[remote]`, and the aggregates that it names, as the domain `remote`.
tools::domain_source source();

}  // namespace bv::remote
