#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

result<bench_result> run_fraud_score(const bench_options& options);

}  // namespace bv::bench
