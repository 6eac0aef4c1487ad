broker_bench_sources = files('amqp_bench.cpp', 'connector_bench.cpp', 'kafka_bench.cpp', 'sink_bench.cpp')
