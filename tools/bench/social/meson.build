social_bench_sources = files(
  'chat_bench.cpp', 'chat_load.cpp', 'feed_bench.cpp', 'jetstream.cpp', 'populated_node.cpp',
)
