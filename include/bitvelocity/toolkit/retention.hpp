// Which events a node has deleted. `domain::retention` adds rules.
//
// - `dropped_cursor`, `retention_options`
#pragma once

#include "runtime/log/retention.hpp"
