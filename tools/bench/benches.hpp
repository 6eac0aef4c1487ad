#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

struct bench {
  std::string_view name;
  std::string_view purpose;
  result<bench_result> (*run)(const bench_options&);
  const char* required_variable = nullptr;  ///< `all` omits the benchmark unless the environment has it
};

/// The benchmarks of this build, in the order in which they are documented. Those
/// of one subject have names that begin alike, up to a hyphen.
const std::vector<bench>& benches();

result<bench_result> run_journal(const bench_options& options);
result<bench_result> run_encryption(const bench_options& options);
result<bench_result> run_commands(const bench_options& options);
result<bench_result> run_hot(const bench_options& options);
result<bench_result> run_http(const bench_options& options);
result<bench_result> run_access_http(const bench_options& options);
result<bench_result> run_access_token(const bench_options& options);
result<bench_result> run_access_policy(const bench_options& options);
result<bench_result> run_tracing_sampled(const bench_options& options);
result<bench_result> run_tracing_all(const bench_options& options);
result<bench_result> run_live(const bench_options& options);
result<bench_result> run_websocket_commands(const bench_options& options);
result<bench_result> run_websocket_fan_out(const bench_options& options);
result<bench_result> run_websocket_memory(const bench_options& options);
result<bench_result> run_websocket_tls_memory(const bench_options& options);
result<bench_result> run_graphql_catalogue(const bench_options& options);
result<bench_result> run_graphql_product(const bench_options& options);
result<bench_result> run_graphql_orders(const bench_options& options);
result<bench_result> run_graphql_validate(const bench_options& options);
result<bench_result> run_grpc_commands(const bench_options& options);
result<bench_result> run_rpc_throughput(const bench_options& options);
result<bench_result> run_rpc_latency(const bench_options& options);
result<bench_result> run_workflow(const bench_options& options);
result<bench_result> run_workflow_resume(const bench_options& options);
result<bench_result> run_transfers(const bench_options& options);
result<bench_result> run_transfers_hot(const bench_options& options);
result<bench_result> run_transfers_batch(const bench_options& options);
result<bench_result> run_script_throughput(const bench_options& options);
result<bench_result> run_script_latency(const bench_options& options);
result<bench_result> run_latency(const bench_options& options);
result<bench_result> run_checkout(const bench_options& options);
result<bench_result> run_checkout_http(const bench_options& options);
result<bench_result> run_memory(const bench_options& options);
result<bench_result> run_recovery(const bench_options& options);
result<bench_result> run_recovery_hot(const bench_options& options);
result<bench_result> run_sim(const bench_options& options);
result<bench_result> run_cluster_throughput(const bench_options& options);
result<bench_result> run_cluster_latency(const bench_options& options);
result<bench_result> run_cluster_failover(const bench_options& options);
result<bench_result> run_cluster_idle(const bench_options& options);
result<bench_result> run_cluster_transfer(const bench_options& options);

}  // namespace bv::bench
