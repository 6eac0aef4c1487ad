#pragma once

#include "base/result.hpp"
#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

/// `bv bench scale`: what a node's share of the work is as a cluster grows. docs/operating/capacity.md has the method.
namespace bv::bench {

result<bench_result> run_scale_shoppers(const bench_options& options);
result<bench_result> run_scale_telemetry(const bench_options& options);
result<bench_result> run_scale_shards(const bench_options& options);
result<bench_result> run_scale_messages(const bench_options& options);

}  // namespace bv::bench
