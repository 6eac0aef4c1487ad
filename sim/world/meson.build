sim_sources += files(
  'actor_turns.cpp', 'batch_records.cpp', 'event_heap.cpp', 'network.cpp', 'newcomer.cpp', 'node_disk.cpp',
  'processor_endpoint.cpp', 'replica_book.cpp', 'sim_links.cpp', 'sim_node.cpp', 'sim_node_sight.cpp',
  'virtual_time.cpp', 'world.cpp',
  'disk/exact_derived.cpp', 'disk/paced_journal.cpp',
)
