mqtt_bench_sources = files('mqtt_bench.cpp', 'mqtt_clients.cpp')
