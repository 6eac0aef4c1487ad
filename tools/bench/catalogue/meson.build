catalogue_sources = files('catalogue_bench.cpp', 'goods.cpp')
