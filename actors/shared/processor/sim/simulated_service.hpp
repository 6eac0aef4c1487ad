#pragma once

#include <bitvelocity/simulation/playbook.hpp>

namespace bv::processor {

/// The mock payment processor as the simulator's primary service.
const sim::primary_service& simulated_service();

}  // namespace bv::processor
