#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

result<bench_result> run_chat(const bench_options& options);
result<bench_result> run_chat_saturation(const bench_options& options);
result<bench_result> run_chat_history(const bench_options& options);
result<bench_result> run_feed(const bench_options& options);
result<bench_result> run_feed_fan_out(const bench_options& options);

}  // namespace bv::bench
