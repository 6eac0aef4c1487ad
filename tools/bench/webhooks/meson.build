webhooks_bench_sources = files('quick_receiver.cpp', 'webhooks_bench.cpp')
