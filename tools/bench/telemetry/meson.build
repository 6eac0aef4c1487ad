telemetry_bench_sources = files('sensor_fleet.cpp', 'telemetry_bench.cpp', 'telemetry_storage_bench.cpp')
