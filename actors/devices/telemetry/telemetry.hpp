#pragma once

#include <bitvelocity/domain.hpp>

/// The series store for device telemetry (docs/apps/telemetry.md).
namespace bv::telemetry {

bv::domain domain();

std::unique_ptr<runtime::projection> make_series_store();
std::vector<make_query> series_queries();

}  // namespace bv::telemetry
