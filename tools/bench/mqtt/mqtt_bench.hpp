#pragma once

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

result<bench_result> run_mqtt_qos0(const bench_options& options);
result<bench_result> run_mqtt_qos1(const bench_options& options);
result<bench_result> run_mqtt_memory(const bench_options& options);
result<bench_result> run_mqtt_reconnect(const bench_options& options);

result<bench_result> run_fleet_qos0(const bench_options& options);
result<bench_result> run_fleet_qos1(const bench_options& options);
result<bench_result> run_fleet_persistent(const bench_options& options);
result<bench_result> run_fleet_sessions(const bench_options& options);
result<bench_result> run_fleet_retained(const bench_options& options);
result<bench_result> run_fleet_offline(const bench_options& options);

}  // namespace bv::bench
