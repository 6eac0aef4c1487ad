#pragma once

#include "base/result.hpp"
#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

/// `bv bench disk`: what a node stores, keeps, and does for an idle read. docs/reference/benchmarks.md has the method.
namespace bv::bench {

result<bench_result> run_disk_log(const bench_options& options);
result<bench_result> run_disk_expired(const bench_options& options);
result<bench_result> run_disk_steady(const bench_options& options);
result<bench_result> run_disk_list(const bench_options& options);
result<bench_result> run_disk_backup(const bench_options& options);

}  // namespace bv::bench
