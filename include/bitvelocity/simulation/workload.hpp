// Simulated clients that are written in C++.
//
// - `workload`, `workload_environment`
#pragma once

#include "sim/run/workload.hpp"
