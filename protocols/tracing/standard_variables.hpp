#pragma once

#include "base/config/table.hpp"

namespace bv::tracing {

/// Applies OpenTelemetry's `OTEL_*` variables to `[tracing]`. It never fails: an unusable variable is recorded in
/// settings::ignored_variables.
void read_standard_variables(config::values& values, const config::variable_list& variables);

}  // namespace bv::tracing
