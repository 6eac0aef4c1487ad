#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// Both with a tenth as many products as `scale` says.
result<bench_result> run_catalogue_import(const bench_options& options);
result<bench_result> run_catalogue_search(const bench_options& options);

}  // namespace bv::bench
