#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// Needs a broker without TLS: BV_BENCH_AMQP_BROKER, BV_BENCH_AMQP_USERNAME and BV_BENCH_AMQP_PASSWORD.
result<bench_result> run_amqp(const bench_options& options);

}  // namespace bv::bench
