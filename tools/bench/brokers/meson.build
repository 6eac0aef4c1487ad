broker_bench_sources = files('connector_bench.cpp', 'kafka_bench.cpp')
