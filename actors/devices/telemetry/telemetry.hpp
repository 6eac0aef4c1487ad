#pragma once

#include <bitvelocity/domain.hpp>

/// The series store for device telemetry (docs/apps/telemetry.md).
namespace bv::telemetry {

bv::domain domain();

std::unique_ptr<runtime::projection> make_series_store();
std::vector<make_query> series_queries();
/// The read model's per_shard_rows::compute: the part of a query that reads one partition.
result<bytes> run_partition_query(bytes_view key, const runtime::projection_view& view);

}  // namespace bv::telemetry
