subdir('brokers')
subdir('catalogue')
subdir('growth')
subdir('mqtt')
subdir('nab')
subdir('retail')
subdir('social')
subdir('telemetry')
subdir('webhooks')
bench_sources = files(
  'access_bench.cpp', 'benches.cpp', 'checkout_bench.cpp', 'cluster_failover_bench.cpp', 'cluster_idle_bench.cpp',
  'cluster_load_bench.cpp', 'cluster_transfer_bench.cpp', 'commands_bench.cpp', 'graphql_bench.cpp', 'hot_bench.cpp',
  'http_bench.cpp', 'journal_bench.cpp', 'latency_bench.cpp', 'live_bench.cpp', 'memory_bench.cpp',
  'recovery_bench.cpp', 'rpc_bench.cpp', 'script_bench.cpp', 'sim_bench.cpp', 'traces.cpp', 'transfers_bench.cpp',
  'tracing_bench.cpp', 'websocket_bench.cpp', 'workflow_bench.cpp',
  'harness/bench_nodes.cpp', 'harness/bench_result.cpp', 'harness/client_pool.cpp', 'harness/closed_loop.cpp',
  'harness/failover_writers.cpp', 'harness/grpc_wire.cpp', 'harness/http_load.cpp', 'harness/log_tail.cpp',
  'harness/bare_replication.cpp', 'harness/references.cpp', 'harness/web_socket.cpp',
  'loads/carts.cpp', 'loads/checked_shop.cpp', 'loads/checkouts.cpp', 'loads/shop.cpp', 'loads/shop_meter.cpp',
  'trade/fraud_score_bench.cpp',
  'region/region_bench.cpp', 'trade/sale_bench.cpp', 'trade/taxed_bench.cpp',
)
bench_sources += [broker_bench_sources, catalogue_sources, growth_sources, mqtt_bench_sources, social_bench_sources,
  telemetry_bench_sources, webhooks_bench_sources]
