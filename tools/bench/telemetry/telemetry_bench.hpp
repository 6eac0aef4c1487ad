#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// The reference is `victoria-metrics`, if it is on the PATH.
result<bench_result> run_telemetry(const bench_options& options);
result<bench_result> run_telemetry_cluster(const bench_options& options);
result<bench_result> run_telemetry_chart(const bench_options& options);
result<bench_result> run_telemetry_storage(const bench_options& options);

}  // namespace bv::bench
