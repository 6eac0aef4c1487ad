mqtt_bench_sources = files('mqtt_bench.cpp')
