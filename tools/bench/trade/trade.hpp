#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

result<bench_result> run_checkout_taxed(const bench_options& options);
result<bench_result> run_sale(const bench_options& options);

}  // namespace bv::bench
