#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// Needs PostgreSQL without TLS: BV_BENCH_POSTGRES_SERVER, BV_BENCH_POSTGRES_DATABASE, BV_BENCH_POSTGRES_USERNAME and
/// BV_BENCH_POSTGRES_PASSWORD.
result<bench_result> run_sink(const bench_options& options);

}  // namespace bv::bench
