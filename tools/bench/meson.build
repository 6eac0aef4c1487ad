# benches.cpp registers each benchmark under the same condition as this file compiles it.
subdir('growth')
bench_sources = [ballast_contract] + files(
  'benches.cpp', 'cluster_idle_bench.cpp', 'journal_bench.cpp', 'workflow_bench.cpp',
  'harness/bench_nodes.cpp', 'harness/bench_result.cpp', 'harness/client_pool.cpp', 'harness/closed_loop.cpp',
  'harness/failover_writers.cpp', 'harness/grpc_wire.cpp', 'harness/http_load.cpp', 'harness/log_tail.cpp',
  'harness/bare_replication.cpp', 'harness/references.cpp', 'harness/web_socket.cpp',
  'growth/ballast_bench.cpp', 'growth/growth.cpp', 'loads/checked_shop.cpp', 'loads/shop.cpp', 'mqtt/fleet_bench.cpp', 'mqtt/mqtt_bench.cpp', 'mqtt/mqtt_load.cpp',
  'disk/disk_node.cpp', 'disk/expiry_bench.cpp', 'disk/list_bench.cpp', 'disk/shopper_bench.cpp',
  'disk/varied_shop.cpp', 'scale/scale_cluster.cpp', 'scale/scale_comparison.cpp',
)

if 'shop' in included_apps
  subdir('retail')
  bench_sources += files(
    'access_bench.cpp', 'checkout_bench.cpp', 'cluster_failover_bench.cpp', 'cluster_load_bench.cpp',
    'cluster_transfer_bench.cpp', 'commands_bench.cpp', 'graphql_bench.cpp', 'hot_bench.cpp', 'http_bench.cpp',
    'latency_bench.cpp', 'live_bench.cpp', 'memory_bench.cpp', 'recovery_bench.cpp', 'rpc_bench.cpp',
    'script_bench.cpp', 'sim_bench.cpp', 'traces.cpp', 'tracing_bench.cpp', 'websocket_bench.cpp',
    'loads/carts.cpp', 'loads/checkouts.cpp', 'loads/shop_meter.cpp', 'loads/stock.cpp',
    'region/region_bench.cpp', 'trade/sale_bench.cpp', 'trade/taxed_bench.cpp',
    'brokers/amqp_bench.cpp', 'brokers/connector_bench.cpp', 'brokers/kafka_bench.cpp', 'brokers/sink_bench.cpp',
    'catalogue/catalogue_bench.cpp', 'catalogue/goods.cpp', 'growth/shop_bench.cpp',
    'webhooks/quick_receiver.cpp', 'webhooks/webhooks_bench.cpp', 'scale/messages_bench.cpp',
    'scale/shoppers_bench.cpp',
  )
endif
if 'wallet' in included_apps
  bench_sources += files('transfers_bench.cpp', 'growth/reads_bench.cpp', 'trade/fraud_score_bench.cpp')
endif
if 'chat' in included_apps
  bench_sources += files('social/chat_bench.cpp', 'social/jetstream.cpp')
endif
if 'feed' in included_apps
  bench_sources += files('social/feed_bench.cpp')
endif
if 'chat' in included_apps or 'feed' in included_apps
  bench_sources += files('social/chat_load.cpp', 'social/populated_node.cpp')
endif
if 'devices' in included_apps
  subdir('nab')
  bench_sources += files('telemetry/sensor_fleet.cpp', 'telemetry/telemetry_bench.cpp', 'telemetry/telemetry_storage_bench.cpp',
                         'telemetry/compaction.cpp', 'scale/readings_bench.cpp')
  compact = executable('compact', 'telemetry/compact_main.cpp', 'telemetry/compaction.cpp', cpp_args: cold,
    dependencies: [storage_dep, rocksdb_dep], build_by_default: false)
endif
